// SPDX-License-Identifier: MIT
// The fields of a form, generated from a schema of openapi.json. Members that are not shown or not edited stay as they are.
import { Fragment } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Problem } from './form.jsx';
import { lang, t } from '../i18n.js';
import { labelOf, lookUp } from '../labels.js';
import { ownOrganization, severalOrganizations, timeZoneOf } from '../organizations.js';
import { PAGER, PUSHOVER } from './channel_types.js';
import { Control, Group, Pairs } from './controls.jsx';
import { describe } from './help.js';
import { NameField } from './name_field.jsx';
import {
  HOST_LIST,
  TIME_OF_DAY,
  exists,
  formOf,
  hasRedacted,
  isCredential,
  isObject,
  memberIn,
  textAt,
  useSchemas,
  withForm,
  withValue,
} from './schemas.js';
import { ALL_ORGANIZATIONS, CRITERION_HELP, Matches, isSelector } from './selector.jsx';
import { zoneToWrite } from './time_zones.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { FormOptions, Refusal, Schema } from './types' */

/**
 * TAKEN: fields that have a place of their own, and are left out of the object that contains them.
 * @typedef {FormOptions & { refusal: Refusal, variant?: string, taken: string[] }} Context
 * An object in the form. NAME is its path without indexes, and PATH the one in errors.
 * @typedef {{ schema: Schema, value: unknown, write: (value: unknown) => void, name: string, path: string }} Node
 */

/** @param {string} a @param {string} b */
const join = (a, b) => (a && b ? `${a}.${b}` : a || b);

/** @param {string} name @param {Schema} schema */
function hintOf(name, schema) {
  const text = lookUp('h_', name) ?? describe(name, schema, lang.value);
  const format =
    schema.format === 'date-time' ? 'form_local_time' : schema.items?.type === 'string' && !schema['x-refers-to'] && 'form_lines';
  return [text, format && t(format)].filter(Boolean).join(' ');
}

/** A folded part, which opens when it contains an error. @param {{ title: string, refusal: Refusal, open?: boolean, children: ComponentChildren }} props */
export function Fold({ title, refusal, open, children }) {
  const details = useRef(/** @type {HTMLDetailsElement | null} */ (null));
  useEffect(() => {
    if (details.current?.querySelector('[aria-invalid=true]')) details.current.open = true;
  }, [refusal.refused]);
  return (
    <details class="fold" ref={details} open={useRef(open).current}>
      <summary>{title}</summary>
      {children}
    </details>
  );
}

/** CHANGED, the new value of NODE, which has a time zone only while it recurs. The browser's is proposed if its organization has none. @param {Node} node @param {unknown} changed @param {string} [organization] */
function withZone({ schema, value }, changed, organization) {
  const hasDays = (/** @type {unknown} */ x) => [memberIn(x, 'every') || []].flat().length > 0,
    recurs = hasDays(changed);
  if (!schema.properties?.zone || recurs === hasDays(value)) return changed;
  return withValue(
    changed,
    ['zone'],
    recurs ? (memberIn(changed, 'zone') ?? zoneToWrite(timeZoneOf(organization ?? ownOrganization.value))) : undefined,
  );
}

/** The format of the member KEY of PARENT, where the schema has none. @param {Schema} parent @param {string} key */
function impliedFormat({ properties = {} }, key) {
  if (key.endsWith('hosts') && properties[key].type === 'array') return HOST_LIST;
  // Schedules of all kinds have a time of day `at` beside their zone.
  return key === 'at' && properties.zone ? TIME_OF_DAY : undefined;
}

/** The member KEY of PARENT; null if the form does not have it. @param {Context} c @param {Node} parent @param {string} key @returns {Node | null} */
function memberOf(c, parent, key) {
  const schema = parent.schema.properties?.[key],
    name = join(parent.name, key);
  if (!schema || schema.readOnly || !exists(schema, c.variant) || c.omit?.includes(name)) return null;
  // The member that names the form stays, because the object would lose its form otherwise.
  const empty = parent.schema['x-forms']?.[key] ? '' : undefined;
  const write = (/** @type {unknown} */ value) =>
    parent.write(withZone(parent, withValue(parent.value, [key], value ?? empty), c.organization));
  const format = impliedFormat(parent.schema, key),
    described = format ? { ...schema, format } : schema;
  return { schema: described, name, write, value: memberIn(parent.value, key), path: join(parent.path, key) };
}

/** @param {Context} c @param {Node} node */
const members = (c, node) =>
  Object.keys(node.schema.properties ?? {})
    .map((key) => !c.taken.includes(join(node.name, key)) && field(c, node, key))
    .filter(Boolean);

/** @param {Context} c @param {Node} node @param {Schema} schema of an item */
function items(c, node, schema) {
  /** @type {unknown[]} */
  const list = Array.isArray(node.value) ? node.value : [];
  // The coordinator restores a redacted value of an item without a name by its position.
  const movable = !list.some((x) => isObject(x) && !x.name && hasRedacted(x));
  const write = (/** @type {unknown[]} */ next) => node.write(next.length ? next : undefined);
  const noun = labelOf(join(c.words ?? '', `${node.name}.item`));
  return (
    <>
      {list.map((value, i) => {
        const title = `${noun} ${i + 1}`,
          name = title.toLowerCase(),
          path = `${node.path}[${i}]`;
        return (
          <Group key={`${i} ${list.length}`} label={title} error={c.refusal.sayOwn(path)}>
            {members(c, { ...node, schema, value, path, write: (x) => write(list.with(i, x ?? {})) })}
            {i > 0 && movable && (
              <button type="button" aria-label={t('move_up', { name })} onClick={() => write(list.toSpliced(i - 1, 2, value, list[i - 1]))}>
                ↑
              </button>
            )}
            <button type="button" onClick={() => write(list.toSpliced(i, 1))}>
              {t('form_remove', { name })}
            </button>
          </Group>
        );
      })}
      <button type="button" onClick={() => write([...list, {}])}>
        {t('form_add_item', { name: noun.toLowerCase() })}
      </button>
    </>
  );
}

/** An object cannot be its own parent or member. */
const NEVER_ITSELF = ['monitor_name', 'member'];

/** Whether NODE asks for an organization although there is nothing to choose. @param {Node} node */
const isOnlyOrganization = ({ schema, value }) =>
  schema['x-refers-to'] === 'organization' &&
  !severalOrganizations.value &&
  String(value ?? ownOrganization.value) === ownOrganization.value;

/** @param {Context} c @param {Node} root @param {import('./name_field.jsx').NameOptions} naming */
const nameField = (c, { schema, value, write, path }, naming) => (
  <NameField
    key="name"
    {...{ naming, value: value ?? {} }}
    untitled={!schema.properties?.title}
    write={({ name, title }) => write(withValue(withValue(value, ['name'], name), ['title'], title))}
    error={c.refusal.say(join(path, 'name')) || c.refusal.say(join(path, 'title'))}
  />
);

/** The field KEY of PARENT. BARE: without a frame of its own. @param {Context} c @param {Node} parent @param {string} key @param {boolean} [bare] @returns {ComponentChildren} */
function field(c, parent, key, bare) {
  if (c.naming && !parent.name && (key === 'name' || key === 'title')) return key === 'name' && nameField(c, parent, c.naming);
  const node = memberOf(c, parent, key);
  if (!node) return null;
  const { schema, name, path, value, write } = node;
  const full = join(c.words ?? '', name),
    own = c.controls?.[name];
  const props = { schema, value, write, label: labelOf(full), hint: hintOf(full, schema), required: parent.schema.required?.includes(key) };
  if (isSelector(parent.schema) && key in CRITERION_HELP) props.hint = t(CRITERION_HELP[key]);
  const scope = {
    organization: c.organization,
    self: NEVER_ITSELF.includes(schema['x-refers-to'] ?? '') ? (c.self ?? textAt(parent.value, 'name')) : undefined,
  };
  if (isOnlyOrganization(node)) return null;
  if (own) return <Fragment key={name}>{own({ ...props, ...scope, error: c.refusal.say(path), refusal: c.refusal })}</Fragment>;
  if (key === 'match' && isSelector(parent.schema))
    return (
      <Matches
        key={name}
        fixed={c.omit?.includes('organization')}
        {...props}
        {...scope}
        selector={/** @type {Node & { value?: import('./selector.jsx').Selector }} */ (parent)}
        error={c.refusal.say(path)}
      />
    );
  if (schema['x-refers-to']) return <Control key={name} {...props} {...scope} error={c.refusal.say(path)} />;
  if (schema.items?.properties && !isCredential(schema))
    return (
      <Group key={name} {...props} error={c.refusal.sayOwn(path)}>
        {items(c, node, schema.items)}
      </Group>
    );
  if (!schema.properties || isCredential(schema)) {
    const Kind = isObject(schema.additionalProperties) && !isCredential(schema) ? Pairs : Control;
    return <Kind key={name} {...props} {...scope} error={c.refusal.say(path)} />;
  }
  const fields = members(c, node);
  if (fields.length === 0) return null;
  if (bare) return <Fragment key={name}>{fields}</Fragment>;
  return (
    <Fold key={name} title={props.label} refusal={c.refusal} open={Boolean(value) || props.required}>
      <Group {...props} error={c.refusal.sayOwn(path)}>
        {fields}
      </Group>
    </Fold>
  );
}

/** The field at a path such as expect.status. @param {Context} c @param {Node} root @param {string} name @param {boolean} [bare] */
function fieldAt(c, root, name, bare) {
  const keys = name.split('.'),
    last = keys.pop() ?? '';
  const parent = keys.reduce((/** @type {Node | null} */ node, key) => node && memberOf(c, node, key), root);
  return parent && field(c, parent, last, bare);
}

/** The webhooks that are offered like types, each after a related type. @type {Record<string, { format: string }>} */
const WEBHOOK_AFTER = { gotify: PUSHOVER, pagerduty: PAGER };
/** @param {unknown} format */
const webhookWith = (format) => Object.values(WEBHOOK_AFTER).find((webhook) => webhook.format === format);

/** Chooses the form of an object, and removes the members of the previous one. @param {{ node: Node }} props */
function FormChoice({ node: { schema, value, write } }) {
  const forms = schema['x-forms'] ?? {},
    form = formOf(schema, value);
  const rest = Object.entries(value ?? {}).filter(([key]) => !forms[form ?? '']?.properties?.[key]);
  return (
    <Control
      label={t('l_type')}
      required
      schema={{ enum: Object.keys(forms).flatMap((name) => [name, WEBHOOK_AFTER[name]?.format ?? []].flat()) }}
      value={webhookWith(textAt(value, 'format'))?.format ?? form}
      write={(name) => write({ ...Object.fromEntries(rest), ...(webhookWith(name) ?? { [name]: '' }) })}
    />
  );
}

/**
 * Goes into a <Form> that has the same REFUSAL. SCHEMA is a schema, or its name in openapi.json.
 * @template T
 * @param {FormOptions & { schema: string | Schema, value: T, write: (value: T) => void, refusal: Refusal }} props
 */
export function SchemaForm({ schema: wanted, value, write, first, parts = {}, ...options }) {
  const { value: schemas, error } = useSchemas();
  const plain = typeof wanted === 'string' ? schemas?.[wanted] : wanted;
  if (!plain) return <Problem error={error} />;
  const schema = withForm(plain, value);
  const front = [...new Set([...(first ?? Object.keys(schema.properties ?? {})), ...(schema.required ?? [])])];
  const named = textAt(value, 'organization');
  /** @type {Context} */
  const c = {
    ...options,
    words: join(formOf(plain, value) ?? '', options.words ?? (typeof wanted === 'string' ? wanted : '')), // such as telegram.channels
    organization:
      (named === ALL_ORGANIZATIONS ? undefined : named) ??
      options.organization ??
      (schema.properties?.organization?.default ? ownOrganization.value : undefined),
    variant: textAt(value, schema['x-selector'] ?? ''),
    taken: [...front, ...Object.values(parts).flat()],
  };
  const root = { schema, value, write: (/** @type {unknown} */ x) => write(/** @type {T} */ (x ?? {})), name: '', path: options.at ?? '' };
  /** @param {string} name */
  const isFilled = (name) => [memberIn(value, name) ?? []].flat().some((x) => x && x !== schema.properties?.[name]?.default);
  /** @param {string} title @param {ComponentChildren[]} fields @param {boolean} [open] */
  const fold = (title, fields, open) =>
    fields.some(Boolean) && (
      <Fold key={title} title={t(title)} refusal={c.refusal} open={open}>
        {fields}
      </Fold>
    );
  return (
    <div class="generated">
      {schema['x-forms'] && <FormChoice node={root} />}
      {front.map((name) => fieldAt(c, root, name))}
      {Object.entries(parts).map(([title, names]) =>
        fold(
          title,
          names.map((name) => !front.includes(name) && fieldAt(c, root, name, true)),
          names.some((name) => !front.includes(name) && isFilled(name)),
        ),
      )}
      {fold('form_more', members(c, root))}
    </div>
  );
}
