// SPDX-License-Identifier: MIT
// The list of alerts: the open ones by severity, then on request the closed ones; or those of the digest that the URL names.
import { computed } from '@preact/signals';
import { BellOff, SearchX } from 'lucide';
import { useState } from 'preact/hooks';
import { useAnswer } from './answer.js';
import { get } from './api.js';
import { AlertTable, isOpen, reasonText, severityRank, severityState } from './home/alert_table.jsx';
import { evidenceOf, noteOf } from './home/attention.jsx';
import { normalize, query } from './home/filter.js';
import { duration, has, lang, moment, t } from './i18n.js';
import { organizationTitle } from './organizations.js';
import { go, place, where } from './place.js';
import { alerts, monitors, now, ready, seatsOf } from './store.js';
import { Button } from './ui/button.jsx';
import { Callout } from './ui/callout.jsx';
import { Empty } from './ui/empty.jsx';
import { Loading } from './ui/loading.jsx';
import { PageHeader } from './ui/page_header.jsx';
import { plainReason } from './one_seat/one_seat.js';
/** @import { Entry } from './home/alert_table.jsx' */
/** @import { Alert, AlertHead, List } from './types' */

const PAGE = 100;

/** @param {Alert | AlertHead} a */
const seatsOfAlert = (a) => (typeof a.monitor === 'string' ? seatsOf(a.monitor) : /** @type {Alert} */ (a).quorum?.seats);
/** @param {Alert | AlertHead} a */
export function kindOf(a) {
  if (a.kind === 'addresses' && typeof a.monitor === 'object' && a.monitor?.other_hosts) return t('k_hosts');
  return has(`k_${a.kind}`) ? t(`k_${a.kind}`, { seats: seatsOfAlert(a) }) : a.kind;
}
/** In the language that the API was asked for. @param {Alert} a */
export const reasonOf = (a) => plainReason(a, a.reason?.display ?? a.reason?.text ?? '', { seats: a.quorum?.seats, votes: a.votes });
/** The badge of an open alert. A regional one has the name that its monitor's state has. @param {Alert | AlertHead} a */
export const badgeOf = (a) => t(a.kind === 'regional' && a.severity === 'warning' ? 'regional' : a.severity);
export const signOf = severityState;

/** How long the cause has lasted, until nowMs if the alert is open. @param {Alert} a @param {number} nowMs */
export function lastedOf(a, nowMs = Date.now()) {
  const end = a.ended_at ?? a.closed_at;
  return duration((end ? Date.parse(end) : nowMs) - Date.parse(a.started_at ?? a.opened_at));
}

/** @typedef {Entry & { words: () => string }} Listed WORDS are those that the filter searches. */

/** @param {Alert | AlertHead} a @param {string} name @param {string} reason @param {() => object} more cells @returns {Listed} */
const entryOf = (a, name, reason, more) => ({
  id: a.id,
  alerts: [a],
  words: () => [a.case, name, a.organization, organizationTitle(a.organization), kindOf(a), t(a.severity), t(a.state), reason].join(' '),
  cells: () => ({
    state: severityState(a),
    label: badgeOf(a),
    name,
    href: `/alerts/${a.case}`,
    note: noteOf(a.organization, kindOf(a) === badgeOf(a) ? '' : kindOf(a), moment(a.opened_at, now.peek())),
    since: a.started_at ?? a.opened_at,
    ...more(),
    reason,
  }),
});

/** @param {Alert} a */
const ofDocument = (a) =>
  entryOf(a, a.monitor?.name ?? a.probe?.name ?? a.objective?.title ?? a.objective?.name ?? '–', reasonOf(a), () =>
    a.closed_at ? { state: 'closed', lasted: lastedOf(a), class: 'closed' } : { votes: a.votes },
  );

/** @param {Entry} first @param {Entry} second */
function bySeverity({ alerts: [a] }, { alerts: [b] }) {
  return (
    Number(a.state === 'closed') - Number(b.state === 'closed') ||
    severityRank(a) - severityRank(b) ||
    Number(b.kind === 'down') - Number(a.kind === 'down') ||
    Date.parse(b.opened_at) - Date.parse(a.opened_at)
  );
}

/** The overview has all open alerts, so the worst comes first however many there are. */
const open = computed(() => {
  const byId = new Map(monitors.value.map((m) => [m.id, m]));
  return alerts.value
    .map((a) => {
      const m = byId.get(a.monitor ?? '');
      return entryOf(a, m?.name ?? a.probe ?? a.objective_title ?? a.objective ?? '–', reasonText(a), () => (m ? evidenceOf(m) : {}));
    })
    .sort(bySeverity);
});

function headline() {
  if (!ready.value) return t('loading');
  const n = alerts.value.length,
    free = alerts.value.filter(isOpen).length;
  return n ? t(free ? 'alert_title' : 'alerts_owned', { n, free }) : t('no_alerts');
}

/** The alerts that SELECTOR names, on PAGES pages at most. @param {string} selector @param {number} pages */
async function load(selector, pages) {
  /** @type {Alert[]} */
  const items = [];
  let cursor = '';
  do {
    /** @type {List<Alert>} */
    const page = await get(`/alerts?limit=${PAGE}&lang=${lang.value}&${selector}${cursor && `&cursor=${encodeURIComponent(cursor)}`}`);
    items.push(...page.items);
    cursor = page.next_cursor ?? '';
  } while (cursor && --pages > 0);
  return { selector, entries: items.map(ofDocument), more: cursor !== '' };
}

export function Alerts() {
  const past = place.value.searchParams.has('closed'),
    digest = past ? '' : query('digest'),
    filter = query('filter'),
    selector = digest ? `digest=${encodeURIComponent(digest)}` : past ? 'state=closed' : '';
  const [pages, setPages] = useState(1);
  const { value, error } = useAnswer(
    async () => (selector ? load(selector, digest ? Infinity : pages) : null),
    [selector, pages, alerts.value, lang.value],
  );
  const loaded = value?.selector === selector ? value : null,
    openIds = new Set(alerts.value.map((a) => a.id)),
    all = digest
      ? [...(loaded?.entries ?? [])].sort(bySeverity)
      : [...open.value, ...(loaded?.entries.filter((entry) => !openIds.has(entry.id)) ?? [])],
    words = normalize(filter).split(/\s+/).filter(Boolean),
    entries = words.length ? all.filter((entry) => words.every((word) => normalize(entry.words()).includes(word))) : all,
    isLoading = !error && (!ready.value || (selector && !loaded));
  return (
    <>
      <PageHeader title={digest ? t('digest_title', { n: all.length }) : headline()}>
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
        <Button aria-pressed={past} onClick={() => go(where({ closed: past ? '' : '1' }), true)}>
          {t('show_closed')}
        </Button>
      </PageHeader>
      {error && (
        <Callout tone="down" role="alert">
          {error}
        </Callout>
      )}
      {entries.length > 0 || loaded?.more ? (
        <AlertTable id="alerts" title={t('alerts')} entries={entries} limit={pages * PAGE}>
          {(entries.length > pages * PAGE || loaded?.more) && (
            <Button compact onClick={() => setPages(pages + 1)}>
              {t('alerts_more')}
            </Button>
          )}
        </AlertTable>
      ) : isLoading ? (
        <Loading />
      ) : (
        !error && <Empty icon={all.length ? SearchX : BellOff} text={t(all.length ? 'alert_no_match' : 'alerts_empty')} />
      )}
    </>
  );
}
