// SPDX-License-Identifier: MIT
// What reports depend on: SLOs with their error budgets, excluded periods, and sealed months.
import { session } from '../api.js';
import { ObjectPage } from '../forms/object_page.jsx';
import { duration, moment, monthName, t } from '../i18n.js';
import { monitors } from '../store.js';
import { percent } from './data.js';

/** @param {{ organization?: string, monitors?: string[], services?: string[], labels?: Record<string, string> }} x */
function coverage(x) {
  const names = (x.monitors ?? []).map((id) => monitors.value.find((m) => m.id === id)?.name ?? id);
  const parts = [...names, ...(x.services ?? []), ...Object.entries(x.labels ?? {}).map((pair) => pair.join('='))];
  return parts.join(', ') || t('slo_all_monitors');
}

/** @param {{ budget: { seconds: number, left_seconds: number, left: number } }} props */
const Budget = ({ budget }) => (
  <span class={budget.left_seconds > 0 ? 'budget' : 'budget t-down'}>
    <meter min="0" max="100" low={25} optimum={100} value={Math.max(0, budget.left)} aria-hidden="true" />{' '}
    {budget.left_seconds > 0
      ? t('slo_left', { left: duration(budget.left_seconds * 1000), whole: duration(budget.seconds * 1000) })
      : t('slo_exhausted')}
  </span>
);

export const Objectives = () => (
  <ObjectPage
    kind={{
      title: 'slos',
      create: 'slo_create',
      none: 'slo_none',
      schema: 'objective',
      list: '/objectives',
      one: (id) => `/objectives/${id}`,
      id: (o) => `${o.organization}/${o.name}`,
      fresh: { organization: session.value?.organizations?.[0] ?? 'default', match: 'all' },
      first: ['name', 'target', 'period', 'organization', 'monitors', 'services', 'labels', 'match'],
      heads: ['slo', 'organization', 'monitors', 'slo_target', 'available', 'slo_budget'],
      row: (o) => [
        o.name,
        o.organization,
        coverage(o),
        `${Number.parseFloat(o.target)} % · ${o.period === 'month' ? t('seal_month') : duration(Number.parseInt(o.period, 10) * 86400000)}`,
        percent(o.standing?.available),
        o.standing ? <Budget budget={o.standing.budget} /> : '–',
      ],
      actions: (o) =>
        o.standing?.alert && (
          <a class="case" href={`/alerts/${o.standing.alert}`}>
            {o.standing.alert}
          </a>
        ),
    }}
  />
);

export const Exclusions = () => (
  <ObjectPage
    kind={{
      title: 'exclusions',
      create: 'exclusion_create',
      none: 'exclusion_none',
      schema: 'exclusion',
      list: '/exclusions',
      one: (id) => `/exclusions/${id}`,
      fixed: true,
      fresh: { match: 'all' },
      first: ['reason', 'from', 'to', 'organization', 'monitors', 'services', 'labels', 'match'],
      heads: ['why', 'organization', 'monitors', 'from', 'until', 'report_by'],
      row: (x) => [x.reason, x.organization ?? t('all'), coverage(x), moment(x.from, 0), moment(x.to, 0), x.by ?? '–'],
    }}
  />
);

export const Seals = () => (
  <ObjectPage
    kind={{
      title: 'seals',
      create: 'seal_create',
      none: 'seal_none',
      schema: 'seal',
      list: '/seals',
      one: (id) => `/seals/${id}`,
      fixed: true,
      first: ['month', 'organization', 'note'],
      heads: ['seal_month', 'organization', 'seal_note', 'report_by'],
      row: (x) => [
        <a key="month" href={`/reports?month=${x.month}&org=${encodeURIComponent(x.organization)}`}>
          {monthName(x.month)}
        </a>,
        x.organization,
        x.note ?? '–',
        x.by ?? '–',
      ],
    }}
  />
);
