// SPDX-License-Identifier: MIT
// The regional outages of a monitor, newest first. The panel exists only if there are any.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, present } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { RENEW_MS, minute } from '../history/chart.jsx';
import { DAY_MS, instant, query } from '../history/view.js';
import { duration, lang, t } from '../i18n.js';
import { title } from '../marks.jsx';
import { Button } from '../ui/button.jsx';
import { Panel } from '../ui/panel.jsx';
import { Table } from '../ui/parts.jsx';

const DAYS = 90;
const FIRST_SHOWN = 5;

/** Only whole minutes count, so the present one would make a duration shrink when it ends. @param {number} seconds */
const lengthOf = (seconds) => t('regions_outage_length', { time: duration(Math.floor(seconds / 60) * 60000) });

/** A change of STATES, those of the regions, reloads the table. @param {{ id: string, states: string }} props */
export function RegionalOutages({ id, states }) {
  const [isWhole, showWhole] = useState(false);
  const { value, error } = useAnswer(
    () => get(`/monitors/${id}/regional-outages?${query({ from: instant(present() - DAYS * DAY_MS), lang: lang.value })}`),
    [id, states, lang.value],
    RENEW_MS,
  );
  if (!error && !value?.total) return null;
  const items = value?.items.slice(0, isWhole ? undefined : FIRST_SHOWN) ?? [],
    hidden = (value?.total ?? 0) - items.length;
  return (
    <Panel id="regional-outages" title={t('regions_outages', { n: DAYS })} description={t('regions_outages_about')}>
      <Problem error={error} />
      <Table
        items={items}
        heads={['began', 'lasted', 'region', 'period_reason']}
        id={(x) => x.from + x.region}
        row={(x) => [
          minute(x.from),
          x.to ? lengthOf(x.seconds) : t('outages_ongoing', { time: lengthOf(x.seconds) }),
          title(x.region),
          x.reason ?? '–',
        ]}
      />
      {hidden > 0 && !isWhole && <Button onClick={() => showWhole(true)}>{t('outages_earlier')}</Button>}
      {hidden > 0 && isWhole && <p class="quiet">{t('outages_more', { n: hidden })}</p>}
    </Panel>
  );
}
