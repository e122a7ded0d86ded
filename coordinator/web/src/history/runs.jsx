// SPDX-License-Identifier: MIT
// The past runs of a heartbeat's job, newest first.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { duration, t } from '../i18n.js';
import { StateIcon } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Panel } from '../ui/panel.jsx';
import { Table } from '../ui/parts.jsx';
import { RENEW_MS, minute } from './chart.jsx';

const FIRST_SHOWN = 5;
const MOST_SHOWN = 100;

/** A change of STATE reloads the table. @param {{ id: string, state: string }} props */
export function Runs({ id, state }) {
  const { value, error } = useAnswer(() => get(`/monitors/${id}/results?limit=${MOST_SHOWN}`), [id, state], RENEW_MS),
    [limit, setLimit] = useState(FIRST_SHOWN);
  // The other results say that a report is missing.
  const runs = (value?.items ?? []).filter((x) => x.verdict === 'up' || x.reason === 'heartbeat.failed');
  if (runs.length === 0) return <Problem error={error} />;
  return (
    <Panel id="past-runs" title={t('runs_title')}>
      <Table
        items={runs.slice(0, limit)}
        heads={['runs_ended', 'runs_result', 'period_duration']}
        id={(x) => `${x.started_at} ${x.sequence}`}
        row={(x) => [
          minute(x.started_at),
          <span key="result">
            <StateIcon state={x.verdict} /> {t(x.verdict === 'up' ? 'runs_succeeded' : 'runs_failed')}
          </span>,
          x.phases?.total_us == null ? '–' : duration(x.phases.total_us / 1000),
        ]}
      />
      {runs.every((x) => x.phases?.total_us == null) && <p class="quiet">{t('runs_no_start')}</p>}
      {runs.length > limit && <Button onClick={() => setLimit(MOST_SHOWN)}>{t('runs_earlier')}</Button>}
    </Panel>
  );
}
