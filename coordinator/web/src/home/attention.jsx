// SPDX-License-Identifier: MIT
// What needs attention: monitors that are not healthy or have an alert, the alerts of SLOs, and open incidents. Outages come first.
import { computed, signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { lang, low, number, t, withAllWords } from '../i18n.js';
import { says, withHosts } from '../marks.jsx';
import { isNamed, organizationTitle } from '../organizations.js';
import { regionNames } from '../regions/names.js';
import { alerted, alerts, incidents, monitors, seatsOf, votes } from '../store.js';
import { Button } from '../ui/button.jsx';
import { AlertTable, reasonText, severityRank, severityState } from './alert_table.jsx';
import { isSearching, matches, query } from './filter.js';
import { marked } from './headline.js';
import { labelRank, labelState, labelText } from './label.js';
import { silenceWords } from '../one_seat/one_seat.js';
/** @import { AlertHead, MonitorHead as Monitor, Overview } from '../types' */
/** @import { Cells, Entry } from './alert_table.jsx' */

const FIRST = 10; // rows
const MORE = 100; // with each press of the button

/** Outages, what cannot be judged, other critical alerts and incidents, warnings, and monitors that notify nobody. */
const TIERS = { down: 0, undetermined: 1, critical: 2, other: 3, silent: 4 };

/** @typedef {Entry & { tier: number, rank: number, since: string, monitor?: Monitor, organization?: string }} Problem */

/** The alert about the partial outage that makes M degraded. It says more than the newest votes. @param {Monitor} m */
const partialOutageOf = (m) => (m.state === 'degraded' ? alerted.value.get(m.id)?.find((a) => a.partial_outage) : undefined);

/** The failing regions of M, also those whose votes do not count. @param {Monitor} m */
const failingWords = (m) =>
  m.failing_regions && t(m.fails_only_in ? 'regions_fail_only' : 'regions_fail', { names: regionNames(m.failing_regions) });

/** The tally of the votes on a monitor, and the finding of a region that sees the problem. One seat has no votes to show. @param {Monitor} m */
export function evidenceOf(m) {
  const e = votes.value.get(m.id);
  if (partialOutageOf(m)) return {};
  if (!e) return { tally: failingWords(m) };
  const bad = e.votes.find((v) => says(v) === 'down') ?? e.votes.find((v) => says(v) === 'warning'),
    what = e.tally.warning > 0 && e.tally.down === 0 ? 'warning' : 'down';
  const tally = bad && t('say', { n: e.tally[what], of: e.seats, what: low(what) }),
    names = regionNames(e.votes.filter((v) => says(v) === what).map((v) => v.region)),
    isSpread = e.votes.some((v) => v.region !== e.votes[0].region);
  return {
    votes: e.seats > 1 ? e.votes : [],
    tally: !tally || m.fails_only_in ? failingWords(m) : e.seats <= 1 ? '' : isSpread ? t('regions_named', { what: tally, names }) : tally,
    reason:
      (lang.value === 'ja' && bad?.ja) ||
      bad?.detail ||
      (e.seats <= 1 && m.state === 'undetermined' && m.type !== 'heartbeat' ? silenceWords(e.votes) : ''),
  };
}

/** @param {string} organization @param {(string | undefined)[]} parts */
export const noteOf = (organization, ...parts) =>
  [isNamed(organization) && organizationTitle(organization), ...parts].filter(Boolean).join(' · ');

/** @param {Monitor} m @returns {Problem} */
function ofMonitor(m) {
  const open = [...(alerted.value.get(m.id) ?? [])].sort(
      (a, b) => Number(b.kind === 'down') - Number(a.kind === 'down') || severityRank(a) - severityRank(b),
    ),
    state = labelState(m.label),
    since = open[0]?.down_since ?? open[0]?.started_at ?? open[0]?.opened_at ?? m.since ?? ''; // as on the alert's page
  /** @returns {Cells} */
  const cells = () => {
    const { reason, ...evidence } = evidenceOf(m);
    return {
      state,
      label: labelText(m.label, seatsOf(m.id)),
      name: marked(m, m.name),
      href: `/monitors/${m.id}`,
      note: noteOf(m.organization, m.service, m.type === 'heartbeat' ? '' : withHosts(m.target, m.other_hosts)),
      reason: reason || (open[0] ? reasonText(partialOutageOf(m) ?? open[0]) : ''),
      since,
      ...evidence,
    };
  };
  const tier = state === 'down' || state === 'undetermined' ? state : open[0]?.severity === 'critical' ? 'critical' : 'other';
  return { id: m.id, monitor: m, alerts: open, cells, tier: TIERS[m.silent ? 'silent' : tier], rank: labelRank(m.label), since };
}

/** The alert of an SLO has no monitor, and may be open while all monitors are up. @param {AlertHead} a @returns {Problem} */
const ofObjective = (a) => ({
  id: a.id,
  alerts: [a],
  organization: a.organization,
  tier: a.severity === 'critical' ? TIERS.critical : TIERS.other,
  rank: labelRank('degraded'),
  since: a.started_at ?? a.opened_at,
  cells: () => ({
    state: severityState(a),
    label: t('k_objective'),
    name: a.objective_title ?? a.objective ?? '',
    href: `/alerts/${a.case}`,
    note: noteOf(a.organization, 'SLO'),
    reason: reasonText(a),
    since: a.started_at ?? a.opened_at,
    class: 'slo',
  }),
});

/** Customers read it until somebody resolves it, even if all monitors are up. @param {Overview['incidents'][number]} x @returns {Problem} */
const ofIncident = (x) => ({
  id: x.id,
  alerts: [],
  organization: x.organization,
  tier: TIERS.critical,
  rank: labelRank('degraded'),
  since: x.started_at,
  cells: () => ({
    state: 'degraded',
    label: t('attention_incident'),
    name: x.title,
    href: `/settings/status-pages?page=${x.page}`,
    note: noteOf(x.organization ?? '', x.page),
    reason: t('attention_incident_open'),
    since: x.started_at,
  }),
});

/** The filter is applied to these few afterwards, so that a key press in it need not go through all monitors again. */
const problems = computed(() => {
  const healthy = labelRank('pending'),
    open = alerted.value;
  return [
    ...monitors.value.filter((m) => (m.label !== 'up' && labelRank(m.label) < healthy) || open.has(m.id)).map(ofMonitor),
    ...alerts.value.filter((a) => a.objective).map(ofObjective),
    ...incidents.value.map(ofIncident),
  ].sort((a, b) => a.tier - b.tier || a.rank - b.rank || (a.since < b.since ? 1 : a.since > b.since ? -1 : 0));
});

/** causes.jsx is loaded with the first outage. Until then, and if that fails, each problem has its own row. */
const fold = signal((/** @type {Problem[]} */ all) => all);
const loadFold = async () => {
  fold.value = (await withAllWords(import('../details.js'))).foldCauses;
};

const shown = computed(() => {
  const state = query('state'),
    org = query('org');
  const matching = problems.value.filter(({ monitor: m, organization }) =>
    m ? matches.value(m) && (!state || m.state === state) : !isSearching.value && (!org || organization === org),
  );
  return fold.value(matching);
});

export function Attention() {
  const [limit, setLimit] = useState(FIRST),
    entries = shown.value,
    hidden = entries.length - limit,
    hasCause = alerts.value.some((a) => a.cause);
  useEffect(() => {
    if (hasCause) loadFold();
  }, [hasCause]);
  if (!entries.length) return null;
  return (
    <AlertTable id="ill" title={t('problems')} tone={entries[0].tier === TIERS.down ? 'down' : undefined} {...{ entries, limit }}>
      {hidden > 0 && (
        <>
          <span class="quiet">{t('attention_hidden', { n: number(hidden) })}</span>
          <Button compact onClick={() => setLimit(limit + MORE)}>
            {t('attention_more')}
          </Button>
        </>
      )}
    </AlertTable>
  );
}
