// SPDX-License-Identifier: MIT
// The list of monitors, of any length: only the rows that can be seen exist.
import { signal } from '@preact/signals';
import { ChevronDown, ChevronRight, ChevronsDownUp, ChevronsUpDown, SearchX } from 'lucide';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { may } from '../api.js';
import { isFiltered, isSearching, listed, query } from '../home/filter.js';
import { STATES, countStates } from '../home/headline.js';
import { lang, low, number, t, withAllWords } from '../i18n.js';
import { title as regionTitle } from '../marks.jsx';
import { organizations } from '../organizations.js';
import { where } from '../place.js';
import { monitors } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Empty } from '../ui/empty.jsx';
import { Icon } from '../ui/icon.jsx';
import { Panel } from '../ui/panel.jsx';
import { COLUMNS, headingOf, sorted } from './columns.jsx';
import { useAllFigures, useFigures } from './figures.js';
import { columns, hasRegions, sortable } from './layout.js';
import { arrange, collapse, collapsed, grouping, groupingTitle, groupings, groupsOf, sort } from './view.js';
/** @import { RefObject } from 'preact' */
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Column } from './columns.jsx' */
/** @import { Figures, Group } from './types' */

const SPARE = 2; // rows above and below those that can be seen
const SMALLEST_ROW = 48; // px

/** The rows that exist. */
const first = signal(0),
  count = signal(0);

/** Follows the part of BODY that is in the window. The style sheet gives all rows one height. @param {RefObject<HTMLElement | null>} body */
function useVisibleRows(body) {
  const measure = () => {
    const top = body.current?.getBoundingClientRect().top ?? 0,
      height = body.current?.firstElementChild?.getBoundingClientRect().height || SMALLEST_ROW;
    first.value = Math.max(0, Math.floor(-top / height / SPARE) * SPARE - SPARE);
    count.value = Math.ceil(innerHeight / height) + 2 * SPARE;
  };
  // What needs attention moves the list without a scroll event.
  useEffect(() => {
    const listening = new AbortController(),
      observer = new ResizeObserver(() => requestAnimationFrame(measure));
    for (const type of ['scroll', 'resize']) addEventListener(type, measure, { passive: true, signal: listening.signal });
    observer.observe(document.body);
    return () => {
      listening.abort();
      observer.disconnect();
      first.value = 0;
    };
  }, []);
  return { from: first.value, n: count.value || Math.ceil(innerHeight / SMALLEST_ROW) + 2 * SPARE };
}

/** @typedef {{ ids: Set<string>, set: (list: Monitor[], on: boolean) => void, clear: () => void }} Selection */

/** @returns {Selection} */
function useSelection() {
  const [ids, setIds] = useState(/** @type {Set<string>} */ (new Set()));
  return {
    ids,
    clear: () => setIds(new Set()),
    set: (list, on) =>
      setIds((old) => {
        const next = new Set(old);
        for (const m of list) next[on ? 'add' : 'delete'](m.id);
        return next;
      }),
  };
}

/** The cell that selects the monitors of LIST. @param {{ list: Monitor[], name: string, selection: Selection }} props */
function Check({ list, name, selection: { ids, set } }) {
  if (!may('responder')) return null;
  const n = ids.size && list.filter((m) => ids.has(m.id)).length;
  return (
    <td class="l-check">
      <input
        type="checkbox"
        aria-label={t('list_select', { name })}
        checked={n === list.length}
        indeterminate={n > 0 && n < list.length}
        onChange={() => set(list, n < list.length)}
      />
    </td>
  );
}

/** A narrow screen hides some columns, but never the sorted one. @param {Column} c @param {Column} sortedBy */
const classOf = (c, sortedBy) => `l-${c.region ? 'region' : c.id}${c === sortedBy ? ' l-sorted' : ''}`;

/**
 * The sorted COLUMN shows the figures that gave the order (SORTING), and so do the others until FRESH ones arrive.
 * The cells are kept, since the list is drawn at every key press.
 * @param {{ m: Monitor, index: number, column: Column, fresh?: Figures, sorting?: Figures, selection: Selection }} props
 */
function Row({ m, index, column, fresh, sorting, selection }) {
  /** @param {Column} c */
  function cell(c) {
    const known = column.needs === c.needs || c.needs === 'results' ? sorting : undefined,
      f = c === column && sorting ? { ...sorting, checks: fresh?.checks } : (fresh ?? known),
      content = (f || !c.needs) && c.cell(m, /** @type {Figures} */ (f));
    return c.id === 'name' ? (
      <th key={c.id} scope="row" class={classOf(c, column)}>
        {content}
      </th>
    ) : (
      <td key={c.id} class={classOf(c, column)}>
        {content}
      </td>
    );
  }
  const cells = useMemo(() => columns.value.map(cell), [m, column, fresh, sorting, lang.value, organizations.value, columns.value]);
  return (
    <tr aria-rowindex={index}>
      <Check list={[m]} name={m.name} selection={selection} />
      {cells}
    </tr>
  );
}

/** While the user searches, no group hides a match. @param {Group} group */
const isOpen = (group) => isSearching.value || !collapsed.value.has(group.id);

/** @param {{ group: Group, index: number, selection: Selection }} props */
function GroupRow({ group, index, selection }) {
  const open = isOpen(group),
    states = countStates(group.members);
  return (
    <tr class="l-group" aria-rowindex={index}>
      <Check list={group.members} name={group.title} selection={selection} />
      <td colSpan={columns.value.length}>
        <button type="button" aria-expanded={open} disabled={isSearching.value} onClick={() => collapse([group], open)}>
          <Icon of={open ? ChevronDown : ChevronRight} />
          <bdi>{group.title}</bdi>
        </button>
        {STATES.filter((state) => states[state]).map((state) =>
          state === 'up' ? (
            <small key={state}>{`${number(states.up)} ${low(state)}`}</small>
          ) : (
            <Badge key={state} state={state}>{`${number(states[state])} ${low(state)}`}</Badge>
          ),
        )}
      </td>
    </tr>
  );
}

/** @param {Column} column @param {boolean} [descending] */
const sortValue = (column, descending = column.descending) => (descending ? '-' : '') + column.id;

/** @param {{ name: string, label: string, value: string, options: string[][], onChange: (value: string) => void }} props */
const Choice = ({ name, label, value, options, onChange }) => (
  <label class={`l-${name}-by`}>
    <span>{label}</span>
    <select name={name} value={value} onChange={(event) => onChange(event.currentTarget.value)}>
      {options.map(([option, title]) => (
        <option key={option} value={option}>
          {title}
        </option>
      ))}
    </select>
  </label>
);

/** @param {{ column: Column, groups: Group[] }} props */
function Tools({ column, groups }) {
  const anyOpen = groups.some(isOpen);
  return (
    <>
      {isFiltered.value && (
        <Button ghost class="clear" href={where({ q: '', state: '', org: '', region: '' })}>
          {t('clear')}
        </Button>
      )}
      <Choice
        name="sort"
        label={t('list_sort')}
        value={sortValue(column)}
        options={sortable.value.map((c) => [sortValue(c), headingOf(c)])}
        onChange={(sort) => arrange({ sort })}
      />
      {groupings.value.length > 0 && (
        <Choice
          name="group"
          label={t('list_group')}
          value={grouping.value}
          options={[['', t('list_ungrouped')], ...groupings.value.map((by) => [by, groupingTitle(by)])]}
          onChange={(group) => arrange({ group })}
        />
      )}
      {groups.length > 1 && !isSearching.value && (
        <Button
          icon={anyOpen ? ChevronsDownUp : ChevronsUpDown}
          label={t(anyOpen ? 'list_collapse' : 'list_expand')}
          onClick={() => collapse(groups, anyOpen)}
        />
      )}
    </>
  );
}

/** Loads the bulk actions when they are first needed. @param {{ chosen: Monitor[], selection: Selection }} props */
function LazyBulk({ chosen, selection }) {
  const wanted = chosen.length > 0,
    { value, error } = useAnswer(async () => (wanted ? withAllWords(import('./bulk.jsx')) : null), [wanted]);
  if (error) return <p role="alert">{t('no_answer')}</p>;
  return value && <value.Bulk chosen={chosen} deselect={(list) => selection.set(list, false)} clear={selection.clear} />;
}

/** New monitors show their latest checks instead of their hours. @param {Map<string, Figures> | null} figures of the visible rows */
function historyHeading(figures) {
  const n = [...(figures?.values() ?? [])].filter((f) => f.checks).length;
  return t(n === 0 ? 'list_day' : n === figures?.size ? 'list_checks' : 'list_mixed');
}

export function MonitorList() {
  const list = listed.value,
    body = useRef(/** @type {HTMLTableSectionElement | null} */ (null)),
    selection = useSelection(),
    descending = sort.value[0] === '-',
    column = columns.value.find((c) => sortValue(c, descending) === sort.value) ?? COLUMNS[0],
    all = useAllFigures(column.needs),
    range = useVisibleRows(body);
  const ordered = useMemo(() => sorted(list, column, descending, all.value), [list, column, descending, all.value, organizations.value]);
  const groups = useMemo(
    () => (grouping.value ? groupsOf(ordered, grouping.value) : []),
    [ordered, grouping.value, organizations.value, lang.value],
  );
  /** @type {(Monitor | Group)[]} */
  const rows = useMemo(
    () => (groups.length ? groups.flatMap((group) => (isOpen(group) ? [group, ...group.members] : [group])) : ordered),
    [ordered, groups, collapsed.value, isSearching.value],
  );
  // Actions never reach monitors that the filter hides.
  const chosen = useMemo(() => (selection.ids.size ? list.filter((m) => selection.ids.has(m.id)) : []), [list, selection.ids]);
  const from = Math.max(0, Math.min(range.from, rows.length - range.n)),
    visible = rows.slice(from, from + range.n),
    figures = useFigures(visible.filter((row) => 'name' in row)),
    error = all.error || figures.error,
    busy = Boolean(column.needs && !all.value && !error);
  const counts = { n: number(list.length), of: number(monitors.value.length), name: regionTitle(query('region')) },
    title = query('region') ? t('regions_filter', counts) : isFiltered.value ? t('matches', counts) : t('monitors'),
    kinds = ['monitor-list', hasRegions.value && 'with-regions', columns.value.length < sortable.value.length && 'with-omissions'];

  return (
    <Panel
      flush
      class={kinds.filter(Boolean).join(' ')}
      id={isFiltered.value ? 'found' : 'all'}
      title={title}
      actions={<Tools {...{ column, groups }} />}
    >
      <p role="status" class={error ? 'l-error t-down' : 'unseen'}>
        {error || (busy ? t('list_sorting') : '')}
      </p>
      {list.length === 0 && <Empty icon={SearchX} text={t('list_no_match')} />}
      <LazyBulk chosen={chosen} selection={selection} />
      <table class="monitors" hidden={!list.length} aria-label={t('monitors')} aria-rowcount={rows.length + 1} aria-busy={busy}>
        <thead>
          <tr aria-rowindex={1}>
            <Check list={list} name={t('list_all')} selection={selection} />
            {columns.value.map((c) => (
              <th
                key={c.id}
                scope="col"
                class={classOf(c, column)}
                aria-sort={c === column ? (descending ? 'descending' : 'ascending') : undefined}
              >
                <button type="button" onClick={() => arrange({ sort: c === column ? sortValue(c, !descending) : sortValue(c) })}>
                  <bdi>{c.id === 'day' ? historyHeading(figures.value) : headingOf(c)}</bdi>
                </button>
              </th>
            ))}
          </tr>
        </thead>
        <tbody ref={body} style={{ height: `calc(${rows.length} * var(--row))`, paddingTop: `calc(${from} * var(--row))` }}>
          {visible.map((row, i) =>
            'members' in row ? (
              <GroupRow key={row.id} group={row} index={from + i + 2} selection={selection} />
            ) : (
              <Row
                key={row.id}
                m={row}
                index={from + i + 2}
                column={column}
                fresh={figures.value?.get(row.id)}
                sorting={all.value?.get(row.id)}
                selection={selection}
              />
            ),
          )}
        </tbody>
      </table>
    </Panel>
  );
}
