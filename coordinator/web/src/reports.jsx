// SPDX-License-Identifier: MIT
// A month: how available everything was, which outages there were, and what is not known. It is meant to be printed, too.
import { useAnswer } from './answer.js';
import { get, session } from './api.js';
import { duration, moment, monthName, number, t } from './i18n.js';
import { place, where } from './place.js';
import { now } from './store.js';
import { Problem } from './form.jsx';
import { csv, save } from './csv.js';
/** @import { Availability, Outage } from './types' */

const OUTAGES_OF = 50; // monitors whose ledgers are read at most
const ROWS = 30; // in each table, so that a report has two pages

/** @param {Availability[]} list @param {keyof Availability['seconds']} state */
const sum = (list, state) => list.reduce((n, a) => n + a.seconds[state], 0);
/** What nobody has seen: too few probes answered, or the coordinator was away. @param {Availability} a */
const unknown = (a) => a.seconds.undetermined + a.seconds.not_watched;
/** The share of the observed time, rounded down, as the coordinator does. @param {Availability[]} list */
function share(list) {
  const up = sum(list, 'up') + sum(list, 'degraded'),
    all = up + sum(list, 'down');
  return all ? Math.floor((up / all) * 1e5) / 1e3 : null;
}
/** @param {number | null} value */
const percent = (value) => (value === null ? t('no_figure') : `${value.toFixed(3)} %`);
/** A share in percent; only nothing is 0, and only everything is 100. @param {number} share */
const part = (share) => (share === 0 || share === 1 ? share * 100 : Math.min(99.9, Math.max(0.1, share * 100)).toFixed(1));
/** @param {number} seconds */
const long = (seconds) => (seconds ? duration(seconds * 1000) : '–');

/** The outages of those monitors of LIST that were down, newest first. @param {Availability[]} list @returns {Promise<Outage[]>} */
async function findOutages(list) {
  const down = list.filter((a) => a.seconds.down > 0).slice(0, OUTAGES_OF);
  const all = await Promise.all(
    down.map(async (a) => {
      const ledger = await get(`/monitors/${a.monitor_id}/ledger?from=${a.from}&to=${a.to}`);
      return ledger.items
        .filter((/** @type {Outage} */ x) => x.state.startsWith('down'))
        .map((/** @type {Outage} */ x) => ({ ...x, monitor: a.name, organization: a.organization }));
    }),
  );
  return all.flat().sort((a, b) => (a.from < b.from ? 1 : -1));
}

/** @param {string} month @param {string} org */
async function ask(month, org) {
  const by = `/reports/availability?month=${month}${org && `&organization=${encodeURIComponent(org)}`}`;
  /** @type {Availability[]} */
  const list = (await get(by)).items;
  return { list, outages: await findOutages(list) };
}

/** The month that is N months after MONTH, such as 2026-12. @param {string} month @param {number} n */
function shift(month, n) {
  const [year, number] = month.split('-').map(Number);
  return new Date(Date.UTC(year, number - 1 + n, 1)).toISOString().slice(0, 7);
}

/** @param {{ list: Availability[] }} props */
function Figures({ list }) {
  const order = [...list].sort((a, b) => (a.available ?? 101) - (b.available ?? 101) || unknown(b) - unknown(a));
  const shown = order.filter((a) => a.seconds.down > 0 || a.available === null).slice(0, ROWS);
  return (
    <section aria-labelledby="figures">
      <h2 id="figures">{t('by_monitor')}</h2>
      {shown.length > 0 && (
        <table class="figures">
          <thead>
            <tr>
              <th>{t('monitor')}</th>
              <th class="num">{t('available')}</th>
              <th class="num">{t('down')}</th>
              <th class="num">{t('maintenance')}</th>
              <th class="num">{t('not_known')}</th>
            </tr>
          </thead>
          <tbody>
            {shown.map((a) => (
              <tr key={a.organization + a.name + a.removed_at}>
                <th scope="row">
                  <bdi>{a.name}</bdi>
                  <small>
                    <bdi>{a.organization}</bdi>
                  </small>
                </th>
                <td class="num" data-head={t('available')}>
                  {percent(a.available)}
                </td>
                <td class="num" data-head={t('down')}>
                  {long(a.seconds.down)}
                </td>
                <td class="num" data-head={t('maintenance')}>
                  {long(a.seconds.maintenance)}
                </td>
                <td class="num" data-head={t('not_known')}>
                  {long(unknown(a))}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {list.length > shown.length && <p>{t(shown.length ? 'others_up' : 'none_down', { n: list.length - shown.length })}</p>}
    </section>
  );
}

/** @param {{ outages: Outage[] }} props */
const Outages = ({ outages }) => (
  <section aria-labelledby="outages">
    <h2 id="outages">{t('outages')}</h2>
    {outages.length === 0 ? (
      <p class="quiet">{t('no_outages')}</p>
    ) : (
      <table class="figures">
        <thead>
          <tr>
            <th>{t('began')}</th>
            <th>{t('monitor')}</th>
            <th class="num">{t('lasted')}</th>
            <th>{t('owner')}</th>
          </tr>
        </thead>
        <tbody>
          {outages.slice(0, ROWS).map((x) => (
            <tr key={x.organization + x.monitor + x.from}>
              <td>{moment(x.from, 0)}</td>
              <th scope="row">
                <bdi>{x.monitor}</bdi>
              </th>
              <td class="num" data-head={t('lasted')}>
                {long(x.seconds)}
              </td>
              <td>
                {x.case && (
                  <a class="case" href={`/alerts/${x.case}`}>
                    {x.case}
                  </a>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    )}
    {outages.length > ROWS && <p>{t('more_in_csv', { n: number(outages.length - ROWS) })}</p>}
  </section>
);

export function Reports() {
  const query = place.value.searchParams,
    org = query.get('org') ?? '',
    present = new Date(now.value).toISOString().slice(0, 7),
    month = query.get('month') ?? present;
  const { value, error } = useAnswer(() => ask(month, org), [month, org]);
  const organizations = [...new Set(value?.list.map((a) => a.organization))].sort();
  const title = t('report_title', { month: monthName(month) });
  if (!value)
    return (
      <>
        <h1>{title}</h1>
        {error ? <Problem error={error} /> : <p role="status">{t('loading')}</p>}
      </>
    );
  const { list, outages } = value,
    gaps = list.reduce((n, a) => n + unknown(a), 0),
    all = Object.keys(list[0]?.seconds ?? {}).reduce((n, s) => n + (s === 'down_unseen' ? 0 : sum(list, /** @type {'up'} */ (s))), 0);
  return (
    <>
      {org && (
        <p class="crumb">
          <bdi>{org}</bdi>
        </p>
      )}
      <h1>{title}</h1>
      <p class="verdict">{t('report_figure', { percent: percent(share(list)), n: outages.length })}</p>
      <p class="lead">
        {t('report_unknown', { percent: all ? part(gaps / all) : '0' })} {t('report_rule')}
      </p>
      <p class="tools">
        <a href={where({ month: shift(month, -1) })}>{monthName(shift(month, -1))}</a>
        {month < present && <a href={where({ month: shift(month, 1) })}>{monthName(shift(month, 1))}</a>}
        <button type="button" onClick={() => print()}>
          {t('print')}
        </button>
        <button type="button" onClick={() => save(`quorate-${org || 'all'}-${month}.csv`, csv(list))}>
          CSV
        </button>
      </p>
      <Figures list={list} />
      <Outages outages={outages} />
      {!org && session.value?.organizations?.length !== 1 && organizations.length > 1 && (
        <section class="tools-only" aria-labelledby="orgs">
          <h2 id="orgs">{t('by_organization')}</h2>
          <p class="tools">
            {organizations.map((name) => (
              <a key={name} href={where({ org: name })}>
                <bdi>{name}</bdi>
              </a>
            ))}
          </p>
        </section>
      )}
    </>
  );
}
