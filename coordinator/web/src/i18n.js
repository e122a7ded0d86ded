// SPDX-License-Identifier: MIT
// Texts, times and numbers in the viewer's language. Sentences are built from values, never from the API's English ones.
import { signal } from '@preact/signals';

/** Files of their own, so that a browser loads the one of its viewer only. @type {Record<string, () => Promise<{ default: Record<string, string> }>>} */
const catalogues = { en: () => import('./words.en.js'), ja: () => import('./words.ja.js') };
const wanted = new URLSearchParams(location.search).get('lang') ?? localStorage.getItem('lang') ?? navigator.language;
export const lang = signal(wanted.startsWith('ja') ? 'ja' : 'en');
let words = (await catalogues[lang.value]()).default;

/** @type {typeof catalogues} */
const editorCatalogues = { en: () => import('./editor/words.en.js'), ja: () => import('./editor/words.ja.js') };
let needsAllWords = false;

/** @param {string} language */
async function loadWords(language) {
  const parts = await Promise.all([catalogues[language](), needsAllWords ? editorCatalogues[language]() : null]);
  return { ...parts[0].default, ...parts[1]?.default };
}

/** Goes on in another language. @param {string} language */
export async function speak(language) {
  const neededAll = needsAllWords,
    loaded = await loadWords(language);
  words = neededAll === needsAllWords ? loaded : await loadWords(language);
  lang.value = language;
}

/** Waits for a PART of the dashboard that the first page does not load, and for the texts that it may need. @template T @param {Promise<T>} part */
export async function withAllWords(part) {
  needsAllWords = true;
  const language = lang.peek(),
    [module, loaded] = await Promise.all([part, loadWords(language)]);
  if (language === lang.peek()) words = loaded;
  return module;
}

/** Whether the page is about one seat; one_seat.js sets it. */
export const hasOneSeat = signal(false);

/** @param {string} key */
export const has = (key) => key in words;

/**
 * The text of KEY. {n} in it is a value, {n|one|other} a word that depends on the value.
 * With one seat, the text one_KEY takes its place. The value `seats` overrides those of the page.
 * @param {string} key
 * @param {Record<string, string | number | undefined>} [values]
 */
export function t(key, values = {}) {
  const isPlain = has(`one_${key}`) && (values.seats === undefined ? hasOneSeat.value : Number(values.seats) <= 1);
  const text = (lang.value && words[isPlain ? `one_${key}` : key]) ?? key; // reading `lang` draws the text again when the language changes
  return text
    .replace(/\{(\w+)\|(.*?)\|(.*?)\}/g, (_, name, one, other) => (values[name] === 1 ? one : other))
    .replace(/\{(\w+)\}/g, (_, name) => String(values[name] ?? ''));
}

/** A state within a sentence. @param {string} key */
export const low = (key) => (lang.value === 'en' ? t(key).toLowerCase() : t(key));

/** @type {Record<string, string[]>} */
const UNITS = { en: [' d', ' h', ' min', ' s'], ja: ['日', '時間', '分', '秒'] };

/** Two units at most, such as 4 min 12 s. @param {number} ms */
export function duration(ms) {
  const s = Math.max(0, Math.floor(ms / 1000));
  const parts = [Math.floor(s / 86400), Math.floor(s / 3600) % 24, Math.floor(s / 60) % 60, s % 60];
  const from = s === 0 ? 3 : parts.findIndex((n) => n > 0);
  const words = parts.slice(from, from + 2).map((n, i) => (n || i === 0 ? n + UNITS[lang.value][from + i] : ''));
  return words.filter(Boolean).join(lang.value === 'ja' ? '' : ' ');
}

/** How long after something that is. @param {number} ms */
export const afterWords = (ms) => (ms > 0 ? t('told_after', { time: duration(ms) }) : t('at_once'));

/** When R is informed, and when it is woken, if an alert opens AT. @param {{ at: string, wakes_at?: string }} r @param {string} at */
export function deliveryWords(r, at) {
  /** @param {string} instant */
  const when = (instant) => afterWords(Date.parse(instant) - Date.parse(at));
  if (!r.wakes_at) return when(r.at);
  return t(r.at === r.wakes_at ? 'told_wakes' : 'told_then_wakes', { first: when(r.at), when: when(r.wakes_at) });
}

/** Made once, since that takes longer than to use them. @type {Record<string, Intl.NumberFormat>} */
const numbers = { en: new Intl.NumberFormat('en'), ja: new Intl.NumberFormat('ja') };
/** @type {Map<string, Intl.DateTimeFormat>} */
const formats = new Map();

/** @param {Intl.DateTimeFormatOptions} options @param {string | number} at */
function format(options, at) {
  const key = lang.value + JSON.stringify(options);
  const known = formats.get(key) ?? new Intl.DateTimeFormat(lang.value === 'ja' ? 'ja-JP' : 'en-GB', options);
  formats.set(key, known);
  return known.format(new Date(at));
}

/** @param {string | number} at */
export const clock = (at) => format({ hour: '2-digit', minute: '2-digit', second: '2-digit' }, at);
/** @param {string | number} at */
export const day = (at) => format({ year: 'numeric', month: 'short', day: 'numeric' }, at);
/** The time of day, and the date unless it is today's. @param {string | number} at @param {number} now */
export const moment = (at, now) => (day(at) === day(now) ? '' : day(at) + (lang.value === 'ja' ? ' ' : ', ')) + clock(at);
/** A sentence of the coordinator with its times as the viewer's clock shows them. @param {string} text @param {number} now */
export const withLocalTimes = (text, now) =>
  text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (at) => (Number.isNaN(Date.parse(at)) ? at : moment(at, now)));
/** The name of a day of the week. @param {number} n 1: Monday */
export const weekday = (n) => format({ weekday: 'long', timeZone: 'UTC' }, Date.UTC(2024, 0, n));
/** @param {string | number} at */
export const utc = (at) => `${new Date(at).toISOString().replace('T', ' ').slice(0, 19)} UTC`;
/** The name of a month such as 2026-12. @param {string} month */
export const monthName = (month) => format({ year: 'numeric', month: 'long', timeZone: 'UTC' }, `${month}-15T00:00:00Z`);
/** @param {number} n */
export const number = (n) => numbers[lang.value].format(n);
