// SPDX-License-Identifier: MIT
// The schemas of openapi.json, and the operations on values that forms need.
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
/** @import { JsonObject, Schema } from './types' */

export const REDACTED = '[redacted]';

/** @param {unknown} value */
export const hasRedacted = (value) => JSON.stringify(value).includes(REDACTED);

/** @type {Promise<Record<string, Schema>> | undefined} */
let loading;

/** Requested once per page load, and again after an error. */
export function loadSchemas() {
  loading ??= get('/openapi.json').then(
    (document) => /** @type {{ schemas: Record<string, Schema> }} */ (document.components).schemas,
    (error) => {
      loading = undefined;
      throw error;
    },
  );
  return loading;
}

export const useSchemas = () => useAnswer(loadSchemas, []);

/** @param {unknown} x @returns {x is JsonObject} */
export const isObject = (x) => typeof x === 'object' && x !== null && !Array.isArray(x);

/** The member NAME of VALUE, if that is an object. @param {unknown} value @param {string} name */
export const memberIn = (value, name) => (isObject(value) ? value[name] : undefined);

/** The member NAME of VALUE, if it is a text. @param {unknown} value @param {string} name */
export function textAt(value, name) {
  const member = memberIn(value, name);
  return typeof member === 'string' ? member : undefined;
}

/** Whether SCHEMA, or one of its alternatives, has TYPE. @param {Schema} schema @param {string} type @returns {boolean} */
export const accepts = (schema, type) => [schema.type].flat().includes(type) || Boolean(schema.oneOf?.some((s) => accepts(s, type)));

/** @param {Schema} schema */
export const isCredential = (schema) => Boolean(schema['x-secret-only'] || schema.oneOf?.some((s) => s.properties?.secret));

/** The schema of a duration, for a form that is written by hand. @type {Schema} */
export const DURATION = { type: 'string', pattern: '(ms|s|m|h|d)' };

/** The format `duration` of JSON Schema is that of ISO 8601, so only its pattern shows a duration of the API. @param {Schema} schema */
export const isDuration = (schema) => Boolean(schema.pattern?.includes(DURATION.pattern ?? ''));

/** The name of the form that VALUE has. @param {Schema} schema @param {unknown} value */
export const formOf = (schema, value) => Object.keys(schema['x-forms'] ?? {}).find((name) => isObject(value) && name in value);

/** SCHEMA with the members of the form that VALUE has. @param {Schema} schema @param {unknown} value @returns {Schema} */
export function withForm(schema, value) {
  const form = schema['x-forms']?.[formOf(schema, value) ?? ''];
  if (!form) return schema;
  const required = [...(schema.required ?? []), ...(form.required ?? [])];
  return { ...schema, properties: { ...schema.properties, ...form.properties }, required };
}

/** Whether VARIANT has the member; without a variant, all members exist. @param {Schema} member @param {string} [variant] */
export const exists = (member, variant) => !variant || !member['x-only'] || member['x-only'].includes(variant);

/** VALUE without read-only members, and without those that its variant refuses. @template T @param {Schema} schema @param {T} value @param {string} [variant] @returns {T} */
export function writable(schema, value, variant = textAt(value, schema['x-selector'] ?? '')) {
  if (!isObject(value) || !schema.properties) return value;
  return /** @type {T} */ (
    Object.fromEntries(
      Object.entries(value).flatMap(([name, x]) => {
        const member = schema.properties?.[name] ?? {};
        return member.readOnly || !exists(member, variant) ? [] : [[name, writable(member, x, variant)]];
      }),
    )
  );
}

/** A copy of OBJECT with VALUE at PATH. undefined removes the member, and objects that it leaves empty. @param {unknown} object @param {string[]} path @param {unknown} value @returns {JsonObject | undefined} */
export function withValue(object, [name, ...rest], value) {
  const inner = rest.length ? withValue(memberIn(object, name), rest, value) : value;
  const copy = { ...(isObject(object) && object), [name]: inner };
  if (inner === undefined) delete copy[name];
  return Object.keys(copy).length ? copy : undefined;
}

/** The text of an input for VALUE. @param {Schema} schema @param {unknown} value @returns {string} */
export function toText(schema, value) {
  if (value === undefined || value === null) return '';
  if (!schema.type && !schema.oneOf) return JSON.stringify(value, null, 2);
  if (Array.isArray(value) && value.every((x) => typeof x !== 'object')) return value.join(schema.type === 'array' ? '\n' : ', ');
  if (typeof value === 'object') return JSON.stringify(value, null, 2);
  if (schema.format !== 'date-time') return String(value);
  const at = new Date(String(value));
  return Number.isNaN(+at) ? '' : new Date(+at - at.getTimezoneOffset() * 60000).toISOString().slice(0, 16);
}

/** The format of a time such as 09:00. That of JSON Schema, `time`, has seconds and a zone. */
export const TIME_OF_DAY = 'time-of-day';
/** The format of a list of hosts. None contains a comma or a space, so these separate them as a new line does. */
export const HOST_LIST = 'host-list';

/** Whether SCHEMA takes any text, which then has to stay as it was typed. @param {Schema} schema @returns {boolean} */
const acceptsAnyText = (schema) =>
  schema.oneOf ? schema.oneOf.some(acceptsAnyText) : accepts(schema, 'string') && !schema.pattern && !schema.enum;

/** TEXT as the API spells numbers and times. A Japanese keyboard types full-width digits. @param {Schema} schema @param {string} text */
function respelled(schema, text) {
  const plain = text.normalize('NFKC').trim();
  if (schema.format === TIME_OF_DAY) return plain.replace(/^\d:\d\d$/, '0$&');
  return (accepts(schema, 'number') || accepts(schema, 'integer')) && !acceptsAnyText(schema) ? plain : text;
}

/** The value that TYPED means. A text that does not fit stays a text, so that the coordinator reports it. @param {Schema} schema @param {string} typed @returns {unknown} */
export function fromText(schema, typed) {
  const text = respelled(schema, typed);
  if (text === '') return undefined;
  if (schema.format === 'date-time') return new Date(text).toISOString();
  if (schema.type === 'string') return text;
  if (schema.format === HOST_LIST) return text.match(/[^\s,;、，]+/g) ?? undefined;
  if (schema.type === 'array' && schema.items?.type === 'string') return text.split('\n').filter((line) => line.trim());
  const list = schema.oneOf?.find((s) => s.type === 'array');
  if (list && text.includes(',')) return text.split(',').flatMap((item) => fromText(schema, item.trim()) ?? []);
  try {
    const value = JSON.parse(text);
    const type = Array.isArray(value) ? 'array' : typeof value;
    if ((!schema.type && !schema.oneOf) || accepts(schema, type) || (type === 'number' && accepts(schema, 'integer'))) return value;
  } catch {
    // It is not JSON, so it is a text.
  }
  return text;
}

/** Whether a form has stored a typed value under this name. Such a secret has one use, and is removed with it. @param {string} [name] */
export const isGeneratedSecret = (name = '') => /\.auto-[0-9a-f]{8}$/.test(name);
