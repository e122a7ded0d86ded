// SPDX-License-Identifier: MIT
// The input for a value that refers to something. Forms get it through <Control>, with a schema that has "x-refers-to".
import { useCallback, useEffect, useMemo, useState } from 'preact/hooks';
import { lang, t } from '../i18n.js';
import { Picker } from './picker.jsx';
import { REFERENCES, findChoices } from './references.js';
/** @import { ControlProps } from './types' */

/** @param {ControlProps & { attributes: object }} props */
function Color({ label, value, write, attributes }) {
  return (
    <span class="color">
      <input {...attributes} type="color" value={value ?? '#ffffff'} onInput={(event) => write(event.currentTarget.value)} />
      <span class={value ? 'mono' : 'quiet'}>{value ?? t('form_none')}</span>
      {value && (
        <button type="button" aria-label={t('form_remove', { name: label })} onClick={() => write(undefined)}>
          ×
        </button>
      )}
    </span>
  );
}

/** Labels are an object, and are picked as NAME=VALUE. @param {Pick<ControlProps, 'value' | 'write'>} props */
function asList({ value, write }) {
  const stored = new Map(Object.entries(value ?? {}).map((pair) => [pair.join('='), pair]));
  const split = (/** @type {string} */ text) => stored.get(text) ?? text.split(/\s*=\s*(.*)/s, 2);
  return {
    value: [...stored.keys()],
    write: (/** @type {string | string[] | undefined} */ list) => write(list && Object.fromEntries([list].flat().map(split))),
  };
}

const LOOK_UPS_MAX = 20;

/**
 * The search of a field, and the display names of its VALUES. A value whose name cannot be read is shown as it is.
 * @param {string} kind @param {string[]} values @param {string} [organization] @param {string} [self]
 */
function useChoices(kind, values, organization, self) {
  const names = useMemo(() => /** @type {Map<string, string>} */ (new Map()), [kind, organization, lang.value]),
    [, setCount] = useState(0);
  const search = useCallback(
    async (/** @type {string} */ text, /** @type {number | undefined} */ limit = undefined) => {
      const found = await findChoices(kind, { organization, self, search: text, limit });
      for (const o of found.items) names.set(o.value, o.text);
      return found;
    },
    [names, self],
  );
  const unnamed = () => values.filter((x) => !names.has(x));
  useEffect(() => {
    if (unnamed().length === 0) return;
    const lookUp = async () => {
      if (unnamed().length > 1) await search('', 500);
      await Promise.all(unnamed().flatMap((x, i) => (i < LOOK_UPS_MAX ? search(x, 1) : [])));
      setCount((n) => n + 1);
    };
    lookUp().catch(() => {});
  }, [names, String(values)]);
  return { search, names };
}

/** @param {ControlProps & { attributes: object }} props */
function Listed({ schema, organization, self, actions, label, attributes, ...bound }) {
  const name = schema['x-refers-to'] ?? '',
    kind = REFERENCES[name] ?? {};
  const { value, write } = schema.type === 'object' ? asList(bound) : bound;
  const defaults = [schema.default ?? []].flat().map(String);
  const { search, names } = useChoices(name, kind.nameOf ? [] : [value || defaults].flat().map(String), organization, self);
  const nameOf = (/** @type {string} */ x) => names.get(x) ?? kind.nameOf?.(x) ?? x;
  return (
    <Picker
      {...{ label, attributes, search, actions, nameOf, value, write }}
      multiple={schema.type === 'array' || schema.type === 'object'}
      acceptsText={kind.acceptsText}
      creates={kind.creates}
      explain={kind.explain}
      placeholder={
        defaults.length ? t('form_default', { value: defaults.map(nameOf).join(', ') }) : kind.placeholder && t(kind.placeholder)
      }
      none={kind.none && t(kind.none)}
    />
  );
}

/** @param {ControlProps & { attributes: object }} props */
export const Reference = (props) => (props.schema['x-refers-to'] === 'color' ? <Color {...props} /> : <Listed {...props} />);
