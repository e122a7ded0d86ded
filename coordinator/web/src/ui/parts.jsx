// SPDX-License-Identifier: MIT
// What the settings are made of: tables, and buttons that say what came of them.
import { useState } from 'preact/hooks';
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { isNamed, severalOrganizations } from '../organizations.js';
import { Button } from './button.jsx';
import { Loading } from './loading.jsx';
import { confirm } from './messages.js';
import { Panel } from './panel.jsx';
/** @import { ComponentChildren } from 'preact' */

/**
 * The last column has what can be done with a row. The column 'organization' is left out while there is only one.
 * @template T
 * @param {{ items: T[], heads: string[], row: (item: T) => ComponentChildren[], id: (item: T) => string }} props
 */
export function Table({ items, heads: all, row: cellsOf, id: keyOf }) {
  const at = all.indexOf('organization');
  const isNeeded = (/** @type {T} */ item) => cellsOf(item)[at] !== t('all') && isNamed(String(cellsOf(item)[at]));
  const hidden = at >= 0 && !severalOrganizations.value && !items.some(isNeeded) ? at : -1;
  const heads = all.filter((_, i) => i !== hidden),
    row = (/** @type {T} */ item) => cellsOf(item).filter((_, i) => i !== hidden);
  return (
    <div class="table-box">
      <table class="figures">
        <thead>
          <tr>
            {heads.map((h) => (
              <th key={h}>{t(h)}</th>
            ))}
            {items.some((item) => row(item).length > heads.length) && (
              <th>
                <span class="unseen">{t('action')}</span>
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {items.map((item) => (
            <tr key={keyOf(item)}>
              {row(item).map((cell, i) =>
                i === 0 ? (
                  <th key={heads[i]} scope="row">
                    <bdi>{cell}</bdi>
                  </th>
                ) : (
                  <td key={heads[i] ?? 'action'} data-head={heads[i] && t(heads[i])}>
                    {typeof cell === 'string' ? <bdi>{cell}</bdi> : cell}
                  </td>
                ),
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/**
 * A list of the API as a table in a panel.
 * @template T
 * @param {{ name: string, path: string, heads: string[], row: (item: T, reload: () => void) => ComponentChildren[], id: (item: T) => string,
 *   none?: ComponentChildren }} props
 *   NONE: what to say when the list is empty
 */
export function Part({ name, path, heads, row, id, none }) {
  const [version, setVersion] = useState(0);
  const reload = () => setVersion((n) => n + 1);
  const { value, error } = useLive(() => get(path), [path, version]);
  /** @type {T[]} */
  const items = value ? /** @type {{ items: T[] }} */ (value).items : [];
  return (
    <Panel id={name} title={t(`s_${name}`)}>
      <Problem error={error} />
      {!value && !error && <Loading rows={1} />}
      {value && items.length === 0 && <p class="quiet">{none ?? t('none_yet')}</p>}
      {items.length > 0 && <Table items={items} heads={heads} row={(item) => row(item, reload)} id={id} />}
    </Panel>
  );
}

/**
 * A button with the outcome of ACT beside it: the text that ACT resolves to, or its error. With SURE, a dialog asks first; it names SUBJECT, by
 * default the row of the button, and says CONSEQUENCE. NAME is for those who cannot see TEXT, which is a sign.
 * @param {{ text: string, act: () => Promise<unknown>, sure?: boolean, subject?: string, consequence?: string, name?: string }} props
 */
export function Do({ text, act, sure, subject, consequence, name }) {
  const [outcome, setOutcome] = useState(''),
    [busy, setBusy] = useState(false);
  /** @param {MouseEvent} event */
  const run = async (event) => {
    const row = /** @type {Element} */ (event.currentTarget).closest('tr')?.querySelector('th')?.textContent;
    if (sure && !(await confirm({ title: text, subject: subject ?? row, text: consequence, danger: true }))) return;
    setBusy(true);
    const result = await act().catch((error) => error.message);
    setOutcome(typeof result === 'string' ? result : '');
    setBusy(false);
  };
  return (
    <>
      <Button label={name} busy={busy} onClick={(event) => void run(event)}>
        {text}
      </Button>{' '}
      <span role="status" class="lines">
        {outcome}
      </span>
    </>
  );
}
