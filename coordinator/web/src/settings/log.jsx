// SPDX-License-Identifier: MIT
// The audit log, a page at a time.
import { ScrollText } from 'lucide';
import { useLive } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { has, low, moment, t, utc } from '../i18n.js';
import { isNamed, shortName } from '../organizations.js';
import { Table } from '../ui/parts.jsx';
import { place, where } from '../place.js';
import { now } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
/** @import { Change } from '../types' */

/** @param {unknown} value */
const valueWords = (value) => (value === null ? '–' : typeof value === 'string' ? value : JSON.stringify(value));

/** The receivers have the name of their organization. @param {Change} c */
const nameOf = ({ what, name }) => (what === 'receivers' && !isNamed(name) ? '' : shortName(name ?? ''));

/** An empty path stands for a whole object, which the verb describes. @param {Change} c */
const row = (c) => [
  <time key="at" dateTime={c.at} title={utc(c.at)}>
    {moment(c.at, now.value)}
  </time>,
  <>
    <bdi>{c.by}</bdi> {c.client && <small>{c.client}</small>}
  </>,
  <>
    <bdi>{`${has(`v_${c.verb}`) ? t(`v_${c.verb}`) : c.verb}: ${has(c.what) ? low(c.what) : c.what} ${nameOf(c)}`}</bdi>
    {c.changes
      .filter((x) => x.path)
      .map((x) => (
        <div key={x.path} class="small mono change">
          <bdi>{x.path}</bdi>: <bdi>{valueWords(x.from)}</bdi> → <bdi>{valueWords(x.to)}</bdi>
        </div>
      ))}
  </>,
];

export function Log() {
  const cursor = place.value.searchParams.get('cursor');
  const { value, error } = useLive(() => get(`/audit?${new URLSearchParams({ limit: '50', ...(cursor && { cursor }) })}`), [cursor]);
  return (
    <section aria-labelledby="audit">
      <PageHeader id="audit" title={t('s_audit')} />
      <Problem error={error} />
      {!value && !error && <Loading rows={6} />}
      {value?.items.length === 0 && <Empty icon={ScrollText} title={t('none_yet')} />}
      {value && value.items.length > 0 && (
        <Table items={value.items} heads={['at_time', 'who', 'what']} id={(c) => c.at + c.id + c.verb} row={row} />
      )}
      <p class="cluster">
        {cursor && <Button href={where({ cursor: '' })}>{t('log_newest')}</Button>}
        {value?.next_cursor && <Button href={where({ cursor: value.next_cursor })}>{t('log_older')}</Button>}
      </p>
    </section>
  );
}
