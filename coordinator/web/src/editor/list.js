// SPDX-License-Identifier: MIT
// Pasted rows. The coordinator reads them, so that a list means the same here as in `quorate monitor add --list`.
import { getAll, send } from '../api.js';
/** @import { Target } from '../targets.js' */
/** @import { Api } from '../types' */

/** @typedef {Omit<Api<'parsed_list'>, 'items'> & { items: Item[] }} ParsedList */
/** @typedef {ParsedList['columns'][number]} Column */
/** The monitor of a row has not been validated yet. @typedef {Api<'parsed_list'>['items'][number] & { monitor: Target }} Item */

/** @param {string} text */
export const parseList = (text) => /** @type {Promise<ParsedList>} */ (send('POST', '/lists/parse', { text }));

/** The monitors of ITEMS. A row of which 0.4.0 made a monitor under another name keeps that name, so that it is not created again. @param {Item[]} items @param {string} organization */
export async function monitorsOf(items, organization) {
  const stored = items.some((x) => x.former_name) ? await getAll('/monitors') : [],
    targets = new Map(stored.filter((m) => (m.organization ?? 'default') === organization).map((m) => [m.name, m.target]));
  return items.map(({ monitor, former_name: name }) => {
    const target = monitor.target.replace(/^ws(?=s?:\/\/)/i, 'http'); // as the coordinator stores it
    return name && targets.get(name) === target ? { ...monitor, name } : monitor;
  });
}

/** Whether LIST is one monitor with nothing to report, so that it can open the editor. @param {ParsedList} list */
export const isSingle = ({ columns, items, skipped, errors }) =>
  items.length === 1 && !items[0].ignored && !items[0].former_name && skipped.length + errors.length === 0 && columns.every((x) => x.field);
