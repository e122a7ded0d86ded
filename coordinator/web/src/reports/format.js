// SPDX-License-Identifier: MIT
// How reports write their figures. Days and times are those of the organization's time zone, never the browser's.
import { lang, t } from '../i18n.js';

/** @param {number | null | undefined} value */
export const percent = (value) => (value === null || value === undefined ? t('no_figure') : `${value.toFixed(3)} %`);

/** @param {string | number} at @param {string} timeZone @param {Intl.DateTimeFormatOptions} options */
export const inZone = (at, timeZone, options) =>
  new Date(at).toLocaleString(lang.value === 'ja' ? 'ja-JP' : 'en-GB', { timeZone, ...options });

/** The month at the instant AT, such as 2026-12. @param {string | number} at @param {string} [timeZone] */
export function monthAt(at, timeZone = 'UTC') {
  const parts = new Intl.DateTimeFormat('en', { timeZone, year: 'numeric', month: '2-digit' }).formatToParts(new Date(at));
  return ['year', 'month'].map((type) => parts.find((x) => x.type === type)?.value).join('-');
}

/** The month that is N months after MONTH, such as 2026-12. @param {string} month @param {number} n */
export function shift(month, n) {
  const [year, number] = month.split('-').map(Number);
  return new Date(Date.UTC(year, number - 1 + n, 1)).toISOString().slice(0, 7);
}
