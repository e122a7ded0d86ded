// SPDX-License-Identifier: MIT
// The list of alerts: those that are open, also the closed ones, or those of the digest that the address names.
import { useState } from 'preact/hooks';
import { useAnswer } from './answer.js';
import { get } from './api.js';
import { clock, day, duration, has, lang, t } from './i18n.js';
import { Age, Seats } from './marks.jsx';
import { isNamed } from './organizations.js';
import { go, place, where } from './place.js';
import { alerts, ready } from './store.js';
/** @import { Alert, List } from './types' */

/** @param {Alert} a */
export const kindOf = (a) => (has(`k_${a.kind}`) ? t(`k_${a.kind}`) : a.kind);
/** In the language that the API was asked for. @param {Alert} a */
export const reasonOf = (a) => a.reason?.text ?? '';
/** @param {Alert} a */
const nameOf = (a) => a.monitor?.name ?? a.probe?.name ?? a.objective?.name ?? '–';
/** The mark that stands for an alert. @param {Alert} a */
export const signOf = (a) => (a.severity === 'critical' ? 'down' : a.severity === 'unknown' ? 'undetermined' : 'degraded');

/** @param {Alert} a */
export const summaryOf = (a) => [kindOf(a), t(a.severity), isNamed(a.organization) && a.organization].filter(Boolean).join(' · ');

/** How long the cause has lasted, until nowMs if the alert is open. @param {Alert} a @param {number} nowMs */
export function lastedOf(a, nowMs = Date.now()) {
  const end = a.ended_at ?? a.closed_at;
  return duration((end ? Date.parse(end) : nowMs) - Date.parse(a.started_at ?? a.opened_at));
}

/** @param {{ a: Alert }} props */
const Row = ({ a }) => (
  <tr class={a.closed_at ? 'closed' : undefined}>
    <td class="c-state">
      <a class="case" href={`/alerts/${a.case}`}>
        {a.case}
      </a>
    </td>
    <th scope="row">
      <a href={`/alerts/${a.case}`}>
        <bdi>{nameOf(a)}</bdi>
      </a>
      <small>
        <bdi>{summaryOf(a)}</bdi> ·{' '}
        <time dateTime={a.opened_at}>
          {day(a.opened_at)} {clock(a.opened_at)}
        </time>
      </small>
    </th>
    <td class="c-votes">{a.votes && a.votes.length > 0 && <Seats votes={a.votes} />}</td>
    <td class="c-why">
      <bdi>{reasonOf(a)}</bdi>
    </td>
    <td class="c-for num">{a.closed_at ? lastedOf(a) : <Age at={a.started_at ?? a.opened_at} />}</td>
    <td class="c-case">
      {t(a.state)}
      <small>
        <bdi>{a.acknowledged_by}</bdi>
      </small>
    </td>
  </tr>
);

function headline() {
  if (!ready.value) return t('loading');
  const n = alerts.value.length,
    free = alerts.value.filter((a) => a.state === 'open').length;
  return n ? t(free ? 'alert_title' : 'alerts_owned', { n, free }) : t('no_alerts');
}

/** The alerts that QUERY selects, on PAGES pages at most. @param {string} query @param {number} pages */
async function load(query, pages) {
  /** @type {Alert[]} */
  const items = [];
  let cursor = '';
  do {
    /** @type {List<Alert>} */
    const page = await get(`/alerts?limit=100&lang=${lang.value}&${query}${cursor && `&cursor=${encodeURIComponent(cursor)}`}`);
    items.push(...page.items);
    cursor = page.next_cursor ?? '';
  } while (cursor && --pages > 0);
  return { items, more: cursor !== '' };
}

/** @param {string} text */
const plain = (text) => text.normalize('NFKC').toLowerCase();

/** Whether A has every word of FILTER. @param {Alert} a @param {string} filter */
function matches(a, filter) {
  const text = plain([a.case, nameOf(a), a.organization, kindOf(a), t(a.severity), t(a.state), reasonOf(a)].join(' '));
  return plain(filter)
    .split(/\s+/)
    .every((word) => text.includes(word));
}

export function Alerts() {
  const asked = place.value.searchParams,
    past = asked.has('closed'),
    digest = past ? null : asked.get('digest'),
    filter = asked.get('filter') ?? '';
  const [pages, want] = useState(1);
  const query = digest ? `digest=${encodeURIComponent(digest)}` : `state=${past ? 'any' : 'open'}`;
  const { value, error } = useAnswer(() => load(query, digest ? Infinity : pages), [query, pages, alerts.value, lang.value]);
  const all = value?.items ?? [],
    list = all.filter((a) => matches(a, filter));
  return (
    <>
      <div class="head">
        <h1>{digest ? t('digest_title', { n: all.length }) : headline()}</h1>
        <button type="button" aria-pressed={past} onClick={() => go(where({ closed: past ? '' : '1' }), true)}>
          {t('show_closed')}
        </button>
      </div>
      {error && <p role="alert">{error}</p>}
      {(all.length > 0 || filter) && (
        <input
          type="search"
          class="alert-filter"
          aria-label={t('alert_filter')}
          placeholder={t('alert_filter')}
          value={filter}
          onInput={(e) => go(where({ filter: e.currentTarget.value }), true)}
        />
      )}
      {all.length > 0 && list.length === 0 && <p class="quiet">{t('alert_no_match')}</p>}
      {list.length > 0 && (
        <table class="problems">
          <thead>
            <tr>
              <th>{t('owner')}</th>
              <th>{t('monitor')}</th>
              <th>{t('who_says')}</th>
              <th>{t('why')}</th>
              <th class="num">{t('since')}</th>
              <th>{t('state')}</th>
            </tr>
          </thead>
          <tbody>
            {list.map((a) => (
              <Row key={a.id} a={a} />
            ))}
          </tbody>
        </table>
      )}
      {value?.more && (
        <p>
          <button type="button" onClick={() => want(pages + 1)}>
            {t('alert_older')}
          </button>
        </p>
      )}
    </>
  );
}
