// SPDX-License-Identifier: MIT
// Keeps drafts for each person. The page's memory has them whole. The tab's storage, which outlasts a reload and the redirects of a login,
// has them without credentials.
import { session } from '../api.js';
import { REDACTED, isCredential, isObject, withForm } from '../forms/schemas.js';
import { merge, same } from './merge.js';
/** @import { Json, Schema } from '../forms/types' */

/** VALUE was edited from BASE. INCOMPLETE: credentials were left out. @typedef {{ base: Json, value: Json, incomplete?: boolean }} Entry */

/** @type {Map<string, Entry>} */
const memory = new Map();

/** @param {string} key */
export const ownKey = (key) => `draft ${JSON.stringify([session.value?.name, key])}`;

/** A URL with a user or a query may contain a password or a token. */
const SENSITIVE_URL = /:\/\/[^/\s]*@|:\/\/\S*\?\S/;

/** VALUE with empty texts in place of credentials, and of texts that SCHEMA does not describe. @param {Schema | undefined} schema @param {Json} value @returns {Json} */
function withoutCredentials(schema, value) {
  if (value === REDACTED || (isObject(value) && same(Object.keys(value), ['secret']))) return value;
  const known = schema && !isCredential(schema) && !schema['x-secret'] ? withForm(schema, isObject(value) && value) : undefined;
  if (Array.isArray(value)) return value.map((x) => withoutCredentials(known?.items ?? known, x));
  if (!isObject(value)) return typeof value === 'string' && (!known || SENSITIVE_URL.test(value)) ? '' : value;
  const other = isObject(known?.additionalProperties) ? known.additionalProperties : undefined;
  return Object.fromEntries(Object.entries(value).map(([key, x]) => [key, withoutCredentials(known?.properties?.[key] ?? other, x)]));
}

/** @param {string} key @returns {Entry | undefined} */
export const recall = (key) => memory.get(key) ?? JSON.parse(sessionStorage.getItem(key) ?? 'null') ?? undefined;

/** @param {string} key */
export function forget(key) {
  memory.delete(key);
  sessionStorage.removeItem(key);
}

/** @param {string} key @param {Entry} entry @param {Schema | undefined} schema */
export function keep(key, entry, schema) {
  memory.set(key, entry);
  // Credentials cannot be found in a text that is being typed, so the storage keeps the last version of the form.
  if (!schema || typeof entry.value === 'string') return;
  const [base, value] = [entry.base, entry.value].map((x) => withoutCredentials(schema, x));
  const incomplete = entry.incomplete || !same(merge(base, value, entry.base), entry.value);
  try {
    sessionStorage.setItem(key, JSON.stringify({ base, value, incomplete }));
  } catch {
    sessionStorage.removeItem(key); // the storage is full, and an older version would mislead
  }
}
