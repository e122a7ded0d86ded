// SPDX-License-Identifier: MIT
// The inputs of generated forms. A value changes only when its input is edited.
import { createContext } from 'preact';
import { useContext, useRef, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { unitsOf } from '../history.js';
import { has, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { maySetSecrets } from '../pages.js';
import { DurationInput } from '../ui/duration_input.jsx';
import { Field, FieldError } from '../ui/field.jsx';
import { Switch } from '../ui/switch.jsx';
import { Picker } from './picker.jsx';
import { Reference } from './reference.jsx';
import { findChoices } from './references.js';
import { REDACTED, accepts, fromText, isCredential, isDuration, isGeneratedSecret, textAt, toText } from './schemas.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { ControlProps, Option, Schema } from './types' */

/** Texts that may be longer than this get several lines. */
const LINE_MAX_BYTES = 2048;

/**
 * What is typed for VALUE. It is kept while it still means VALUE, so that an incomplete entry such as "1." or an empty row survives.
 * @template T
 * @param {unknown} value @param {() => T} show @param {(draft: T) => unknown} read @param {(value: unknown) => void} write
 * @returns {[T, (draft: T) => void]}
 */
function useTyped(value, show, read, write) {
  const [typed, setTyped] = useState(/** @type {{ draft: T, means?: string } | null} */ (null));
  return [
    typed && typed.means === JSON.stringify(value) ? typed.draft : show(),
    (draft) => {
      const meant = read(draft);
      setTyped({ draft, means: JSON.stringify(meant) });
      write(meant);
    },
  ];
}

/** The form is that of a copy, which lacks the hidden values of its original. */
export const IsCopy = createContext(false);

/** @param {ControlProps & { attributes: object }} props */
function TextInput({ schema, value, write, attributes }) {
  // An input that is emptied again returns to the stored value.
  const hidden = useRef(false),
    isCopy = useContext(IsCopy);
  if (value === REDACTED || value === undefined) hidden.current = value === REDACTED;
  const [text, type] = useTyped(
    value,
    () => (value === REDACTED ? '' : toText(schema, value)),
    (draft) => fromText(schema, draft) ?? (hidden.current ? REDACTED : undefined),
    write,
  );
  const common = {
    ...attributes,
    value: text,
    placeholder: hidden.current && !isCopy ? t('form_stored') : toText(schema, schema.default),
    autocomplete: 'off',
    spellcheck: false,
    onInput: (/** @type {{ currentTarget: { value: string } }} */ event) => type(event.currentTarget.value),
  };
  const isLong = ['array', 'object'].includes(String(schema.type)) || (schema.maxLength ?? 0) > LINE_MAX_BYTES;
  if (isLong || (!schema.type && !schema.oneOf) || text.includes('\n'))
    return <textarea {...common} rows={Math.min(12, text.split('\n').length)} />;
  if (schema.format === 'date-time') return <input {...common} type="datetime-local" />;
  return <input {...common} type="text" />;
}

/** @param {unknown} value */
export const valueWords = (value) => (has(`o_${value}`) ? t(`o_${value}`) : String(value));

/** A value that was left out is left out again when it is switched back, so that it goes on following its default. @param {ControlProps & { attributes: object }} props */
function Toggle({ schema, value, write, attributes }) {
  const wasOmitted = useRef(false);
  if (value === undefined) wasOmitted.current = true;
  return (
    <Switch
      attributes={attributes}
      checked={Boolean(value ?? schema.default)}
      onChange={(checked) => write(wasOmitted.current && checked === schema.default ? undefined : checked)}
    />
  );
}

/** @param {ControlProps & { attributes: object }} props */
const Duration = ({ schema, value, write, label, attributes }) => (
  <DurationInput
    {...{ label, attributes }}
    value={toText(schema, value)}
    placeholder={toText(schema, schema.default)}
    units={unitsOf(schema.description)}
    onChange={(duration) => write(duration || undefined)}
  />
);

/** An enumeration, or a boolean without a default, for which to be left out is a third choice. @param {ControlProps & { attributes: object }} props */
function Select({ schema, value, write, required, attributes }) {
  /** @type {unknown[]} */
  const values = schema.enum ?? [true, false];
  return (
    <select
      {...attributes}
      value={String(value ?? '')}
      onChange={(event) => write(values.find((x) => String(x) === event.currentTarget.value))}
    >
      {!(required && value) && (
        <option value="">{schema.default === undefined ? '–' : t('form_default', { value: valueWords(schema.default) })}</option>
      )}
      {values.map((x) => (
        <option key={String(x)} value={String(x)}>
          {valueWords(x)}
        </option>
      ))}
    </select>
  );
}

/** A value, or one of the stored secrets. @param {ControlProps & { attributes: object }} props */
function Credential(props) {
  const { schema, value, write, label, attributes } = props;
  const { organization } = props;
  const secrets = useAnswer(() => findChoices('secret', { organization, limit: 500 }), [organization]).value?.items ?? [];
  const chosen = textAt(value, 'secret') ?? '';
  const names = [...new Set([chosen, ...secrets.map((secret) => secret.value)])].filter(Boolean);
  const mayType = !schema['x-secret-only'] || maySetSecrets();
  return (
    <span class="pair">
      {!chosen && mayType && <TextInput {...props} schema={schema.oneOf?.[0] ?? schema} />}
      {!chosen && !mayType && <input {...attributes} type="text" disabled placeholder={t('form_admin_only')} />}
      {(names.length > 0 || value === REDACTED) && (
        <select
          {...(chosen ? attributes : { 'aria-label': t('form_source', { name: label }) })}
          value={chosen}
          onChange={({ currentTarget: { value: secret } }) => write(secret && secret !== '-' ? { secret } : undefined)}
        >
          <option value="">{t(mayType ? 'form_typed' : 'form_none')}</option>
          {value === REDACTED && <option value="-">{t('form_none')}</option>}
          {names.map((name) => (
            <option key={name} value={name}>
              {isGeneratedSecret(name) ? t('form_generated') : t('form_secret', { name: shortName(name) })}
            </option>
          ))}
        </select>
      )}
    </span>
  );
}

/** @param {ControlProps & { attributes: object }} props */
function Input(props) {
  if (isCredential(props.schema)) return <Credential {...props} />;
  if (props.schema['x-refers-to']) return <Reference {...props} />;
  if (props.schema.type === 'boolean' && props.schema.default !== undefined) return <Toggle {...props} />;
  if (isDuration(props.schema)) return <Duration {...props} />;
  if (props.schema.enum || props.schema.type === 'boolean') return <Select {...props} />;
  return <TextInput {...props} />;
}

/** A switch whose value may also be a number, which limits what it turns on. @param {ControlProps} props */
function LimitedSwitch(props) {
  const { schema, value, write, label, error } = props,
    isOn = Boolean(value ?? schema.default);
  return (
    <>
      <Field {...props} error={isOn ? undefined : error}>
        {(attributes) => <Toggle {...props} schema={{ default: Boolean(schema.default) }} attributes={attributes} />}
      </Field>
      {isOn && (
        <Control
          schema={{ type: 'integer', default: value === undefined && schema.default !== true ? schema.default : undefined }}
          label={t('form_limit', { name: label })}
          hint={t('form_limit_hint')}
          value={typeof value === 'boolean' ? undefined : value}
          write={(limit) => write(limit ?? true)}
          error={error}
        />
      )}
    </>
  );
}

/**
 * Any value that is not an object or a list of objects. A hand-written form gets a picker with a schema such as
 * { type: 'array', 'x-refers-to': 'monitor' }.
 * @param {ControlProps} props
 */
export function Control(props) {
  if (props.schema.oneOf && accepts(props.schema, 'boolean') && accepts(props.schema, 'integer')) return <LimitedSwitch {...props} />;
  return <Field {...props}>{(attributes) => <Input {...props} attributes={attributes} />}</Field>;
}

/** A picker for OPTIONS that the caller has. @param {Omit<ControlProps, 'schema'> & { options: Option[], multiple?: boolean, placeholder?: string }} props */
export const Choice = (props) => <Field {...props}>{(attributes) => <Picker {...props} attributes={attributes} />}</Field>;

/** @param {{ label: string, hint?: string, error?: string, children: ComponentChildren }} props */
export const Group = ({ label, hint, error, children }) => (
  <fieldset class="nested" aria-invalid={Boolean(error)}>
    <legend>{label}</legend>
    {hint && <small>{hint}</small>}
    <FieldError text={error} />
    {children}
  </fieldset>
);

/** Names with values, such as labels or headers. @param {ControlProps} props */
export function Pairs({ schema, label, hint, value, write, error, organization }) {
  const [rows, change] = useTyped(
    value,
    () => /** @type {[string, unknown][]} */ (Object.entries(value ?? {})),
    (draft) => {
      const filled = draft.filter(([name, x]) => name || x);
      return filled.length ? Object.fromEntries(filled.map(([name, x]) => [name, x === undefined ? '' : x])) : undefined;
    },
    write,
  );
  const twice = rows.find(([name], i) => name && rows.findIndex(([other]) => other === name) < i)?.[0];
  const duplicate = twice ? t('form_twice', { name: twice }) : '';
  return (
    <Group label={label} hint={hint} error={duplicate || error}>
      {rows.map(([name, x], i) => (
        <div class="pair" key={`${i} ${rows.length}`}>
          <input
            ref={(input) => input?.setCustomValidity(duplicate)}
            aria-label={`${label} ${i + 1}: ${t('l_name')}`}
            placeholder={t('l_name')}
            value={name}
            onInput={(event) => change(rows.with(i, [event.currentTarget.value, x]))}
          />
          <Input
            schema={/** @type {Schema} */ (schema.additionalProperties)}
            organization={organization}
            label={`${label} ${i + 1}`}
            attributes={{ 'aria-label': `${label} ${i + 1}: ${t('l_value')}` }}
            value={x === '' ? undefined : x}
            write={(next) => change(rows.with(i, [name, next]))}
          />
          <button
            type="button"
            aria-label={t('form_remove', { name: name || t('form_row', { n: i + 1 }) })}
            onClick={() => change(rows.toSpliced(i, 1))}
          >
            ×
          </button>
        </div>
      ))}
      <button type="button" aria-label={t('form_add_to', { name: label })} onClick={() => change([...rows, ['', undefined]])}>
        {t('form_add')}
      </button>
    </Group>
  );
}
