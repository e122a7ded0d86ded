// SPDX-License-Identifier: MIT
// The outages of a monitor, newest first, each with its reason, and its degraded time.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, getAll, may, present } from '../api.js';
import { outagesCsv, save } from '../csv.js';
import { Problem } from '../forms/form.jsx';
import { duration, lang, t, withLocalTimes } from '../i18n.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { Do, Table } from '../ui/parts.jsx';
import { RENEW_MS, minute } from './chart.jsx';
import { Exclude } from './exclude.jsx';
import { DAY_MS, instant, query } from './view.js';
/** @import { Api, Monitor } from '../types' */

const DAYS = 90;
const FIRST_SHOWN = 5;
const MOST_SHOWN = 100;

const period = () => query({ from: instant(present() - DAYS * DAY_MS) });

/** @param {string} id @param {number} limit */
async function load(id, limit) {
  const [spans, outages] = await Promise.all([
    get(`/monitors/${id}/ledger?${period()}`),
    get(`/monitors/${id}/outages?${period()}&limit=${limit}&lang=${lang.value}`),
  ]);
  return { outages: outages.items, hasMore: Boolean(outages.next_cursor), degraded: spans.items.filter((s) => s.state === 'degraded') };
}

/** @param {Monitor} m */
const download = async (m) =>
  save(`quorate-${m.name}-outages.csv`, outagesCsv(m, await getAll(`/monitors/${m.id}/outages?${period()}&lang=${lang.value}`)));

/** @param {{ spans: Api<'ledger_entry'>[] }} props */
function Degraded({ spans }) {
  const last = spans.at(-1),
    time = duration(spans.reduce((sum, s) => sum + s.seconds, 0) * 1000);
  if (!last) return null;
  return <p>{last.to ? t('outages_degraded', { time, at: minute(last.to) }) : t('outages_degraded_now', { time })}</p>;
}

/** A change of STATE or of ALERTS, the number of open ones, reloads the table. @param {{ m: Monitor, state: string, alerts: number }} props */
export function Outages({ m, state, alerts }) {
  const [limit, setLimit] = useState(FIRST_SHOWN),
    { value: past, replace, error } = useAnswer(() => load(m.id, limit), [m.id, limit, state, alerts, lang.value], RENEW_MS),
    value = past?.outages;
  const reload = () => load(m.id, limit).then(replace, () => {});
  /** @param {Api<'outage'>} x */
  const exclusion = ({ from, to, excluded }) =>
    excluded ? <Badge>{t('report_not_counted')}</Badge> : to && may('editor') && <Exclude {...{ m, from, to }} onDone={reload} />;
  return (
    <Panel
      id="past-outages"
      title={t('outages_title', { n: DAYS })}
      actions={Boolean(value?.length) && <Do text="CSV" act={() => download(m)} />}
    >
      <Problem error={error} />
      {!value && !error && <Loading rows={1} />}
      {past && <Degraded spans={past.degraded} />}
      {value?.length === 0 && past?.degraded.length === 0 && <p class="quiet">{t('outages_none')}</p>}
      {value && value.length > 0 && (
        <Table
          items={value}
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
            ...(may('editor') || value.some((other) => other.excluded) ? [exclusion(x)] : []),
          ]}
        />
      )}
      {past?.hasMore && limit === FIRST_SHOWN && <Button onClick={() => setLimit(MOST_SHOWN)}>{t('outages_earlier')}</Button>}
      {past?.hasMore && value?.length === MOST_SHOWN && <p class="quiet">{t('outages_more')}</p>}
    </Panel>
  );
}
