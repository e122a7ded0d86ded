// SPDX-License-Identifier: MIT
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { Problem } from '../form.jsx';
import { moment, t } from '../i18n.js';
import { Table } from '../parts.jsx';
import { now } from '../store.js';
/** @import { ComponentChildren } from 'preact' */

const REFRESH_MS = 5000; // an accepted invitation or a scanned code changes several lists

/** @param {string | null | undefined} at */
export const when = (at) => (at ? moment(at, now.value) : '–');

export const ROLES = ['viewer', 'responder', 'editor', 'admin'].map((value) => ({ value, text: value }));

/**
 * A section of the page with a list of the API.
 * @template {{ id: string }} T
 * @param {{ name: string, title: string, load: () => Promise<{ items: T[] }>, heads: string[], row: (item: T, again: () => void) => ComponentChildren[],
 *   children?: (again: () => void) => ComponentChildren }} props
 */
export function List({ name, title, load, heads, row, children }) {
  const [version, count] = useState(0);
  const again = () => count((n) => n + 1);
  const { value, error } = useAnswer(load, [version], REFRESH_MS);
  return (
    <section aria-labelledby={name}>
      <h2 id={name}>{title}</h2>
      <Problem error={error} />
      {value?.items.length === 0 && <p class="quiet">{t('none_yet')}</p>}
      {value?.items[0] && <Table items={value.items} heads={heads} row={(item) => row(item, again)} id={(item) => item.id} />}
      {children?.(again)}
    </section>
  );
}
