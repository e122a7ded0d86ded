// SPDX-License-Identifier: MIT
// The columns of the list of monitors: what each shows, and by which value it sorts.
import { present } from '../api.js';
import { labelRank, labelState, labelText } from '../home/label.js';
import { day, number, t } from '../i18n.js';
import { title, withHosts } from '../marks.jsx';
import { organizationTitle } from '../organizations.js';
import { RegionCell, RegionSummary, responseText } from '../regions/result.jsx';
import { Badge } from '../ui/badge.jsx';
import { HistoryBar } from './history_bar.jsx';
import { seatsOf } from '../store.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Figures } from './types' */

const DAY_MS = 86400000;
const SOON_DAYS = 21; // the default warning for certificates
const NONE = '–';

/** @param {Figures} f */
function expiry({ expires_at: at }) {
  if (!at) return NONE;
  const n = Math.floor((Date.parse(at) - present()) / DAY_MS);
  return (
    <time dateTime={at} title={day(at)} class={n < 0 ? 't-down' : n < SOON_DAYS ? 't-degraded' : ''}>
      {n < 0 ? t('list_expired') : t('list_days', { n, count: number(n) })}
    </time>
  );
}

/** @param {Monitor} m */
const name = (m) => (
  <>
    <a href={`/monitors/${m.id}`} dir="auto">
      {m.name}
    </a>
    <small dir="auto">{withHosts(m.target, m.other_hosts)}</small>
  </>
);

/**
 * @typedef {object} Column
 * @property {string} id Its name in the address.
 * @property {string} title The key of its heading.
 * @property {string} [region] The region that it shows, which is its heading instead.
 * @property {(m: Monitor, f: Figures) => ComponentChildren} cell
 * @property {(m: Monitor, f: Figures | undefined, index: number) => string | number | null | undefined} value INDEX is in the order of names.
 * @property {'results' | 'regions' | 'ledger'} [needs] What its figures are made of.
 * @property {boolean} [descending] The first click sorts this way, so that the worst come first.
 */

/** @type {Column[]} */
export const COLUMNS = [
  { id: 'name', title: 'f_name', cell: name, value: (_m, _f, index) => index },
  {
    id: 'state',
    title: 'state',
    cell: (m) => <Badge state={labelState(m.label)}>{labelText(m.label, m.label === 'undetermined' ? seatsOf(m.id) : undefined)}</Badge>,
    value: (m) => labelRank(m.label),
  },
  {
    id: 'organization',
    title: 'organization',
    cell: (m) => organizationTitle(m.organization),
    value: (m) => organizationTitle(m.organization).toLowerCase(),
  },
  { id: 'type', title: 'kind', cell: (m) => m.type, value: (m) => m.type },
  {
    id: 'day',
    title: 'list_day',
    needs: 'ledger',
    descending: true,
    cell: (m, f) => <HistoryBar m={m} figures={f} />,
    value: (_, f) => f?.down_seconds,
  },
  {
    id: 'availability',
    title: 'list_availability',
    needs: 'ledger',
    cell: (_, f) => (typeof f.available === 'number' ? `${number(f.available)} %` : NONE),
    value: (_, f) => f?.available,
  },
  {
    id: 'response',
    title: 'response',
    needs: 'results',
    descending: true,
    cell: (_, f) => responseText(f.response_us),
    value: (_, f) => f?.response_us,
  },
  { id: 'expires', title: 'list_expires', needs: 'results', cell: (_, f) => expiry(f), value: (_, f) => f?.expires_at },
];

/** @param {Column} c */
export const headingOf = (c) => (c.region ? title(c.region) : t(c.title));

/** Failures sort as the slowest responses. @param {string} region @returns {Column} */
export function regionColumn(region) {
  const find = (/** @type {Figures | undefined} */ f) => f?.regions?.find((r) => r.region === region);
  return {
    id: `region:${region}`,
    title: 'region',
    region,
    needs: 'regions',
    descending: true,
    cell: (_, f) => f.regions && <RegionCell r={find(f)} />,
    value: (_, f) => (find(f)?.verdict === 'down' ? Infinity : find(f)?.response_us),
  };
}

/** @type {Column} */
export const REGIONS_COLUMN = {
  id: 'regions',
  title: 'regions',
  needs: 'regions',
  descending: true,
  cell: (_, f) => <RegionSummary results={f.regions ?? []} />,
  value: (_, f) => f?.regions?.filter((r) => r.verdict === 'down').length,
};

/**
 * LIST, which is in the order of names, by COLUMN. Monitors without a value come last in both directions.
 * @param {Monitor[]} list @param {Column} column @param {boolean} descending @param {Map<string, Figures>} [figures]
 */
export function sorted(list, column, descending, figures) {
  if (column.id === 'name' && !descending) return list;
  const sign = descending ? -1 : 1;
  return list
    .map((m, i) => ({ m, value: column.value(m, figures?.get(m.id), i) ?? null }))
    .sort(({ value: a }, { value: b }) => (a === b ? 0 : a === null ? 1 : b === null ? -1 : a < b ? -sign : sign))
    .map(({ m }) => m);
}
