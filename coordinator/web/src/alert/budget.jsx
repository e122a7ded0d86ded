// SPDX-License-Identifier: MIT
// What the alert of an SLO shows in place of votes: the error budget as it is now, and the monitors that spend it.
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { duration, number, t } from '../i18n.js';
import { State } from '../marks.jsx';
import { monitors, rank } from '../store.js';
import { Panel } from '../ui/panel.jsx';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Objective } from './types' */

const MOST = 20;

/** The rule of coverage_has() in coordinator/registry/coverage.c. @param {Objective} o @param {Monitor} m */
function covers(o, m) {
  const { monitors: names = [], services = [] } = o,
    labels = Object.entries(o.labels ?? {});
  if (m.organization !== o.organization) return false;
  const criteria = [
    ...(names.length > 0 ? [names.includes(m.name)] : []),
    ...(services.length > 0 ? [services.includes(m.service ?? '')] : []),
    ...(labels.length > 0 ? [labels.every(([name, value]) => m.labels?.[name] === value)] : []),
  ];
  return criteria.every(Boolean) || (o.match !== 'all' && criteria.some(Boolean));
}

/** @param {{ id: string }} props ID: of the SLO, which may have been removed since */
export function Budget({ id }) {
  const { value: o, error } = useLive(/** @returns {Promise<Objective>} */ () => get(`/objectives/${id}`), [id]);
  const budget = o?.standing?.budget,
    covered = o ? monitors.value.filter((m) => covers(o, m)).sort((x, y) => rank(x.state) - rank(y.state)) : [];
  return (
    <Panel id="budget" title={t('alert_budget')}>
      {error && <p class="quiet">{error}</p>}
      {budget && (budget.seconds > 0 || budget.left_seconds < 0) && (
        <p class="lead">
          {t(budget.left_seconds < 0 ? 'alert_budget_exceeded' : 'alert_budget_left', {
            time: duration(Math.abs(budget.left_seconds) * 1000),
            whole: duration(budget.seconds * 1000),
            target: Number.parseFloat(String(o.target)),
          })}
        </p>
      )}
      <ul class="covered">
        {covered.slice(0, MOST).map((m) => (
          <li key={m.id}>
            <State state={m.state} />
            <a href={`/monitors/${m.id}`}>
              <bdi>{m.name}</bdi>
            </a>
          </li>
        ))}
        {covered.length > MOST && <li>{t('alert_more_monitors', { n: number(covered.length - MOST) })}</li>}
      </ul>
      <p>
        <a href="/reports/slos">{t('alert_all_slos')}</a>
      </p>
    </Panel>
  );
}
