// SPDX-License-Identifier: MIT
// Files for spreadsheets.

/** @import { Api, Availability } from './types' */

/** @type {(keyof Availability['seconds'] | 'down_unseen')[]} */
const STATES = ['up', 'degraded', 'down', 'down_unseen', 'undetermined', 'maintenance', 'paused', 'not_watched', 'excluded'];

/** @param {string} text */
const quoted = (text) => `"${text.replace(/"/g, '""')}"`;
/** A cell. A text that a spreadsheet would take for a formula has an apostrophe before it. @param {string | null} text */
const cell = (text) => (text === null ? '' : quoted(/^[=+\-@\t\r\n]/.test(text) ? `'${text}` : text));

/** A cell that is shown unchanged, by the rules of csv_spreadsheet_text() in cli/commands/csv.c. @param {string | null} text */
function name(text) {
  if (text === null || new TextEncoder().encode(text).length > 255 || /[\t\r\n]/.test(text)) return cell(text);
  return /^[^A-Za-z\u0080-\uffff]|[0-9\uff00-\uff3f]|^(true|false)$/i.test(text) ? quoted(`=${quoted(text)}`) : cell(text);
}

/** @param {unknown[][]} rows */
const file = (rows) => `\ufeff${rows.map((cells) => `${cells.join(',')}\r\n`).join('')}`;

/** @param {Availability} a */
const row = (a) => [
  name(a.organization),
  name(a.name),
  ...[a.time_zone, a.from, a.to].map(cell),
  a.monitors,
  a.available,
  a.observed,
  ...STATES.map((s) => /** @type {Record<string, number>} */ (a.seconds)[s]),
  cell(a.removed_at),
];

/** The file of `quorate report availability --csv --spreadsheet`. @param {Availability[]} list */
export function csv(list) {
  const head = [
    'organization,name,time_zone,from,to,monitors,available_percent,observed_percent',
    ...STATES.map((s) => `${s}_seconds`),
    'removed_at',
  ];
  return file([head, ...list.map(row)]);
}

/** The file of `quorate report outages --csv --spreadsheet`. @param {{ organization?: string, name: string }} monitor @param {Api<'outage'>[]} list */
export const outagesCsv = (monitor, list) =>
  file([
    ['organization,monitor,start,end,duration_seconds,reason,case'],
    ...list.map((x) => [
      name(monitor.organization ?? 'default'),
      name(monitor.name),
      cell(x.from),
      cell(x.to),
      x.seconds,
      name(x.reason),
      name(x.case),
    ]),
  ]);

/** Lets the browser save TEXT as the file NAME. @param {string} name @param {string} text */
export function save(name, text) {
  const url = URL.createObjectURL(new Blob([text], { type: 'text/csv' }));
  Object.assign(document.createElement('a'), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 10000);
}
