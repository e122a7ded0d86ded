// SPDX-License-Identifier: MIT
// The panel with which the pages of a monitor and of an alert lead: what is wrong, where and since when, the response, who was notified,
// and the runbook.
import { kindOf, lastedOf, reasonOf, signOf } from '../alerts.jsx';
import { isOpen, isSeen } from '../home/alert_table.jsx';
import { duration, hasOneSeat, moment, t } from '../i18n.js';
import { byRegion, says, title } from '../marks.jsx';
import { now } from '../store.js';
import { Badge, StateIcon, toneOf } from '../ui/badge.jsx';
import { Panel } from '../ui/panel.jsx';
import { Runbook, SlowPhase } from './cause.jsx';
import { Changes, OtherRegions } from './diagnosis.jsx';
import { placesOf } from './places.js';
import { Recipients } from './recipients.jsx';
import { relapseStart, useRelapse } from './relapse.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { Alert, Seen, Vote } from '../types' */

/** For the kinds whose names do not fit before "since". @type {Partial<Record<Alert['kind'], string>>} */
const TITLES = {
  certificate: 'summary_expiry',
  loss: 'label_packet_loss',
  value: 'label_threshold',
  addresses: 'label_partly_down',
  regional: 'label_partly_down',
  failures: 'label_unstable',
  probe: 'summary_probe',
  objective: 'summary_objective',
};

/** The full name of the author BY of an action on A, if the API has one. @param {Alert} a @param {string} by */
export const authorOf = (a, by) => (a.names && Object.hasOwn(a.names, by) ? a.names[by] : by);

/** @param {Vote} v */
export const isFailing = (v) => says(v) === 'down' || says(v) === 'warning';

/** The regions that FAILING are in, and how many there are in all. @param {Vote[]} failing @param {Vote[]} votes */
export function placeWords(failing, votes) {
  /** @param {Vote[]} some */
  const regionsOf = (some) => [...new Set([...some].sort(byRegion).map((v) => title(v.region)))];
  const names = regionsOf(failing);
  return names.length && regionsOf(votes).length > 1
    ? t('summary_where', { regions: names.join(', '), n: names.length, of: regionsOf(votes).length })
    : '';
}

/** @param {{ name: string, children: ComponentChildren }} props */
const Fact = ({ name, children }) => (
  <div>
    <h3>{name}</h3>
    {children}
  </div>
);

/**
 * The columns of a summary. Each is left out if there is nothing to show.
 * @param {{ seen?: Seen | null, isJob?: boolean, alert?: Alert, memo?: string | null }} props
 */
export function Facts({ seen, isJob, alert, memo }) {
  const status = seen?.status,
    body = seen?.body_excerpt,
    headers = seen?.response_headers ?? [];
  if (!status && !body && !alert && !memo) return null;
  return (
    <div class="summary-facts">
      {Boolean(status || body) && (
        <Fact name={t(isJob ? 'beat_output' : 'summary_response')}>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
          <pre class="response" tabIndex={0}>
            {Boolean(status) && <b>{status} </b>}
            <bdi>{body}</bdi>
          </pre>
          {headers.length > 0 && (
            <ul class="response-headers mono">
              {headers.map((header) => (
                <li key={header.name}>
                  {header.name}: <bdi>{header.value}</bdi>
                </li>
              ))}
            </ul>
          )}
        </Fact>
      )}
      {alert && (
        <Fact name={t('summary_notified')}>
          <Recipients a={alert} />
        </Fact>
      )}
      {memo && (
        <Fact name={t('alert_runbook')}>
          <Runbook memo={memo} />
        </Fact>
      )}
    </div>
  );
}

/** STATE gives it its icon and colour. @param {{ state: string, title: string, aside?: ComponentChildren, children: ComponentChildren }} props */
export function Summary({ state, title, aside, children }) {
  const tone = toneOf(state);
  return (
    <Panel
      class="summary"
      tone={tone === 'down' || tone === 'degraded' ? tone : undefined}
      title={
        <>
          <StateIcon state={state} size={20} />
          <span>{title}</span>
        </>
      }
      actions={aside}
    >
      {children}
    </Panel>
  );
}

/** @param {Alert} a @param {Vote[]} [present] the monitor's votes now */
function whereOf(a, present) {
  if (a.probe) return a.probe.region === '*' ? '' : t('summary_region', { region: title(a.probe.region) });
  if (a.monitor?.type === 'heartbeat') return '';
  if (a.reason?.pattern === 'partial_outage') return ''; // its reason counts the regions, and single votes fail by chance
  const { affected, all } = placesOf(a, present, isFailing);
  return placeWords(affected, all);
}

/** The reason of an alert about some hosts has those hosts and the count of regions from its opening. @param {Alert} a @param {Vote[]} [present] */
const presentReason = (a, present) =>
  (a.kind === 'addresses' && !a.closed_at && present?.find((v) => isFailing(v) && v.reason === 'addresses.failing')?.detail) || reasonOf(a);

/** @param {{ a: Alert }} props */
function Handling({ a }) {
  if (a.closed_at) return a.closed_by ? <Badge>{t('t_closed_by', { who: authorOf(a, a.closed_by) })}</Badge> : null;
  if (isOpen(a)) return <Badge tone={toneOf(signOf(a))}>{t(isSeen(a) ? 'attention_seen' : 'unowned')}</Badge>;
  return <Badge tone="maintenance">{a.acknowledged_by ? t('t_ack', { who: authorOf(a, a.acknowledged_by) }) : t('acknowledged')}</Badge>;
}

/**
 * LINKED: the case leads to the alert's page. BRIEF: another summary above it has the response. REGIONS: who sees the monitor's outage now.
 * @param {{ a: Alert, votes?: Vote[], regions?: Alert['regions'], memo?: string | null, linked?: boolean, brief?: boolean }} props
 */
export function AlertSummary({ a, votes, regions, memo, linked, brief }) {
  const downSince = relapseStart(a),
    failure = useRelapse(a),
    start = downSince ?? a.started_at ?? a.opened_at,
    titleKey = downSince ? 'label_down' : TITLES[a.kind],
    where = whereOf(a, votes),
    isOver = Boolean(a.closed_at),
    isUnchecked = hasOneSeat.value && a.kind === 'undetermined'; // its last response would look current
  return (
    <Summary
      state={isOver ? (a.closed_because ? 'paused' : 'up') : signOf(a)}
      title={
        isOver
          ? t('over', { time: lastedOf(a) })
          : t('summary_since', {
              what: titleKey ? t(titleKey) : kindOf(a),
              at: moment(start, now.value),
              time: duration(now.value - Date.parse(start)),
            })
      }
      aside={
        <>
          <Handling a={a} />
          {linked && (
            <a class="case" href={`/alerts/${a.case}`}>
              {a.case}
            </a>
          )}
        </>
      }
    >
      <p class="summary-reason">
        <bdi>{failure?.detail ?? presentReason(a, votes)}</bdi>
      </p>
      {failure?.detail && (
        <p>
          <bdi>{t('summary_also', { what: kindOf(a), reason: reasonOf(a) })}</bdi>
        </p>
      )}
      {where && (
        <p>
          <bdi>{where}</bdi>
        </p>
      )}
      {!isOver && where && a.regions && <OtherRegions regions={regions} />}
      <Changes a={a} />
      {a.kind === 'slow' && <SlowPhase a={a} />}
      {a.muted_until && !isOver && !linked && <p role="status">{t('muted_until', { time: moment(a.muted_until, now.value) })}</p>}
      {/* The response in an alert about some addresses is that of one which works. */}
      <Facts
        seen={brief || isUnchecked || a.kind === 'addresses' ? null : downSince ? failure : a.observed}
        isJob={a.monitor?.type === 'heartbeat'}
        alert={a}
        memo={memo}
      />
    </Summary>
  );
}
