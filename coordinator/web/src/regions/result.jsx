// SPDX-License-Identifier: MIT
// The newest results of a monitor's regions, as cells of the list.
import { number, t } from '../i18n.js';
import { StateIcon } from '../ui/badge.jsx';
import { regionNames } from './names.js';
/** @import { Api, Item } from '../types' */

/** @typedef {Item<Api<'figures'>, 'regions'>} RegionResult */

/** @param {number | null} us */
export const responseText = (us) =>
  us === null ? '–' : t('ms', { n: number(us < 10000 ? Math.round(us / 10) / 100 : Math.round(us / 1000)) });

/** @param {RegionResult} r */
export const stateOf = (r) => (r.verdict === 'none' ? 'absent' : r.verdict);

/** @param {{ r?: RegionResult }} props R is undefined if the region does not check the monitor. */
export function RegionCell({ r }) {
  if (!r) return <span class="unseen">{t('regions_unassigned')}</span>;
  const state = stateOf(r);
  return (
    <span class={`region-cell is-${state}`} title={t(state)}>
      <StateIcon state={state} size={14} />
      {state !== 'down' && <span class="unseen">{t(state)} </span>}
      {state === 'down' ? t(state) : responseText(r.response_us)}
    </span>
  );
}

/** Names the regions in the worst state, and counts those that work. @param {{ results: RegionResult[] }} props */
export function RegionSummary({ results }) {
  const by = Map.groupBy(results, stateOf),
    worst = /** @type {const} */ (['down', 'warning', 'absent']).find((state) => by.has(state)),
    names = (worst && by.get(worst)?.map((r) => r.region)) ?? [],
    up = by.get('up')?.length ?? 0;
  if (!results.length) return null;
  const words = names.length > 2 && names.length === results.length ? t('regions_all', { n: names.length }) : regionNames(names, 2);
  return (
    <span class={`region-cell is-${worst ?? 'up'}`} title={worst && `${t(worst)}: ${regionNames(names, 20)}`}>
      <StateIcon state={worst ?? 'up'} size={14} />
      {worst && <span class="unseen">{t(worst)}: </span>}
      {worst && <bdi>{words}</bdi>}
      {up > 0 && <small>{t('regions_up', { n: up })}</small>}
    </span>
  );
}
