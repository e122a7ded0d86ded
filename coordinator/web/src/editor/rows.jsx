// SPDX-License-Identifier: MIT
// Creates the monitors of a spreadsheet's rows, all or none. A row whose name exists is skipped, because /apply would replace that monitor.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send } from '../api.js';
import { awaitFirstResults } from '../draft/first_results.js';
import { savedAt } from '../draft/saved.jsx';
import { showWarnings } from '../draft/warnings.js';
import { about } from '../forms/form.jsx';
import { Control } from '../forms/controls.jsx';
import { number, t } from '../i18n.js';
import { ownOrganization, severalOrganizations } from '../organizations.js';
import { go, place } from '../place.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Panel } from '../ui/panel.jsx';
import { monitorsOf } from './list.js';
import { valueAt } from './options.js';
import { Warnings } from './yaml.jsx';
/** @import { Refused } from '../api.js' */
/** @import { Column, Item, ParsedList } from './list.js' */
/** @import { Planned } from './yaml.jsx' */
/** @import { Input } from '../types' */

/** @param {Planned} item */
const isNew = (item) => item.kind === 'create';

/** @param {Planned} item */
function outcome(item) {
  if (isNew(item)) return <Badge tone="up">{t('p_create')}</Badge>;
  const differs = item.changes.some((x) => x.path === 'target');
  return <Badge tone={differs ? 'degraded' : 'neutral'}>{t(differs ? 'p_other_target' : 'p_exists')}</Badge>;
}

/** The columns that were used and ignored, and the lines that were skipped. @param {{ list: ParsedList }} props */
function Choices({ list: { columns, skipped } }) {
  const used = columns.flatMap((x) => (x.field ? `${x.heading} → ${x.field}` : [])),
    ignored = columns.flatMap((x) => (x.field ? [] : x.heading));
  const lines = [
    ...(used.length ? [t('columns_used', { columns: used.join(', ') })] : []),
    ...(ignored.length ? [t('columns_ignored', { columns: ignored.join(', ') })] : []),
    ...skipped.map((x) => t('line_skipped', { line: x.line, reason: t(`skip_${x.reason}`), text: x.text })),
  ];
  return lines.length ? (
    <Callout tone={ignored.length + skipped.length ? 'degraded' : 'neutral'}>
      <bdi class="lines">{lines.join('\n')}</bdi>
    </Callout>
  ) : null;
}

/** The type of a row, the values of its other columns, and its unused cells. @param {Item} item @param {Column[]} columns */
function details({ monitor, ignored }, columns) {
  const options = columns.flatMap(({ heading, field }) => {
    const value = field && !['name', 'type', 'target'].includes(field) ? valueAt(monitor, field) : undefined;
    return value === undefined ? [] : `${heading}: ${value}`;
  });
  return [monitor.type, ...options, ...(ignored ? [t('cells_ignored', { cells: ignored.join(', ') })] : [])].join(' · ');
}

/** @param {{ list: ParsedList }} props */
export function List({ list }) {
  const found = list.items.map((item) => item.monitor);
  const [organization, choose] = useState(/** @type {string | undefined} */ (undefined)),
    [error, fail] = useState(/** @type {Refused | null} */ (null));
  async function dryRun() {
    const named = await monitorsOf(list, organization ?? ownOrganization.value),
      monitors = named.map((monitor) => /** @type {Input<'monitor'>} */ ({ ...monitor, organization }));
    return { monitors, items: (await send('POST', '/apply', { monitors, dry_run: true })).items };
  }
  const { value: plan, refused } = useAnswer(dryRun, [organization]);
  const count = plan && !refused ? plan.items.filter(isNew).length : found.length;
  async function save() {
    const { monitors, items } = await dryRun(); // the preview may be outdated
    const rows = [...monitors.keys()].filter((i) => isNew(items[i]));
    const created = await send('POST', '/apply', { monitors: rows.map((i) => monitors[i]) }).catch((/** @type {Refused} */ rejected) => {
      for (const x of rejected.mistakes ?? []) x.path = x.path.replace(/^monitors\[(\d+)\]/, (_, i) => `monitors[${rows[i]}]`);
      throw rejected;
    });
    for (const item of created.items.toReversed()) showWarnings(item, { key: `monitors/${item.id}`, subject: item.name });
    go(organization ? `/?org=${encodeURIComponent(organization)}` : '/');
    savedAt.value = place.value;
    awaitFirstResults(created.items);
  }
  const problem = error ?? refused,
    wrong = problem?.mistakes.find((x) => x.path.endsWith('.organization'));
  /** What is wrong with row I alone. @param {number} i */
  const mistake = (i) => !wrong && about(problem, `monitors[${i}]`);
  return (
    <Panel id="rows" title={t('rows', { n: number(found.length) })}>
      <Choices list={list} />
      {severalOrganizations.value && (
        <Control
          schema={{ type: 'string', 'x-refers-to': 'organization', default: ownOrganization.value }}
          label={t('organization')}
          value={organization}
          write={choose}
          error={wrong?.message}
        />
      )}
      {problem && !wrong && (
        <Callout tone="down" role="alert">
          <bdi>{problem.mistakes.length ? t('rows_wrong') : problem.message}</bdi>
        </Callout>
      )}
      <table class="rows">
        <tbody>
          {found.map((m, i) => (
            <tr key={`${i} ${m.name}`}>
              <th scope="row">
                <bdi>{plan?.monitors[i].name ?? m.name}</bdi>
              </th>
              <td>
                <bdi class="mono">{m.target}</bdi>
                <small>
                  <bdi>{details(list.items[i], list.columns)}</bdi>
                </small>
                <Warnings warnings={plan?.items[i]?.warnings} />
              </td>
              <td>
                {mistake(i) ? (
                  <span class="t-down lines">
                    <bdi>{mistake(i)}</bdi>
                  </span>
                ) : (
                  plan?.items[i] && outcome(plan.items[i])
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Button primary disabled={!plan || Boolean(refused) || count === 0} onClick={() => save().catch(fail)}>
        {t(count === 1 ? 'watch_it' : 'watch_all', { n: number(count) })}
      </Button>
    </Panel>
  );
}
