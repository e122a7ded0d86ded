// SPDX-License-Identifier: MIT
// What the pages about an organization's receivers share.
// In the address, ?org selects the document, ?list one of its lists, and ?edit=NAME an item; without ?edit the item is new.
import { Plus } from 'lucide';
import { useLive } from '../answer.js';
import { Refused, get, may } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { organizationTitle } from '../organizations.js';
import { go, place, where } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Choices, Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';
import { confirmChange, unlessDeclined } from './consequences.jsx';
import { itemWords } from './contacts.js';
import { change, dependentOf, empty, itemsOf, store, without } from './document.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { ControlProps } from '../forms/types' */
/** @import { Save } from './document.js' */
/** @import { List, Receivers } from './types' */

/** @typedef {{ receivers: Receivers, reload: () => Promise<void> }} Props */

/** The documents of all organizations, also of those that have none yet. @returns {Promise<Receivers[]>} */
async function load() {
  const [stored, organizations] = await Promise.all([get('/receivers?sources=true'), get('/organizations')]);
  const all = new Map(stored.items.map((r) => [r.organization, r]));
  for (const { name } of organizations.items) if (!all.has(name)) all.set(name, empty(name));
  return [...all.values()];
}

/** The page for the document that the address selects. @param {{ children: (r: Receivers, reload: () => Promise<void>, all: Receivers[]) => ComponentChildren }} props */
export function WithReceivers({ children }) {
  // A form stays as it was opened, and finds the changes of others when it is saved.
  const { value: all, error, replace } = useLive(load, [], Boolean(editedList()));
  if (!all) return error ? <Problem error={error} /> : <Loading />;
  const wanted = place.value.searchParams.get('org'),
    receivers = wanted ? all.find((r) => r.organization === wanted) : all[0];
  if (!receivers) return <h1>{t('not_found')}</h1>;
  return children(receivers, () => load().then(replace), all);
}

/** Who gets the alerts of RECEIVERS, and who gets none. @param {Receivers} receivers */
export const useStatus = (receivers) => useLive(() => get(`/receivers/${encodeURIComponent(receivers.organization)}/status`), [receivers]);

/** @param {{ receivers: Receivers, all: Receivers[] }} props */
export const OrganizationChoice = ({ receivers, all }) =>
  all.length > 1 ? (
    <Field
      label={t('organization')}
      options={all.map((r) => ({ value: r.organization, text: organizationTitle(r.organization) }))}
      value={receivers.organization}
      write={(org) => go(where({ org }), true)}
    />
  ) : null;

/** The list whose form the address selects. */
export const editedList = () => may('editor') && place.value.searchParams.get('list');

/** @param {{ list: List, text: string, primary?: boolean }} props */
export const Create = ({ list, text, primary }) =>
  may('editor') ? (
    <Button primary={primary} icon={Plus} onClick={() => go(where({ list }))}>
      {text}
    </Button>
  ) : null;

/** @param {Receivers} receivers @param {List} list @param {string} name */
export const editAddress = (receivers, list, name) => where({ org: receivers.organization, list, edit: name });

/** Asks, with the consequences, and removes the item. @param {Props & { list: List, name: string, save?: Save }} item */
export function remove({ receivers, reload, list, name, save = store }) {
  /** @param {Receivers} latest */
  const edit = async (latest) => {
    const changed = without(latest, list, name, receivers.sources),
      removed = itemWords(receivers, list, name),
      dependent = dependentOf(changed, list, name);
    if (dependent) {
      const source = receivers.sources?.[`${dependent.list}/${dependent.name}`],
        item = itemWords(latest, dependent.list, dependent.name),
        key = source ? 'remove_in_file' : dependent.list === 'routes' ? 'remove_only_recipient' : 'remove_only_member';
      throw new Refused({ detail: t(key, { who: removed, item, source: source ?? '' }) });
    }
    await confirmChange(changed, { removed }).catch((/** @type {Refused} */ refused) => {
      const items = itemsOf(changed, refused.mistakes).map((item) => itemWords(changed, item.list, item.name));
      if (items.length === 0) throw refused;
      throw new Refused({ detail: t('remove_in_use', { who: removed, items: items.join(t('route_separator')) }) });
    });
    return changed;
  };
  return change(receivers.organization, edit, save).then(reload, unlessDeclined);
}

/** @param {Props & { list: List, name: string, save?: Save, children?: ComponentChildren }} props */
export function Actions({ children, ...item }) {
  const { receivers, list, name } = item,
    source = receivers.sources?.[`${list}/${name}`];
  return (
    <span class="row-actions">
      {source && <small>{t('form_file', { source })}</small>}
      {children}
      {may('editor') && (
        <>
          <Button href={editAddress(receivers, list, name)}>{t('edit')}</Button>
          <Button onClick={() => remove(item)}>{t('remove')}</Button>
        </>
      )}
    </span>
  );
}

/** A control with a box for each of VALUES. @param {string[]} values @param {(value: string) => string} [words] */
export const boxes =
  (values, words = String) =>
  (/** @type {ControlProps} */ { label, value, write, error }) => (
    <Choices
      {...{ label, error }}
      options={[...new Set([...values, ...(value ?? [])])].map((x) => ({ value: x, text: words(x) }))}
      chosen={value ?? []}
      write={(chosen) => write(chosen.length ? chosen : undefined)}
    />
  );
