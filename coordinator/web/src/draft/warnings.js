// SPDX-License-Identifier: MIT
// The coordinator's warnings about saved changes. The frame shows them with <ChangeWarnings /> until they are dismissed.
//   showWarnings(await send('PUT', path, value), { key: path, subject: value.name })
import { signal } from '@preact/signals';
/** @import { Mistake } from '../types' */

/** @typedef {Mistake & { key?: string, subject?: string }} ChangeWarning */

/** The newest are first. */
export const changeWarnings = signal(/** @type {ChangeWarning[]} */ ([]));

/**
 * KEY names the saved object among all kinds: its earlier warnings are replaced, because the change may have corrected them. SUBJECT is
 * its name for people. KNOWN has the fields whose warnings the user has just confirmed, or sees on the page.
 * Without HAS_LABELS, the warnings are shown without the labels of their fields.
 * @template {object} R
 * @param {R} response @param {{ key?: string, subject?: string, known?: string[], hasLabels?: boolean }} [options] @returns {R}
 */
export function showWarnings(response, { key, subject, known = [], hasLabels = true } = {}) {
  const { warnings = [] } = /** @type {{ warnings?: Mistake[] }} */ (response);
  const added = warnings
    .filter(({ path }) => !known.includes(path.replace(/.*\./, '')))
    .map((w) => ({ message: w.message, path: hasLabels ? w.path : '', key, subject }));
  const isReplaced = (/** @type {ChangeWarning} */ old) =>
    (key && old.key === key) || added.some((w) => w.subject === old.subject && w.message === old.message);
  changeWarnings.value = [...added, ...changeWarnings.value.filter((old) => !isReplaced(old))];
  return response;
}
