// SPDX-License-Identifier: MIT
// The top of a monitor's page: each region's newest result, and its share of successful checks in the chosen period.
import { useAnswer } from '../answer.js';
import { get, present } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { RENEW_MS, minute } from '../history/chart.jsx';
import { RangeSwitch, chosenRange } from '../history/history.jsx';
import { instant, query, viewOfUrl } from '../history/view.js';
import { number, t } from '../i18n.js';
import { title } from '../marks.jsx';
import { Badge } from '../ui/badge.jsx';
import { responseText, stateOf } from './result.jsx';
/** @import { Api, Item } from '../types' */
/** @import { RegionResult } from './result.jsx' */

/** @param {{ r: RegionResult, past?: Item<Api<'monitor_regions'>, 'items'> }} props */
const Tile = ({ r, past }) => (
  <li class={`panel is-${stateOf(r)}`}>
    <b>
      <bdi>{title(r.region)}</bdi>
    </b>
    <span>
      <Badge state={stateOf(r)} /> {r.response_us !== null && responseText(r.response_us)}
    </span>
    <small title={past && t('regions_failed_checks', { n: number(past.failed), of: number(past.failed + past.succeeded) })}>
      {past?.share == null ? '–' : t('regions_share', { n: number(past.share < 99 ? Math.floor(past.share * 10) / 10 : past.share) })}
    </small>
    {!r.counts && r.verdict !== 'none' && <small>{t('regions_not_counted')}</small>}
  </li>
);

/** The RESULTS come from the coordinator's memory, so they do not wait for the store. @param {{ id: string, results: RegionResult[] }} props */
export function RegionTiles({ id, results }) {
  const { from, to } = viewOfUrl(),
    { length } = chosenRange(),
    isZoomed = Boolean(from || to);
  const { value, error } = useAnswer(
    () => get(`/monitors/${id}/regions?${query(isZoomed ? { from, to } : { from: instant(present() - length) })}`),
    [id, from, to, length, results.map(stateOf).join()],
    to ? undefined : RENEW_MS,
  );
  return (
    <section class="region-tiles" aria-labelledby="region-tiles">
      <div class="cluster">
        <h2 id="region-tiles">{t('regions')}</h2>
        {isZoomed && value && <small>{`${minute(value.from)} – ${minute(value.to)}`}</small>}
        <RangeSwitch label={t('regions_period')} />
      </div>
      <Problem error={error} />
      <ul>
        {results.map((r) => (
          <Tile key={r.region} r={r} past={value?.items.find((x) => x.region === r.region)} />
        ))}
      </ul>
    </section>
  );
}
