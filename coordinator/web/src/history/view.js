// SPDX-License-Identifier: MIT
// The view of a chart in the URL, and the periods that it can have.
import { go, place, where } from '../place.js';
/** @import { View } from './types' */

export const DAY_MS = 864e5;
/** @type {View} */
export const DEFAULT_VIEW = { from: '', to: '', region: '', phase: '', percentile: '' };

/** @param {number} ms */
export const instant = (ms) => new Date(ms).toISOString().replace(/\.\d+/, '');

export const viewOfUrl = () =>
  /** @type {View} */ (Object.fromEntries(Object.keys(DEFAULT_VIEW).map((name) => [name, place.value.searchParams.get(name) ?? ''])));

/** The browser's Back button undoes a change of the period. The page does not scroll. @param {Record<string, string>} changes */
export function changeUrl(changes) {
  if ('from' in changes) history.pushState(null, '', location.href);
  go(where(changes), true);
}

/** A query with those of VALUES that are not empty. @param {Record<string, string>} values */
export const query = (values) => new URLSearchParams(Object.entries(values).filter(([, value]) => value)).toString();
