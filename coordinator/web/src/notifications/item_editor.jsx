// SPDX-License-Identifier: MIT
// Edits one item of an organization's receivers: on a page of its own, or as a new one in a dialog.
import { useRef } from 'preact/hooks';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { Problem } from '../forms/form.jsx';
import { SourceNotice } from '../forms/object_page.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { useSchemas } from '../forms/schemas.js';
import { selectorOfRoute, unmatched } from '../forms/selector.jsx';
import { t } from '../i18n.js';
import { go, place, where } from '../place.js';
import { Dialog } from '../ui/dialog.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { confirmChange } from './consequences.jsx';
import { itemWords } from './contacts.js';
import { read, store, takenNames, warnOf } from './document.js';
/** @import { ComponentChildren } from 'preact' */
/** @import { FormOptions, JsonObject, Schema } from '../forms/types' */
/** @import { Save } from './document.js' */
/** @import { Props } from './receivers.jsx' */
/** @import { List, Receivers } from './types' */

/**
 * The editor is shown in a dialog. FIRST has the names that were typed before it opened, and CREATED gets the identifier of the stored item.
 * @typedef {{ first?: JsonObject, created?: (name: string) => void, close: () => void }} InDialog
 */

/**
 * NAME is null for a new item, and FRESH its first value; with both, the item may not exist yet. EXPAND turns what the form has besides
 * the item into changes of the document. AFTER runs when the document is stored.
 * @typedef {Props & { list: List, name: string | null, fresh?: JsonObject, schema?: Schema, words?: string, save?: Save,
 *   expand?: (latest: Receivers, item: JsonObject) => [Receivers, JsonObject | null], after?: (item: JsonObject) => Promise<unknown> }} ItemOptions
 */

/** The draft of an item. AT precedes the paths of its errors. @param {ItemOptions & { saved?: (name: string) => void, dialog?: InDialog }} options */
export function useItem({ receivers, reload, list, name, fresh, schema: own, words = list, save = store, expand, after, saved, dialog }) {
  const { value: schemas, error } = useSchemas(),
    sent = useRef(receivers); // errors name an item by its position in this version
  const schema = own ?? (list === 'channels' ? schemas?.channel_settings : schemas?.receivers.properties?.[list].items);
  /** @param {Receivers} r */
  const indexIn = (r) => (r[list].some((x) => x.name === name) ? r[list].findIndex((x) => x.name === name) : r[list].length);
  /** @param {Receivers} r @returns {JsonObject | undefined} */
  const itemOf = (r) => r[list][indexIn(r)] ?? (name ? fresh : (fresh ?? {}));
  /** @param {Receivers} latest @param {JsonObject} value @returns {Receivers} */
  const withItem = (latest, value) => {
    const [r, item] = expand?.(latest, value) ?? [latest, value];
    return item ? { ...r, [list]: /** @type {JsonObject[]} */ (r[list]).toSpliced(indexIn(r), 1, item) } : r;
  };
  const draft = useDraft({
    key: `${list}/${receivers.organization}/${name ?? ''}`,
    first: itemOf(receivers) ?? {},
    schema,
    words,
    read: () => read(receivers.organization),
    editable: name ? itemOf : undefined,
    async store(value, latest) {
      const changed = withItem(latest, value);
      sent.current = latest;
      if (changed !== latest) {
        const before = name ? [selectorOfRoute(itemOf(latest) ?? {})] : [];
        await confirmChange(changed, {
          unmatched: list === 'routes' ? unmatched([selectorOfRoute(value)], before, latest.organization) : [],
        });
        const response = await save(changed, latest),
          stored = changed[list][indexIn(latest)]?.name;
        // An unused rota has a notice of its own, and a form that has opened a dialog is about to use the new item.
        warnOf(response, changed, {
          key: `${list}/${latest.organization}/${stored}`,
          subject: stored && itemWords(changed, list, stored),
          known: list === 'rotas' || dialog ? ['name'] : [],
        });
      }
      await after?.(value);
      return changed;
    },
    saved: (changed) => reload().then(() => saved?.(changed[list][indexIn(sent.current)]?.name ?? '')),
  });
  const naming = { fallback: list === 'routes' ? 'route' : undefined, taken: takenNames(receivers, list), isNew: !name };
  return { draft, schema, error, naming, sent: sent.current, exists: Boolean(itemOf(receivers)), at: `${list}[${indexIn(sent.current)}]` };
}

/** @typedef {ReturnType<typeof useItem>} Item */

/**
 * The form of the item that the address selects, or of a new one in a DIALOG. TITLE names the list, and CREATE is the heading for a new item.
 * CHILDREN precede the fields, MORE follows them, and TOOLS are further buttons.
 * @param {Omit<ItemOptions, 'name'> & { name?: string, title: string, create: string, dialog?: InDialog, options: (item: Item) => FormOptions,
 *   beside?: (value: JsonObject) => ComponentChildren, tools?: (item: Item) => ComponentChildren, more?: (item: Item) => ComponentChildren,
 *   children?: ComponentChildren }} props
 */
export function ItemEditor({ title, create, dialog, options, beside, tools, more, children, ...props }) {
  const { receivers, list, words = list } = props,
    name = props.name ?? (dialog ? null : place.value.searchParams.get('edit')),
    back = where({ list: '', edit: '', title: '' });
  /** @param {string} stored */
  const saved = (stored) => {
    if (!dialog) return go(back);
    if (stored) dialog.created?.(stored);
    dialog.close();
  };
  const mayBeCustomer = receivers.organization !== 'default' && (list === 'people' || list === 'channels');
  const fresh = name ? props.fresh : { ...props.fresh, ...(mayBeCustomer && { customer: true }), ...dialog?.first };
  const item = useItem({ ...props, name, saved, fresh, dialog });
  if (!item.exists) return <h1>{t('not_found')}</h1>;
  const { draft, schema, naming, at } = item,
    { value, write, refusal } = draft;
  const own = options(item),
    fields =
      mayBeCustomer || value.customer
        ? { ...own, first: [...(own.first ?? []), 'customer'] }
        : { ...own, omit: [...(own.omit ?? []), 'customer'] };
  const heading = name ? itemWords(receivers, list, name) : create;
  const form = (
    <EditorFrame draft={draft} back={dialog?.close ?? back} tools={tools?.(item)}>
      <Problem error={item.error} />
      <SourceNotice source={receivers.sources?.[`${list}/${name}`]} />
      {children}
      {schema && <SchemaForm organization={receivers.organization} {...{ naming, ...fields, schema, value, write, refusal, at, words }} />}
      {more?.(item)}
    </EditorFrame>
  );
  if (dialog)
    return (
      <Dialog wide title={heading} onClose={dialog.close}>
        {form}
      </Dialog>
    );
  return (
    <>
      <PageHeader title={<bdi>{heading}</bdi>} back={{ href: back, text: title }} />
      <div class="object-form split">
        {form}
        {beside?.(value)}
      </div>
    </>
  );
}
