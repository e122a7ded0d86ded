// SPDX-License-Identifier: MIT
import { number, t } from '../i18n.js';
import { title } from '../marks.jsx';

/** The titles of the first MOST regions, and the number of the others. @param {(string | null)[]} names */
export function regionNames(names, most = 3) {
  const all = [...new Set(names)].sort().map(title),
    named = all.slice(0, most).join(t('regions_comma'));
  return all.length > most ? t('regions_more', { names: named, n: number(all.length - most) }) : named;
}

/** The overview with the monitors that fail only in a region. @param {string} name */
export const failuresOf = (name) => `/?region=${encodeURIComponent(name)}`;
