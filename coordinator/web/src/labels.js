// SPDX-License-Identifier: MIT
// The names that forms and messages have for the fields of the API.
import { has, t } from './i18n.js';

/** The most specific text of the catalogue for the field NAME: that of a.b.c, b.c or c. @param {string} prefix @param {string} name @returns {string | undefined} */
export function lookUp(prefix, name) {
  if (has(prefix + name)) return t(prefix + name);
  return name.includes('.') ? lookUp(prefix, name.slice(name.indexOf('.') + 1)) : undefined;
}

/** The label of a field such as monitor.expect.status. @param {string} name */
export const labelOf = (name) =>
  lookUp('l_', name) ??
  name
    .replace(/.*\./, '')
    .replaceAll('_', ' ')
    .replace(/^./, (c) => c.toUpperCase());

/** The labels along a path such as routes[0].to[2]. An item that has a noun of its own is counted from 1, and names a list without a label. @param {string} path */
export const pathWords = (path) =>
  path
    .split('.')
    .map((step, i, steps) => {
      const name = steps
          .slice(0, i + 1)
          .join('.')
          .replace(/\[\d+\]/g, ''),
        index = /\[(\d+)\]$/.exec(step)?.[1],
        noun = labelOf(`${name}.item`);
      if (noun === labelOf('item')) return labelOf(name);
      return index ? `${noun} ${Number(index) + 1}` : (lookUp('l_', name) ?? noun);
    })
    .join(' › ');
