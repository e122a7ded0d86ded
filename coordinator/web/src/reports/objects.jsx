// SPDX-License-Identifier: MIT
// What reports depend on: SLOs with their error budgets, excluded periods, and sealed months.
import { ObjectPage } from '../forms/object_page.jsx';
import { SELECTOR_FIELDS, owner, ownerOf, selectorWords } from '../forms/selector.jsx';
import { duration, moment, monthName, t } from '../i18n.js';
import { ifSeveral, organizationTitle, organizationTitles, ownOrganization, severalOrganizations } from '../organizations.js';
import { Callout } from '../ui/callout.jsx';
import { percent } from './format.js';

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
      named: {},
      list: '/objectives',
      one: (id) => `/objectives/${id}`,
      id: (o) => `${o.organization}/${o.name}`,
      fresh: { organization: ownOrganization.value },
      controls: { organization: owner },
      first: ['name', 'target', 'period', ...SELECTOR_FIELDS],
      heads: ['slo', ...ifSeveral('organization'), 'monitors', 'slo_target', 'available', 'slo_budget'],
      row: (o) => [
        o.title ?? o.name,
        ...ifSeveral(organizationTitles(o)),
        selectorWords(o),
        `${Number.parseFloat(String(o.target))} % · ${o.period === 'month' ? t('seal_month') : duration(Number.parseInt(o.period, 10) * 86400000)}`,
        percent(o.standing?.available),
        o.standing?.budget.seconds || o.standing?.budget.spent_seconds ? <Budget budget={o.standing.budget} /> : '–',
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

/** KEY says who reads an object of ORGANIZATION. @param {string} key @param {string} [organization] */
const readers = (key, organization) =>
  severalOrganizations.value && (
    <Callout>
      <bdi>{organization ? t(key, { name: organizationTitle(organization) }) : t('exclusion_unowned')}</bdi>
    </Callout>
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
      first: ['reason', 'from', 'to', 'status_pages', ...SELECTOR_FIELDS],
      below: (x) => readers('exclusion_read_by', ownerOf(x)),
      heads: ['why', ...ifSeveral('organization'), 'monitors', 'from', 'until', 'report_by'],
      row: (x) => [
        x.status_pages ? t('exclusion_public', { reason: x.reason }) : x.reason,
        ...ifSeveral(x.organization ? organizationTitles(x) : t('exclusion_internal', { names: organizationTitles(x) || t('all') })),
        selectorWords(x),
        moment(x.from, 0),
        moment(x.to, 0),
        x.by ?? '–',
      ],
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
      fresh: { organization: ownOrganization.value },
      controls: { organization: owner },
      first: ['month', 'organization', 'note'],
      below: (x) => readers('seal_read_by', x.organization),
      heads: ['seal_month', ...ifSeveral('organization'), 'seal_note', 'report_by'],
      row: (x) => [
        <a key="month" href={`/reports?month=${x.month}&org=${encodeURIComponent(x.organization)}`}>
          {monthName(x.month)}
        </a>,
        ...ifSeveral(organizationTitles(x)),
        x.note ?? '–',
        x.by ?? '–',
      ],
    }}
  />
);
