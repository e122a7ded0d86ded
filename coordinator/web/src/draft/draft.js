// SPDX-License-Identifier: MIT
// The state of an editor: what was entered and is not saved yet, and the outcome of the last request. An editor looks like this:
//
//   const draft = useDraft({
//     key: `monitors/${id}`, schema: 'monitor', first: editable(stored),
//     read: () => get(path), editable,                                   // both are left out for a new object
//     store: (value, latest) => send('PUT', path, value, undefined, unlessChanged(latest)),
//     saved: (response) => go('/'),
//   });
//   <EditorFrame draft={draft} back="/" tools={<button type="button" onClick={() => draft.run(check)}>…</button>}>
//     <SchemaForm schema="monitor" value={draft.value} write={draft.write} refusal={draft.refusal} />
//   </EditorFrame>
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Refused, againIfChanged } from '../api.js';
import { useRefusal } from '../forms/form.jsx';
import { memberIn, useSchemas } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { asBefore } from '../retries.js';
import { changes, merge, same } from './merge.js';
import { savedAt, savedResult } from './saved.jsx';
import { forget, keep, ownKey, recall } from './storage.js';
/** @import { Json, Schema } from '../forms/types' */
/** @import { Entry } from './storage.js' */

/**
 * T is the edited value, S the stored object, and R the response to a save.
 * @template T, S, R
 * @template {string} Text
 * @typedef {object} Options
 * @property {string} key Names the object among all editors. It is stored, so it must not contain what the user has typed.
 * @property {T} first The value while nothing is entered.
 * @property {string | Schema} [schema] Identifies credentials. Only texts that it describes as something else outlast a reload.
 * @property {string} [words] The prefix of the fields' labels, as in SchemaForm. The default is the name of the schema.
 * @property {() => Promise<S>} [read] Requests the latest version before each save.
 * @property {(latest: S) => T | undefined} [editable] The part of that response which is edited, in the form of FIRST; undefined if it is gone.
 *   Only changes to this part conflict.
 * @property {(value: T, latest: S) => Promise<R>} store
 * @property {(response: R) => unknown} [saved] Leaves the editor, or gives it a new FIRST.
 * @property {<U>(text: Text, use: (value: T) => Promise<U>) => Promise<U>} [parse] Lets the value be a text, such as YAML.
 */

/**
 * THEIRS: what others have changed since the draft was begun.
 * @typedef {{ kind: 'saved' | 'restored' | 'conflict', theirs?: ReturnType<typeof changes>, incomplete?: boolean }} Outcome
 */

/** @template T @template {string} [Text=never] @typedef {Omit<ReturnType<typeof useDraft<T, never, never, Text>>, 'save'> & { save: () => Promise<unknown> }} DraftOf */
/** What does not depend on the type of the value. @typedef {Omit<DraftOf<Json>, 'write'>} Draft */

/**
 * The draft that was left under KEY, on top of FIRST. EXISTS: the object is not a new one.
 * @param {string} key @param {Json} first @param {boolean} exists
 * @returns {{ entry?: Entry, outcome?: Outcome, newer?: { than: Json, value: Json } }}
 */
function restore(key, first, exists) {
  const left = recall(key);
  if (!left) return {};
  const { base, value, incomplete } = left;
  const entry = typeof value === 'string' ? left : { base: first, value: merge(base, value, first), incomplete };
  if (!incomplete && same(entry.value, first)) return {};
  // The tab's storage has empty texts in place of credentials, which are not changes by others.
  const theirs = changes(base, first).filter(({ path }) => !JSON.stringify(path.reduce(memberIn, base))?.includes('""'));
  return { entry, outcome: { kind: 'restored', theirs: exists ? theirs : [], incomplete } };
}

/** @template T @template [S=undefined] @template [R=unknown] @template {string} [Text=never] @param {Options<T, S, R, Text>} options */
export function useDraft({ key: name, first, schema: wanted, words, read, editable, store, saved, parse }) {
  const key = ownKey(name),
    state = useMemo(() => restore(key, first, Boolean(read && editable)), [key]);
  const schemas = useSchemas().value,
    schema = typeof wanted === 'string' ? schemas?.[wanted] : wanted;
  const [, setVersion] = useState(0),
    [busy, setBusy] = useState(false),
    refusal = useRefusal(),
    open = useRef(true);
  useEffect(
    () => () => {
      open.current = false;
    },
    [],
  );
  const unchanged = () => (state.newer && same(state.newer.than, first) ? state.newer.value : first);
  const current = () => state.entry ?? { base: unchanged(), value: unchanged() };

  /** @param {Entry | undefined} entry @param {Outcome} [outcome] */
  function set(entry, outcome) {
    state.entry = entry && !same(entry.base, entry.value) ? entry : undefined;
    state.outcome = outcome;
    if (state.entry) keep(key, state.entry, schema);
    else forget(key);
    setVersion((n) => n + 1);
  }

  /** Calls ACTION with the value. An error goes to its field or to the bar, and the result is undefined then. @template U @param {(value: T) => Promise<U>} action @returns {Promise<U | undefined>} */
  async function run(action) {
    const { value } = current();
    refusal.fail(null);
    setBusy(true);
    try {
      return await (parse && typeof value === 'string' ? parse(/** @type {Text} */ (value), action) : action(/** @type {T} */ (value)));
    } catch (error) {
      refusal.fail(/** @type {Refused} */ (error));
    } finally {
      setBusy(false);
    }
  }

  /** @param {T} value @param {typeof store} send */
  async function attempt(value, send) {
    const { base, value: entered } = current();
    // After a lost response, the newest version may have this very change, and would look like a conflict.
    const latest = await asBefore(`${key} ${JSON.stringify(value)}`, () =>
      read?.().catch((/** @type {Refused} */ refused) => {
        if (!refused.isMissing) throw refused;
      }),
    );
    const theirs = read && editable ? latest && editable(latest) : base;
    if (theirs === undefined) throw new Refused({ detail: t('draft_removed') });
    if (!same(base, theirs)) {
      state.newer = { than: first, value: theirs };
      return set({ base: theirs, value: merge(base, value, theirs) }, { kind: 'conflict', theirs: changes(base, theirs) });
    }
    const response = await send(value, /** @type {S} */ (latest)),
      here = place.value;
    forget(key);
    if (open.current) await saved?.(response);
    if (place.value !== here) savedAt.value = place.value;
    const typedMeanwhile = place.value === here && state.entry?.value !== entered && state.entry,
      now = typedMeanwhile && response && editable?.(/** @type {S} */ (response));
    if (now) set({ base: now, value: merge(entered, typedMeanwhile.value, now) });
    else set(undefined, { kind: 'saved' });
  }

  return {
    value: /** @type {T | Text} */ (current().value),
    /** @param {T | Text} value */
    write: (value) => set({ base: current().base, value }, state.outcome?.kind === 'saved' ? undefined : state.outcome),
    dirty: Boolean(state.entry),
    outcome: state.outcome,
    words: words ?? (typeof wanted === 'string' ? wanted : ''),
    busy,
    refusal,
    run,
    /** @param {typeof store} [send] in place of STORE, for a second button */
    save(send = store) {
      state.outcome = undefined;
      savedResult.value = null;
      return run((value) => againIfChanged(() => attempt(value, send)));
    },
    discard() {
      refusal.fail(null);
      set(undefined);
    },
  };
}
