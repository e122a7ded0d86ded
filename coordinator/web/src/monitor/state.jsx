// SPDX-License-Identifier: MIT
// The state of a monitor in words: the decision of the quorum while no alert is open, and whatever else a reader has to know.
import { Facts, Summary, isFailing, placeWords } from '../alert/summary.jsx';
import { unitOf } from '../alert/unit.js';
import { labelState, labelText } from '../home/label.js';
import { duration, moment, t } from '../i18n.js';
import { says, title } from '../marks.jsx';
import { SharedPlaces } from '../shared_places.jsx';
import { now } from '../store.js';
import { Callout } from '../ui/callout.jsx';
import { RedirectNotice } from './redirect_notice.jsx';
import { refuses } from './regions.jsx';
import { silenceWords } from '../one_seat/one_seat.js';
/** @import { Explanation, Monitor, Result } from '../types' */

/** Why M is not checked, and until when: checks resume at the end of its last pause. @param {Monitor} m */
function pauseWords(m) {
  if (m.enabled === false) return t('state_disabled');
  const pauses = m.pause ? [...(m.pause.others ?? []), m.pause] : [],
    why = pauses.map(({ reason, by }) => reason ?? t('state_paused_by', { who: by })).join('; '),
    end = Math.max(...pauses.map(({ until }) => (until ? Date.parse(until) : Infinity)));
  if (!m.pause) return '';
  return end === Infinity ? t('d_pause_no_end', { why }) : t('d_pause_ends', { why, time: moment(end, now.value) });
}

/** Why the monitor is not down although a quorum reports that; otherwise empty. @param {Explanation} e */
function disputeWords(e) {
  if (e.state === 'down' || !e.tally || !e.rule) return '';
  const counts = { n: e.tally.down, of: e.rule.seats, unit: unitOf(e.votes) };
  if (e.holding?.some((h) => h.why === 'overruled')) return t('d_overruled', counts);
  return e.holding?.some((h) => h.why === 'dispute') ? t('d_dispute', counts) : '';
}

/** For a page that leads with an alert, whose summary does not have the decision. @param {{ e: Explanation }} props */
export function Dispute({ e }) {
  const words = disputeWords(e);
  return words ? <Callout>{words}</Callout> : null;
}

/** When the present outage will wake whom, or why it wakes nobody. @param {{ e: Explanation }} props */
export const Waking = ({ e }) =>
  e.waking ? (
    <p class="waking quiet">
      <bdi>{e.waking}</bdi>
    </p>
  ) : null;

/** The decision and its rule in words. @param {Explanation} e @param {Monitor} m */
function decisionWords(e, m) {
  if (e.state === 'paused' || !e.tally || !e.rule) return pauseWords(m);
  if (m.type === 'heartbeat') return t(e.votes[0]?.detail ? 'd_job' : 'd_no_job');
  const { seats, down, up } = e.rule,
    c = e.tally,
    unit = unitOf(e.votes),
    state = e.state === 'maintenance' ? e.decision : e.state;
  if (state === 'down') return t('d_down', { n: c.down, of: seats, need: down, unit });
  const dispute = disputeWords(e);
  if (dispute) return dispute;
  if (state === 'degraded' && e.label === 'unstable' && e.decision !== 'degraded') return t('state_partial');
  if (seats <= 1 && c.down) return t('d_degraded'); // it is not confirmed yet
  if (state === 'up') return t('d_up', { n: c.up, of: seats, need: up, unit });
  if (state === 'degraded' && !c.down) return t('d_warning', { n: c.warning, of: seats, unit });
  if (state === 'degraded') return t('d_degraded', { n: c.warning + c.down, of: seats, unit });
  if (seats <= 1 && e.state === 'undetermined' && !c.split) return silenceWords(e.votes);
  return t('d_none', { down, up, d: c.down, u: c.up, a: c.absent, unit });
}

/** Whether checks fail, with or without an alert. @param {Explanation} e */
export const isTroubled = (e) => ['down', 'degraded'].includes(e.state) || e.decision === 'down';

/** @param {{ m: Monitor, e: Explanation, results: Result[] }} props */
export function StateSummary({ m, e, results }) {
  const isJob = m.type === 'heartbeat',
    failing = e.state === 'up' ? [] : e.votes.filter(isFailing),
    worst = isJob ? e.votes[0] : (failing.find((v) => says(v) === 'down') ?? failing[0]),
    where = isJob ? '' : placeWords(failing, e.votes);
  const since = e.since && { what: labelText(e.label), at: moment(e.since, now.value), time: duration(now.value - Date.parse(e.since)) };
  return (
    <Summary state={labelState(e.label)} title={since ? t('summary_since', since) : labelText(e.label)}>
      <p>
        <bdi>{decisionWords(e, m)}</bdi> {isJob && <bdi>{worst?.detail}</bdi>}
      </p>
      {!isJob && worst?.detail && (
        <p class="summary-reason">
          <bdi>{worst.detail}</bdi>
        </p>
      )}
      {where && (
        <p>
          <bdi>{where}</bdi>
        </p>
      )}
      {isTroubled(e) && <Facts seen={results.find((r) => r.region === worst?.region && r.verdict !== 'up')} isJob={isJob} memo={m.memo} />}
    </Summary>
  );
}

/** Why the monitor notifies nobody at present. @param {{ e: Explanation, m: Monitor }} props */
export const Silences = ({ e, m }) => (
  <>
    {m.maintenance && (
      <Callout tone="maintenance" role="status">
        {t('state_maintenance', { time: moment(m.maintenance.until, now.value) })} <bdi>{m.maintenance.reason}</bdi>
      </Callout>
    )}
    {e.mute && (
      <Callout tone="maintenance" role="status">
        {t('muted_until', { time: moment(e.mute.until, now.value) })}
      </Callout>
    )}
    {e.held_back?.by && (
      <Callout>
        <bdi>{t('state_held_back', { parent: e.held_back.by })}</bdi> {e.held_back.case && <CaseLink id={e.held_back.case} />}
      </Callout>
    )}
    {e.closed_by_hand?.map((id) => (
      <Callout key={id}>
        {t('state_closed_by_hand')} <CaseLink id={id} />
      </Callout>
    ))}
  </>
);

/** @param {{ id: string }} props */
const CaseLink = ({ id }) => (
  <a class="case" href={`/alerts/${id}`}>
    {id}
  </a>
);

/** What weakens the checks: probes that cannot run them, by their reason, a redirect, and probes that fail together. @param {{ e: Explanation }} props */
export function Weaknesses({ e }) {
  const refusals = [...(e.refusals ?? []), ...e.votes.filter(refuses).map((v) => ({ region: v.region, why: v.detail ?? v.why ?? '' }))];
  return (
    <>
      {[...Map.groupBy(refusals, (x) => x.why)].map(([why, probes]) => (
        <Callout key={why} tone="degraded">
          <bdi>{t('probe_refuses', { regions: [...new Set(probes.map((x) => title(x.region)))].join(', '), why })}</bdi>
        </Callout>
      ))}
      <RedirectNotice of={e} />
      <SharedPlaces places={e.shared_places} left={e.tolerance_left} unit={unitOf(e.votes)} />
    </>
  );
}
