// SPDX-License-Identifier: MIT
// usage: node fields.mjs <openapi.json    prints each field of a generated form that has no Japanese label or help.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, endsOf } from '../../coordinator/web/src/forms/help.js';
import { filesBelow, readWords } from '../../coordinator/web/words.mjs';

const folder = fileURLToPath(new URL('../../coordinator/web/src', import.meta.url));
const { schemas } = JSON.parse(readFileSync(0, 'utf8')).components;
const words = await readWords(folder, 'ja');
const has = (/** @type {string} */ prefix, /** @type {string} */ name) => endsOf(name).some((end) => prefix + end in words);

/** The defaults have the form of a monitor, and the others have no input. */
const NOT_SHOWN = ['organization.defaults', 'channels.formerly', 'rotas.exceptions', 'status_page.incidents'];

/** A credential is one input, although its schema has properties. @param {any} schema */
const isCredential = (schema) => schema['x-secret-only'] || schema.oneOf?.some((/** @type {any} */ s) => s.properties?.secret);

/** The faults of the fields in SCHEMA, whose name is PARENT. @param {any} schema @param {string} parent @returns {Generator<string>} */
function* faults(schema, parent) {
  for (const [form, more] of Object.entries(schema['x-forms'] ?? {})) {
    if (!(`o_${form}` in words)) yield `${form}: add a row to forms/channel_types.js`;
    yield* faults(more, `${form}.${parent}`);
  }
  for (const [key, field] of Object.entries(/** @type {Record<string, any>} */ (schema.properties ?? {}))) {
    const name = `${parent}.${key}`;
    if (field.readOnly || NOT_SHOWN.includes(name)) continue;
    if (!has('l_', name)) yield `${name}: add l_${name} to words.en.js and words.ja.js`;
    if (!has('h_', name) && field.description && describe(name, field, 'ja') === describe(name, field, 'en'))
      yield `${name}: add to forms/help.ja.js: ${field.description}`;
    if (!isCredential(field)) yield* faults(field.items ?? field, name);
  }
}

const source = filesBelow(folder)
  .filter((file) => file.endsWith('.jsx'))
  .map((file) => readFileSync(file, 'utf8'))
  .join('\n');
const forms = new Map([...source.matchAll(/\bschema(?:: '|=")(\w+)/g)].map(([, name]) => [name, schemas[name]]));
for (const [list, { items, readOnly }] of Object.entries(schemas.receivers.properties))
  if (items?.properties && !readOnly) forms.set(list, list === 'channels' ? schemas.channel_settings : items);
for (const [name, schema] of forms) for (const fault of faults(schema, name)) console.log(fault);
