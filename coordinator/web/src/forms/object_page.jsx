// SPDX-License-Identifier: MIT
// The list of a kind of object, and the form that creates, changes or removes one. ?edit=ID and ?new=1 in the address select the form.
import { FileText, Plus } from 'lucide';
import { useState } from 'preact/hooks';
import { useAnswer, useLive } from '../answer.js';
import { get, getAll, isProvider, may, send, unlessChanged } from '../api.js';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { showWarnings } from '../draft/warnings.js';
import { Problem } from './form.jsx';
import { t } from '../i18n.js';
import { ask } from '../notifications/consequences.jsx';
import { Do, Table } from '../ui/parts.jsx';
import { go, place, where } from '../place.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { SchemaForm } from './schema_form.jsx';
import { textAt, useSchemas, writable } from './schemas.js';
import { selectorsIn, unmatched, widened } from './selector.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { ItemOf } from '../operations' */
/** @import { Role } from '../types' */
/** @import { FormOptions, Schema } from './types' */

/**
 * TITLE, CREATE, NONE and HEADS are keys of the catalogue. An empty list shows ICON and NONE.
 * LIST and ONE are paths of the API; ONE gets an id that is encoded already.
 * ROLE may change objects. FRESH is a new object. BESIDE is shown next to the form, BELOW after its fields, and ACTIONS in each row.
 * @template T an item of the list
 * @typedef {FormOptions & { title: string, create: string, none?: string, icon?: import('../ui/icon.jsx').IconNode,
 *   schema: string, heading?: (id: string) => string, list: string, one: (id: string) => string,
 *   heads: string[], row: (item: T) => ComponentChildren[], id?: (item: T) => string, role?: Role, fresh?: object, fixed?: boolean,
 *   named?: import('./identifier.js').Naming, createByPut?: boolean, actions?: (item: T, reload: () => void) => ComponentChildren,
 *   edited?: (item: T) => T, created?: (response: T) => void, beside?: (value: T, stored: T | null) => ComponentChildren,
 *   below?: (value: T, stored: T | null) => ComponentChildren, adjust?: (next: T, previous: T) => T, fallback?: (value: T) => string,
 *   confirm?: (value: T, stored: T) => Promise<unknown>, loss?: string }} KindOf
 *   LOSS: the key of a text about what a removal deletes too. The request then confirms that.
 *   HEADING: that of the form for a stored object.
 *   CONFIRM: runs before a stored object is changed, and rejects to prevent that.
 *   ADJUST: makes the other fields fit an edit.
 *   FALLBACK: replaces that of NAMED, if it depends on other fields.
 *   EDITED: the same object, in the terms of its form.
 *   NAMED: any name is accepted (name_field.jsx).
 *   FIXED: objects cannot be changed, only created and removed. CREATE_BY_PUT: a new object is sent to ONE of its id.
 */

/** @typedef {{ id?: string, source?: string, by_provider?: boolean }} Listed */
/** The type of the items follows from the path of the list. @template {string} Path @typedef {KindOf<ItemOf<Path> & Listed> & { list: Path }} Kind */

/** @param {{ source?: string }} props */
export const SourceNotice = ({ source }) =>
  source ? (
    <Callout tone="degraded">
      <bdi>{t('form_from_file', { source })}</bdi>
    </Callout>
  ) : null;

/** @template {Listed} T @param {KindOf<T>} kind @param {T} item @returns {string} */
const idOf = (kind, item) => (kind.id ? kind.id(item) : (item.id ?? ''));
const listAddress = () => where({ edit: '', new: '' });

/** STORED: null for a new object. @template {Listed} T @param {{ kind: KindOf<T>, schema: Schema, stored: T | null }} props */
function Editor({ kind, schema, stored }) {
  const { first, parts, controls, words = kind.schema } = kind,
    omit = stored ? [...(kind.omit ?? []), 'organization'] : kind.omit; // no object can move to another one
  /** @param {T} item */
  const pathOf = (item) => kind.one(encodeURIComponent(idOf(kind, item)));
  /** @param {T} item */
  const editable = (item) => writable(schema, kind.edited?.(item) ?? item);
  const draft = useDraft({
    key: stored ? pathOf(stored) : kind.list,
    first: stored ? editable(stored) : /** @type {T} */ (kind.fresh ?? {}),
    schema,
    words,
    read: stored ? () => /** @type {Promise<T>} */ (get(pathOf(stored))) : undefined,
    editable,
    async store(value, latest) {
      const organization = textAt(stored ?? value, 'organization');
      const now = selectorsIn(schema, editable(value)),
        before = selectorsIn(schema, stored && editable(latest ?? stored)),
        others = widened(now, before, organization);
      const known = [...(await ask(unmatched(now, before, organization), { others })), ...(others.length ? ['match'] : [])];
      if (stored) await kind.confirm?.(value, latest ?? stored);
      const warn = (/** @type {unknown} */ response) => {
        const item = /** @type {T} */ (response);
        return showWarnings(item, { key: pathOf(item), subject: textAt(item, 'title') || textAt(item, 'name'), known });
      };
      // An organization that is known from its monitors only has neither an id nor an entity tag.
      if (stored && latest)
        return send('PUT', pathOf(stored), editable(value), undefined, latest.id ? unlessChanged(latest) : {}).then(warn);
      return (kind.createByPut ? send('PUT', pathOf(value), editable(value)) : send('POST', kind.list, editable(value)))
        .then(warn)
        .then((made) => kind.created?.(made));
    },
    saved: () => go(listAddress()),
  });
  const { value, refusal } = draft;
  const write = (/** @type {T} */ next) => draft.write(kind.adjust?.(next, value) ?? next);
  const others = useAnswer(async () => (kind.named && !stored ? getAll(kind.list) : null), []).value;
  const taken = /** @type {{ name: string }[]} */ (others ?? []).map((x) => x.name);
  const naming = kind.named && { ...kind.named, ...(kind.fallback && { fallback: kind.fallback(value) }), taken, isNew: !stored };
  return (
    <div class={kind.beside ? 'object-form split' : 'object-form'}>
      <EditorFrame draft={draft} button={t(stored ? 'save' : 'make')} back={listAddress()}>
        <SourceNotice source={stored?.source} />
        <SchemaForm {...{ first, parts, omit, controls, naming, words, value, write, refusal }} schema={kind.schema} />
        {kind.below?.(value, stored)}
      </EditorFrame>
      {kind.beside && <div class="beside">{kind.beside(value, stored)}</div>}
    </div>
  );
}

/** ID is empty for a new object. @template {Listed} T @param {{ kind: KindOf<T>, id: string }} props */
function Loaded({ kind, id }) {
  const { value: stored, error } = useAnswer(
    async () => (id ? /** @type {T} */ (await get(kind.one(encodeURIComponent(id)))) : null),
    [id],
  );
  const schemas = useSchemas();
  if (!schemas.value || (id && !stored)) return error || schemas.error ? <Problem error={error || schemas.error} /> : <Loading />;
  return <Editor kind={kind} schema={schemas.value[kind.schema]} stored={stored} />;
}

/** @template {Listed} T @param {{ kind: KindOf<T>, editable: boolean }} props */
function List({ kind, editable }) {
  const [version, setVersion] = useState(0);
  const reload = () => setVersion((n) => n + 1);
  const { value: items, error } = useLive(() => /** @type {Promise<T[]>} */ (getAll(kind.list)), [kind.list, version]);
  /** @param {T} item */
  const remove = (item) => send('DELETE', kind.one(encodeURIComponent(idOf(kind, item))) + (kind.loss ? '?force=true' : '')).then(reload);
  /** @param {T} item */
  const actions = (item) => (
    <span class="row-actions">
      {item.source && (
        <Badge icon={FileText}>
          <bdi>{t('form_file', { source: item.source })}</bdi>
        </Badge>
      )}
      {kind.actions?.(item, reload)}
      {editable && !kind.fixed && <Button href={where({ edit: idOf(kind, item) })}>{t('edit')}</Button>}
      {item.by_provider && !isProvider() ? (
        <Badge>{t('form_by_provider')}</Badge>
      ) : (
        editable && <Do sure text={t('remove')} consequence={kind.loss && t(kind.loss)} act={() => remove(item)} />
      )}
    </span>
  );
  return (
    <>
      <Problem error={error} />
      {!items && !error && <Loading />}
      {items?.length === 0 && <Empty icon={kind.icon} text={t(kind.none ?? 'none_yet')} />}
      {items && items.length > 0 && (
        <Table items={items} heads={kind.heads} id={(item) => idOf(kind, item)} row={(item) => [...kind.row(item), actions(item)]} />
      )}
    </>
  );
}

/** CHILDREN follow the list. @template {string} Path @param {{ kind: Kind<Path>, children?: ComponentChildren }} props */
export function ObjectPage({ kind, children }) {
  const query = place.value.searchParams,
    editable = may(kind.role ?? 'editor');
  const id = editable && query.get('edit'),
    isNew = editable && query.has('new');
  if (id || isNew)
    return (
      <>
        <PageHeader title={id ? (kind.heading?.(id) ?? t('edit')) : t(kind.create)} back={{ href: listAddress(), text: t(kind.title) }} />
        <Loaded key={id} kind={kind} id={id || ''} />
      </>
    );
  return (
    <>
      <PageHeader title={t(kind.title)}>
        {editable && (
          <Button primary icon={Plus} href={where({ new: '1' })}>
            {t(kind.create)}
          </Button>
        )}
      </PageHeader>
      <List kind={kind} editable={editable} />
      {children}
    </>
  );
}
