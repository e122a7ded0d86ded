// SPDX-License-Identifier: MIT
// The panels at the end of a monitor's page: its evidence, past alerts, recipients and settings.
import { Runbook } from '../alert/cause.jsx';
import { unitOf } from '../alert/unit.js';
import { kindOf, lastedOf, signOf } from '../alerts.jsx';
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { milliseconds } from '../history.js';
import { duration, has, hasOneSeat, moment, t } from '../i18n.js';
import { byRegion } from '../marks.jsx';
import { isNamed, organizationTitle } from '../organizations.js';
import { now } from '../store.js';
import { Badge, StateIcon } from '../ui/badge.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { CertificateChain, FailedRequests, Redirects, Steps } from './chains.jsx';
import { Measures, measuresOf } from './measures.jsx';
import { RecipientList } from './recipient_list.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Alert, Explanation, Monitor, Result } from '../types' */

/** The reasons to wait that the coordinator explains by seats and votes. */
const VOTE_HOLDS = ['start', 'silence', 'pace', 'backoff', 'undetermined_after', 'intermittent'];

/** A sentence of the coordinator with its times as the viewer's clock shows them. @param {string} words */
const withTimes = (words) => words.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (at) => moment(at, now.value));

/** @param {{ e: Explanation }} props */
function Outlook({ e }) {
  const isVote = !hasOneSeat.value,
    // The next results of a healthy monitor always come before that time, so a countdown would only alarm.
    isHealthy = e.state === 'up' && e.tally?.absent === 0,
    silence = isVote && !isHealthy && e.without_news;
  const lines = [
    ...((isVote && e.outlook) || []).map((o) => [
      o.to,
      has(`turn_${o.to}`) ? t(`turn_${o.to}`, { n: o.seats, unit: unitOf(e.votes) }) : o.words,
    ]),
    ...(silence ? [['undetermined', t('news', { time: duration(Date.parse(silence.at) - now.value) })]] : []),
    ...(e.unusual ?? []).map((u) => ['degraded', u.words]),
    ...(e.holding ?? []).flatMap((h) => (isVote || !VOTE_HOLDS.includes(h.why) ? [['pending', withTimes(h.words)]] : [])),
  ];
  if (lines.length === 0) return null;
  return (
    <Panel id="change" title={t('change')}>
      <ul class="icon-list">
        {lines.map(([state, words], i) => (
          <li key={i}>
            <StateIcon state={state} />
            <bdi>{words}</bdi>
          </li>
        ))}
      </ul>
    </Panel>
  );
}

/** @param {{ alerts: Alert[] | undefined, error: string }} props */
const PastAlerts = ({ alerts, error }) => (
  <Panel id="past" title={t('history')}>
    {error && <p class="quiet">{error}</p>}
    {!alerts && !error && <Loading />}
    {alerts?.length === 0 && <p class="quiet">{t('no_history')}</p>}
    {alerts && alerts.length > 0 && (
      <ul class="icon-list">
        {alerts.map((a) => (
          <li key={a.id}>
            <StateIcon state={a.closed_at ? 'up' : signOf(a)} />
            <div>
              {kindOf(a)} · {a.closed_at ? lastedOf(a) : t(a.state)}
              <small>{moment(a.opened_at, now.value)}</small>
            </div>
            <a class="case" href={`/alerts/${a.case}`}>
              {a.case}
            </a>
          </li>
        ))}
      </ul>
    )}
  </Panel>
);

/** Who would be notified of an outage that began now. @param {{ id: string }} props */
function Recipients({ id }) {
  const { value, error } = useLive(() => get(`/monitors/${id}/receivers`), [id]);
  return (
    <Panel id="told" title={t('monitor_recipients')}>
      <Problem error={error} />
      {!value && !error && <Loading />}
      {value && <RecipientList of={value} />}
    </Panel>
  );
}

/** @param {{ name: string, children: ComponentChildren }} props */
const Setting = ({ name, children }) =>
  children ? (
    <>
      <dt>{name}</dt>
      <dd>{typeof children === 'string' ? <bdi>{children}</bdi> : children}</dd>
    </>
  ) : null;

/** @param {{ m: Monitor }} props */
function Settings({ m }) {
  const labels = Object.entries(m.labels ?? {});
  return (
    <Panel id="set" title={t('settings')}>
      <dl>
        <Setting name={t('kind')}>{has(`l_type_${m.type}`) ? t(`l_type_${m.type}`) : m.type}</Setting>
        <Setting name={t(m.type === 'heartbeat' ? 'monitor_schedule' : 'target')}>{m.target}</Setting>
        <Setting name={t('interval')}>
          {m.type !== 'heartbeat' &&
            t('every', { a: duration(milliseconds(m.interval, 60000)), b: duration(milliseconds(m.timeout, 10000)) })}
        </Setting>
        <Setting name={t('organization')}>{isNamed(m.organization) && organizationTitle(m.organization ?? '')}</Setting>
        <Setting name={t('monitor_service')}>{m.service}</Setting>
        <Setting name={t('labels')}>
          {labels.length > 0 && (
            <span class="cluster">
              {labels.map(([name, value]) => (
                <Badge key={name}>
                  <bdi>{`${name}: ${value}`}</bdi>
                </Badge>
              ))}
            </span>
          )}
        </Setting>
        <Setting name={t('monitor_source')}>{m.source}</Setting>
      </dl>
    </Panel>
  );
}

/** MEMO is given if no summary has it. @param {{ m: Monitor, e: Explanation, results: Result[], memo?: string | null }} props */
export function Details({ m, e, results, memo }) {
  const past = useLive(() => get(`/alerts?state=any&limit=8&monitor=${m.id}`), [m.id, String(e.alerts)]);
  const newest = [...new Map([...results].reverse().map((r) => [r.region, r])).values()].sort(byRegion), // of each region
    failed = newest.find((r) => r.verdict === 'down');
  /** The most useful result: that of a region that sees an outage, if it has what is wanted. @param {(r: Result) => unknown} has */
  const find = (has) => (failed && has(failed) ? failed : results.find(has));
  const journey = find((r) => r.journey),
    requests = [failed, ...newest].find((r) => r?.failed_requests),
    hops = find((r) => (r.hops?.length ?? 0) > 1)?.hops,
    certificate = results.find((r) => r.certificate)?.certificate;
  // Results have only the first link of the chain.
  const chain = past.value?.items.find((a) => a.observed?.certificate?.chain)?.observed?.certificate?.chain;
  return (
    <div class="panel-row">
      {e.agreement && (
        <Panel id="agreement" title={t('agreement')}>
          {e.agreement.findings
            .filter((f) => !hasOneSeat.value || f.what !== 'few_seats')
            .map((f) => (
              <p key={f.words}>
                <bdi>{f.display ?? f.words}</bdi>
              </p>
            ))}
        </Panel>
      )}
      {requests && <FailedRequests seen={requests} />}
      {journey?.journey && <Steps steps={journey.journey} failed={journey === failed} />}
      {newest.some((r) => measuresOf(r).length > 0) && <Measures seen={newest} />}
      {hops && <Redirects hops={hops} />}
      {certificate && <CertificateChain c={{ ...certificate, chain }} />}
      <PastAlerts alerts={past.value?.items} error={past.error} />
      <Recipients id={m.id} />
      {memo && (
        <Panel title={t('alert_runbook')}>
          <Runbook memo={memo} />
        </Panel>
      )}
      {m.type !== 'heartbeat' && <Outlook e={e} />}
      <Settings m={m} />
    </div>
  );
}
