// SPDX-License-Identifier: MIT
// The bar on every page while alerts would reach nobody, or a channel cannot deliver.
import { duration, number, t } from '../i18n.js';
import { seesAll } from '../pages.js';
import { now, reach, stale } from '../store.js';
import { isNamed, organizationTitle, shortName } from '../organizations.js';
/** @import { Reach } from './types' */

const NAMED = 3;

/** @param {string[]} names */
const some = (names) => names.slice(0, NAMED).join(', ') + (names.length > NAMED ? ', …' : '');

/** A customer without monitors is not warned: the operator's channels may cover the first one. @param {Reach} reach */
function unroutedWords({ has_channel, unrouted_monitors: n, unrouted_organizations }) {
  if (!has_channel) return n > 0 || seesAll() ? t('reach_no_channel') : '';
  const names = some(unrouted_organizations.filter(isNamed).map(organizationTitle));
  return n > 0 ? t(names ? 'reach_unrouted_in' : 'reach_unrouted', { n, count: number(n), names }) : '';
}

/** @param {Reach['failing_channels'][number]} channel */
const channelWords = ({ name, title, person }) =>
  person?.way ? t('contact_by', { who: person.title, way: t(`contact_${person.way}`) }) : (title ?? shortName(name));

/** @param {Reach['failing_channels']} failing */
function failingWords(failing) {
  if (!failing.length) return '';
  const since = Math.min(...failing.map((c) => Date.parse(c.since)));
  return t('reach_failing', { n: failing.length, names: some(failing.map(channelWords)), time: duration(now.value - since) });
}

export function ReachBar() {
  const value = reach.value;
  if (!value || stale.value) return null;
  const unrouted = unroutedWords(value),
    failing = failingWords(value.failing_channels);
  return unrouted || failing ? (
    <aside class="reach" aria-label={t('reach_title')}>
      <bdi>{`${unrouted} ${failing}`}</bdi> <a href="/settings/channels">{t('reach_channels')}</a>{' '}
      {!value.has_channel && <a href="/settings/contacts">{t('reach_people')}</a>}
    </aside>
  ) : null;
}
