// SPDX-License-Identifier: MIT
// Folds the problems of one cause into one entry. The coordinator names the cause of each alert.
import { Megaphone } from 'lucide';
import { useState } from 'preact/hooks';
import { may } from '../api.js';
import { number, t } from '../i18n.js';
import { isNamed, organizationTitle } from '../organizations.js';
import { IncidentDialog } from '../statuspages/incident_dialog.jsx';
import { Button } from '../ui/button.jsx';
import { Muted, isSeen, isUnacknowledged } from './alert_table.jsx';
import { distinctReasons } from './reasons.js';
/** @import { AlertHead } from '../types' */
/** @import { Problem } from './attention.jsx' */

/** @typedef {NonNullable<AlertHead['cause']>} Cause */

const FIRST = 18; // members
const REASONS_MAX = 5;
/** @type {Record<string, string>} */
const TITLES = { host: 'attention_cause_host', monitor: 'attention_cause_monitor', probes: 'attention_cause_probes' };

/** @param {Problem} p */
const headsOf = (p) => /** @type {AlertHead[]} */ (p.alerts);
/** @param {Problem} p */
const ownerOf = (p) => p.monitor?.organization ?? p.organization ?? '';

/** @param {Problem[]} problems @param {(p: Problem) => string} keyOf */
function groupBy(problems, keyOf) {
  /** @type {Map<string, Problem[]>} */
  const groups = new Map();
  for (const p of problems) {
    const key = keyOf(p);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(p);
  }
  return [...groups];
}

/** @param {{ problem: Problem, detailed?: boolean }} props */
function Member({ problem, detailed }) {
  const c = problem.cells(),
    [alert] = problem.alerts;
  return (
    <p class={c.class}>
      <a href={c.href}>
        {!problem.monitor && 'SLO: '}
        <bdi>{c.name}</bdi>
      </a>
      {detailed && <bdi>{c.reason}</bdi>}
      {alert && (
        <a class="case" href={`/alerts/${alert.case}`}>
          {alert.case}
        </a>
      )}
      {problem.alerts.some(isSeen) && <small>{t('attention_seen')}</small>}
      <Muted alert={alert} />
    </p>
  );
}

/** The MEMBERS of a cause by organization. @param {{ members: Problem[], cause: Cause }} props */
function Members({ members, cause }) {
  const [all, setAll] = useState(false),
    [telling, setTelling] = useState(/** @type {Problem | undefined} */ (undefined));
  const owners = groupBy(all ? members : members.slice(0, FIRST), ownerOf).sort(([a], [b]) => a.localeCompare(b));
  return (
    <>
      <ul>
        {owners.map(([owner, own]) => (
          <li key={owner}>
            {isNamed(owner) && <b>{organizationTitle(owner)}</b>}
            {own.map((p) => (
              <Member key={p.id} problem={p} />
            ))}
          </li>
        ))}
      </ul>
      {!all && members.length > FIRST && (
        <Button compact onClick={() => setAll(true)}>
          {t('attention_cause_all', { n: number(members.length) })}
        </Button>
      )}{' '}
      {cause.type !== 'probes' && may('responder') && (
        <Button compact icon={Megaphone} onClick={() => setTelling(members[0])}>
          {t('action_tell_customers')}
        </Button>
      )}
      {telling && <IncidentDialog cause monitor={telling.monitor} onClose={() => setTelling(undefined)} />}
    </>
  );
}

/** @param {Cause} cause @param {Problem[]} monitors @param {Problem[]} objectives */
function cellsOf(cause, monitors, objectives) {
  const alerted = monitors.filter((p) => p.alerts.length > 0).reverse(),
    urgentFirst = [...alerted.filter(isUnacknowledged), ...alerted.filter((p) => !isUnacknowledged(p))],
    first = urgentFirst[0] ?? monitors[0],
    own = first.cells();
  if (monitors.length === 1) return { ...own, members: objectives.map((p) => <Member key={p.id} problem={p} detailed />) };
  const owners = new Set(monitors.map(ownerOf)).size,
    name = cause.type === 'monitor' ? (monitors.find((p) => p.id === cause.name) ?? first).monitor?.name : cause.name;
  const reasons = cause.type === 'probes' ? [] : distinctReasons(urgentFirst.map((p) => p.cells().reason)),
    hidden = reasons.length - REASONS_MAX;
  // The tally names regions, so it must be true of each member whose votes are known.
  const isSameTally = monitors.map((p) => p.cells()).every((c) => !c.votes || c.tally === own.tally);
  return {
    ...own,
    reason: reasons[0] ?? own.reason,
    otherReasons: [...reasons.slice(1, REASONS_MAX), ...(hidden > 0 ? [t('attention_more_reasons', { n: hidden })] : [])],
    votes: reasons.length > 1 || !isSameTally ? [] : own.votes,
    tally: isSameTally ? own.tally : undefined,
    state: monitors[0].cells().state,
    label: monitors[0].cells().label,
    name: t(TITLES[cause.type], { n: number(monitors.length), name: name ?? '' }),
    href: '/alerts',
    note: [
      owners > 1 && t('attention_cause_organizations', { n: number(owners) }),
      objectives.length > 0 && t('attention_cause_objectives', { n: objectives.length }),
    ]
      .filter(Boolean)
      .join(' · '),
    several: true,
    members: <Members members={[...monitors, ...objectives]} cause={cause} />,
  };
}

/** A cause takes the place of its worst member. @param {Problem[]} problems @returns {Problem[]} */
export function foldCauses(problems) {
  // A monitor whose parent is down has no alert of its own.
  const inherited = new Map(
    problems.flatMap(headsOf).flatMap((a) => (a.holds_back ?? []).map((name) => [`${a.organization}/${name}`, a.cause])),
  );
  /** @param {Problem} p */
  const causeOf = (p) =>
    headsOf(p)[0]?.cause ?? (p.monitor?.state === 'down' ? inherited.get(`${ownerOf(p)}/${p.monitor.name}`) : undefined);
  /** @param {Problem} p */
  const keyOf = (p) => {
    const cause = causeOf(p);
    return cause ? `${cause.type} ${cause.name}` : p.id;
  };
  return groupBy(problems, keyOf).flatMap(([id, members]) => {
    const cause = causeOf(members[0]),
      monitors = members.filter((p) => p.monitor),
      objectives = members.filter((p) => !p.monitor);
    if (!cause || members.length === 1 || monitors.length === 0) return members;
    return [{ ...members[0], id, alerts: members.flatMap(headsOf), cells: () => cellsOf(cause, monitors, objectives) }];
  });
}
