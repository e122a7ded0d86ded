// SPDX-License-Identifier: MIT
// The name of an object. Any text is accepted: it becomes the title, and the identifier (`name` in the API) is derived from it and shown.
// <SchemaForm naming={{ taken, isNew }} … /> shows this in the place of the fields `name` and `title`.
import { useState } from 'preact/hooks';
import { t } from '../i18n.js';
import { Control } from './controls.jsx';
import { identifierOf } from './identifier.js';

/** Only a new object gets an identifier; a stored one keeps its own. @typedef {import('./identifier.js').Naming & { isNew: boolean }} NameOptions */
/** @typedef {{ name?: string, title?: string }} Names */

const TEXT = { type: 'string' };

/**
 * UNTITLED: the kind has no title, so that its identifier is all that is stored.
 * @param {{ value: Names, write: (names: Names) => void, naming: NameOptions, untitled?: boolean, label?: string, error?: string }} props
 */
export function NameField({ value: { name, title }, write, naming, untitled, label = t('l_name'), error }) {
  const [typed, setTyped] = useState(/** @type {{ text: string, name?: string, title?: string } | null} */ (null)),
    [isChosen, setCustom] = useState(false);
  // What was typed is shown for as long as the value is the one that it gave.
  const text = typed && typed.name === name && typed.title === title ? typed.text : (title ?? name ?? '');
  const isNeeded = naming.isNew && Boolean(text) && !identifierOf(text, naming),
    isCustom = isChosen || isNeeded;
  /** @param {string} next @param {string | undefined} identifier */
  const change = (next, identifier) => {
    const names = { name: identifier, title: untitled || !next || next === identifier ? undefined : next };
    setTyped({ text: next, ...names });
    write(names);
  };
  const rename = (next = '') => change(next, naming.isNew && !isChosen ? (next && identifierOf(next, naming)) || undefined : name);
  const note = name && name !== text && !isCustom && t(untitled ? 'name_saved_as' : 'name_identifier', { name });
  if (untitled && !naming.isNew) return null;
  return (
    <div class="name-field">
      <Control schema={TEXT} required={naming.isNew} {...{ label, write: rename }} value={text} error={isCustom ? undefined : error} />
      {note && (
        <p>
          <small>{note}</small>{' '}
          {naming.isNew && !untitled && (
            <button type="button" class="ghost compact" onClick={() => setCustom(true)}>
              {t('name_change')}
            </button>
          )}
        </p>
      )}
      {isNeeded && (
        <p role="alert">
          <small>{t('name_needed')}</small>
        </p>
      )}
      {isCustom && (
        <Control
          schema={TEXT}
          required
          label={t('name_custom')}
          hint={t('name_custom_hint')}
          value={name}
          write={(x) => {
            setCustom(true);
            change(text, x);
          }}
          error={error}
        />
      )}
    </div>
  );
}
