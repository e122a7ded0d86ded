// SPDX-License-Identifier: MIT
// The outages of a monitor, newest first, each with the reason of its alert, and its degraded time.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, present } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, t, withLocalTimes } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { Table } from '../ui/parts.jsx';
import { RENEW_MS, minute } from './chart.jsx';
import { DAY_MS, instant, query } from './view.js';
/** @import { Api } from '../types' */

const DAYS = 90;
const FIRST_SHOWN = 5;
const MOST_SHOWN = 100;

/** The ledger splits an outage where too few probes saw it. @param {Api<'ledger_entry'>[]} spans */
function outagesOf(spans) {
  /** @type {Api<'ledger_entry'>[]} */
  const outages = [];
  for (const span of spans.filter((s) => s.state === 'down' || s.state === 'down_unseen')) {
    const last = outages.at(-1);
    if (last?.to === span.from) Object.assign(last, { to: span.to, seconds: last.seconds + span.seconds, case: last.case ?? span.case });
    else outages.push({ ...span });
  }
  return outages.reverse();
}

/** @param {string} id */
async function load(id) {
  const ledger = await get(`/monitors/${id}/ledger?${query({ from: instant(present() - DAYS * DAY_MS) })}`),
    outages = outagesOf(ledger.items);
  const alerts = outages.some((x) => x.case)
    ? (await get(`/alerts?state=any&kind=down&monitor=${id}&limit=${MOST_SHOWN}&lang=${lang.value}`)).items
    : [];
  return {
    outages: outages.map((x) => ({ ...x, reason: alerts.find((a) => a.case === x.case)?.reason?.text })),
    degraded: ledger.items.filter((s) => s.state === 'degraded'),
  };
}

/** @param {{ spans: Api<'ledger_entry'>[] }} props */
function Degraded({ spans }) {
  const last = spans.at(-1),
    time = duration(spans.reduce((sum, s) => sum + s.seconds, 0) * 1000);
  if (!last) return null;
  return <p>{last.to ? t('outages_degraded', { time, at: minute(last.to) }) : t('outages_degraded_now', { time })}</p>;
}

/** A change of STATE or of ALERTS, the number of open ones, reloads the table. @param {{ id: string, state: string, alerts: number }} props */
export function Outages({ id, state, alerts }) {
  const { value: past, error } = useAnswer(() => load(id), [id, state, alerts, lang.value], RENEW_MS),
    value = past?.outages,
    [limit, setLimit] = useState(FIRST_SHOWN);
  const hidden = (value?.length ?? 0) - limit;
  return (
    <Panel id="past-outages" title={t('outages_title', { n: DAYS })}>
      <Problem error={error} />
      {!value && !error && <Loading rows={1} />}
      {past && <Degraded spans={past.degraded} />}
      {value?.length === 0 && past?.degraded.length === 0 && <p class="quiet">{t('outages_none')}</p>}
      {value && value.length > 0 && (
        <Table
          items={value.slice(0, limit)}
          heads={['began', 'lasted', 'period_reason', 'period_alert']}
          id={(x) => x.from}
          row={(x) => [
            minute(x.from),
            x.to ? duration(x.seconds * 1000) : t('outages_ongoing', { time: duration(x.seconds * 1000) }),
            x.reason ? withLocalTimes(x.reason, 0) : '–',
            x.case ? (
              <a class="case" href={`/alerts/${x.case}`}>
                {x.case}
              </a>
            ) : (
              '–'
            ),
          ]}
        />
      )}
      {hidden > 0 && limit === FIRST_SHOWN && <Button onClick={() => setLimit(MOST_SHOWN)}>{t('outages_earlier')}</Button>}
      {hidden > 0 && limit === MOST_SHOWN && <p class="quiet">{t('outages_more', { n: hidden })}</p>}
    </Panel>
  );
}
