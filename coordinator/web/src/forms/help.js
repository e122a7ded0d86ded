// SPDX-License-Identifier: MIT
// The help that a field has from its schema. This file needs no browser, so that a test can run it over all schemas.
import japanese from './help.ja.js';
/** @import { Schema } from './types' */

/** NAME and its ends, the most specific first: a.b.c, b.c, c. @param {string} name */
export const endsOf = (name) => name.split('.').map((_, i, words) => words.slice(i).join('.'));

/** The description of the field NAME in LANGUAGE, or in English if it has no translation. @param {string} name @param {Schema} schema @param {string} language */
export function describe(name, schema, language) {
  const english = schema.description?.replace(/ ?Only of:.*/, '');
  const key = language === 'ja' && endsOf(name).find((end) => Object.hasOwn(japanese, end));
  if (!key) return english;
  const limits = english?.match(/\(a duration from (\w+) to (\w+)\)/);
  return /** @type {Record<string, string>} */ (japanese)[key] + (limits ? `（${limits[1]}〜${limits[2]}）` : '');
}
