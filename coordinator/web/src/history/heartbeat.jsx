// SPDX-License-Identifier: MIT
// The job of a heartbeat: where it reports, when it last did, and when the next report is due.
import { useLive } from '../answer.js';
import { get, may, send } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { inZone } from '../forms/time_zones.js';
import { duration, moment, t } from '../i18n.js';
import { Do } from '../ui/parts.jsx';
import { now } from '../store.js';
import { Copy } from '../ui/copy.jsx';

/** @param {string} at */
function when(at) {
  const ms = Date.parse(at) - now.value,
    values = { at: moment(at, now.value), time: duration(Math.abs(ms)) };
  return ms > 0 ? t('beat_in', values) : t('beat_ago', values);
}

/** @param {{ name: string, children: import('preact').ComponentChildren }} props */
const Fact = ({ name, children }) =>
  children ? (
    <>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </>
  ) : null;

/** @param {{ id: string }} props */
function Details({ id }) {
  const { value: job, replace, error } = useLive(() => get(`/monitors/${id}/heartbeat`), [id]);
  if (!job) return <Problem error={error} />;
  return (
    <dl class="beat">
      <Fact name={t('beat_last')}>
        {job.ended_at ? when(job.ended_at) : t('beat_none')}
        {job.running && ` · ${t('beat_running')}`}
      </Fact>
      <Fact name={t('period_duration')}>{job.ran_ms !== null && duration(job.ran_ms)}</Fact>
      <Fact name={t('beat_due')}>
        {job.due_at && when(job.due_at)}
        {job.due_at && job.zone && (
          <small class="next-run">
            {inZone(job.due_at, job.zone)} ({job.zone})
          </small>
        )}
      </Fact>
      <Fact name={t('beat_alert')}>{job.alert_at && when(job.alert_at)}</Fact>
      <Fact name={t('beat_output')}>{job.output && <pre>{job.output}</pre>}</Fact>
      <Fact name={t('beat_url')}>
        <Copy text={job.address} />
        <small>{t('beat_help')}</small>
        <Do text={t('beat_renew')} sure act={() => send('POST', `/monitors/${id}/heartbeat/address`).then(replace)} />
      </Fact>
      {job.pins && (
        <Fact name={t('beat_command')}>
          <Copy text={`curl -fsS -m 10 --insecure --pinnedpubkey "${job.pins}" "${job.address}"`} />
          <small>{t('beat_command_help')}</small>
        </Fact>
      )}
    </dl>
  );
}

/** The URL is a credential, so the API describes the job to editors only. @param {{ id: string }} props */
export const Heartbeat = ({ id }) => (may('editor') ? <Details id={id} /> : <p class="quiet">{t('beat_editors')}</p>);
