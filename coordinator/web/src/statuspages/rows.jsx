// SPDX-License-Identifier: MIT
// The lists of a status page's editor, with one row for each item: the components and the links of the footer.
import { ArrowDown, ArrowUp, ChevronDown, Plus, Trash2 } from 'lucide';
import { useCallback, useId, useState } from 'preact/hooks';
import { Group } from '../forms/controls.jsx';
import { Picker } from '../forms/picker.jsx';
import { findChoices } from '../forms/references.js';
import { SchemaForm } from '../forms/schema_form.jsx';
import { Matched, matching, selectorWords } from '../forms/selector.jsx';
import { t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Field, FieldError } from '../ui/field.jsx';
import { Icon } from '../ui/icon.jsx';
import { Menu } from '../ui/menu.jsx';
import { Switch } from '../ui/switch.jsx';
/** @import { ControlProps, Refusal } from '../forms/types' */
/** @typedef {ControlProps & { refusal: Refusal }} ListProps */
/** @typedef {Partial<NonNullable<import('../types').Api<'status_page'>['components']>[number]>} Component */
/** @typedef {Partial<NonNullable<import('../types').Api<'status_page'>['links']>[number]>} Link */

const CRITERIA = ['monitors', 'services', 'labels', 'match'];

/** ITEM with another member KEY, or without it if VALUE is empty. @template {object} T @param {T} item @param {keyof T} key @param {string | boolean} value */
function withMember(item, key, value) {
  const { [key]: _, ...rest } = item;
  return /** @type {T} */ (value ? { ...item, [key]: value } : rest);
}

/** @template T @param {{ list: T[], i: number, name: string, write: (list: T[] | undefined) => void }} props */
const RowMenu = ({ list, i, name, write }) => (
  <Menu
    ghost
    label={t('sp_row_actions', { name })}
    items={[
      i > 0 && { text: t('sp_move_up'), icon: ArrowUp, onSelect: () => write(list.toSpliced(i - 1, 2, list[i], list[i - 1])) },
      i + 1 < list.length && {
        text: t('sp_move_down'),
        icon: ArrowDown,
        onSelect: () => write(list.toSpliced(i, 2, list[i + 1], list[i])),
      },
      '-',
      { text: t('remove'), icon: Trash2, danger: true, onSelect: () => write(list.length > 1 ? list.toSpliced(i, 1) : undefined) },
    ]}
  />
);

/** Makes a component of a service or a monitor, under its name. @param {{ organization?: string, add: (component: Component) => void }} props */
function AddComponent({ organization, add }) {
  const search = useCallback(
    async (/** @type {string} */ text) => {
      const kinds = /** @type {const} */ (['service', 'monitor']);
      const found = await Promise.all(kinds.map((kind) => findChoices(kind, { organization, search: text })));
      const items = kinds.flatMap((kind, i) =>
        found[i].items.map((o) => ({
          text: o.text,
          note: t(kind === 'service' ? 'sp_a_service' : 'sp_a_monitor'),
          value: JSON.stringify({ name: o.text, [`${kind}s`]: [o.value] }),
        })),
      );
      return { items, more: found.some((x) => x.more) };
    },
    [organization],
  );
  return (
    <Field label={t('sp_add')} value="">
      {(attributes) => (
        <Picker
          {...{ attributes, search }}
          label={t('sp_add')}
          value={undefined}
          write={(chosen) => chosen && add(JSON.parse(String(chosen)))}
        />
      )}
    </Field>
  );
}

/** @param {ListProps} props */
export function Components({ schema, label, hint, value, write, refusal, organization }) {
  const list = /** @type {Component[]} */ (value ?? []),
    id = useId(),
    [expanded, setExpanded] = useState(-1);
  const groups = [...new Set(list.flatMap((x) => x.group ?? []))];
  const rearrange = (/** @type {Component[] | undefined} */ next) => {
    setExpanded(-1);
    refusal.fail(null); // errors name their row by its position
    write(next);
  };
  /** @param {Component} item @param {number} i */
  const row = (item, i) => {
    const at = `components[${i}]`,
      name = item.name || t('form_row', { n: i + 1 });
    const change = (/** @type {Component} */ next) => write(list.with(i, next));
    const selects = item.monitors || item.services || item.labels;
    const open = expanded === i || CRITERIA.some((key) => refusal.say(`${at}.${key}`));
    return (
      <li key={i}>
        <div class="sp-row sp-component">
          <Field
            label={t('l_status_page.components.name')}
            value={item.name ?? ''}
            write={(x) => change(withMember(item, 'name', x))}
            error={refusal.say(`${at}.name`)}
          />
          <Field
            label={t('l_status_page.components.group')}
            value={item.group ?? ''}
            list={groups.filter((x) => x !== item.group)}
            write={(x) => change(withMember(item, 'group', x))}
            error={refusal.say(`${at}.group`)}
          />
          <div class="field">
            <span class="sp-label">{t('sp_selects')}</span>
            <Button aria-expanded={open} aria-controls={`${id}-${i}`} onClick={() => setExpanded(open ? -1 : i)}>
              <bdi>{selects ? selectorWords(item) : t('sp_choose')}</bdi>
              <Icon of={ChevronDown} size={14} />
            </Button>
          </div>
          <div class="field">
            <span class="sp-label">{t('sp_graph')}</span>
            <span class="sp-switch">
              <Switch
                checked={Boolean(item.show_response_time)}
                onChange={(x) => change(withMember(item, 'show_response_time', x))}
                attributes={{ 'aria-label': t('sp_graph_of', { name }), title: t('h_status_page.components.show_response_time') }}
              />
            </span>
          </div>
          <RowMenu {...{ list, i, name }} write={rearrange} />
        </div>
        <FieldError text={refusal.sayOwn(at)} />
        {selects && !open && matching(item, organization).length === 0 && <Matched selector={item} organization={organization} />}
        <div id={`${id}-${i}`} class="sp-selection" hidden={!open}>
          {open && (
            <SchemaForm
              {...{ at, refusal, organization }}
              schema={{ ...schema.items, required: [] }}
              words="status_page.components"
              omit={['name', 'group', 'show_response_time']}
              value={item}
              write={change}
            />
          )}
        </div>
      </li>
    );
  };
  const addEmpty = () => {
    setExpanded(list.length);
    write([...list, {}]);
  };
  return (
    <Group {...{ label, hint }} error={refusal.sayOwn('components')}>
      {list.length > 0 && <ol class="sp-rows">{list.map(row)}</ol>}
      {list.length < (schema.maxItems ?? Infinity) && (
        <div class="sp-add">
          <AddComponent organization={organization} add={(component) => write([...list, component])} />
          <Button icon={Plus} onClick={addEmpty}>
            {t('sp_add_custom')}
          </Button>
        </div>
      )}
    </Group>
  );
}

/** @param {ListProps} props */
export function Links({ schema, label, hint, value, write, refusal }) {
  const list = /** @type {Link[]} */ (value ?? []);
  const rearrange = (/** @type {Link[] | undefined} */ next) => {
    refusal.fail(null);
    write(next);
  };
  /** @param {number} i @param {'text' | 'url'} key */
  const field = (i, key) => (
    <Field
      label={t(key === 'text' ? 'l_status_page.links.text' : 'l_status_page.links.url')}
      value={list[i][key] ?? ''}
      write={(x) => write(list.with(i, withMember(list[i], key, x)))}
      error={refusal.say(`links[${i}].${key}`)}
    />
  );
  return (
    <Group {...{ label, hint }} error={refusal.sayOwn('links')}>
      {list.length > 0 && (
        <ol class="sp-rows">
          {list.map((link, i) => (
            <li key={i} class="sp-row">
              {field(i, 'text')}
              {field(i, 'url')}
              <RowMenu {...{ list, i }} name={link.text || t('form_row', { n: i + 1 })} write={rearrange} />
            </li>
          ))}
        </ol>
      )}
      {list.length < (schema.maxItems ?? Infinity) && (
        <Button icon={Plus} onClick={() => write([...list, {}])}>
          {t('sp_add_link')}
        </Button>
      )}
    </Group>
  );
}
