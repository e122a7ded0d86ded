// SPDX-License-Identifier: MIT
// The bar that acts on the selected monitors. Those that were not changed stay selected, so that the action can be repeated.
import { useEffect, useState } from 'preact/hooks';
import { may } from '../api.js';
import { INTERVALS, everyWords } from '../forms/form.jsx';
import { Choice, Control } from '../forms/controls.jsx';
import { number, t } from '../i18n.js';
import { FIRST_PERIOD, PeriodFields } from '../monitor/action_dialogs.jsx';
import { refresh } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Field } from '../ui/field.jsx';
import { PlainForm } from '../ui/form.jsx';
import { OPERATIONS, runOn } from './operations.js';
/** @import { MonitorHead as Monitor } from '../types' */
/** @import { Operation, Progress, Values } from './operations.js' */

const FAILURES_SHOWN = 100;

/** @param {{ chosen: Monitor[], values: Values, write: (values: Values) => void }} props */
function Labels({ chosen, values, write }) {
  const names = [...new Set(chosen.flatMap((m) => Object.keys(m.labels ?? {})))].sort();
  return (
    <>
      <Control
        schema={{ type: 'object', 'x-refers-to': 'label' }}
        label={t('bulk_labels_set')}
        value={values.labels}
        write={(labels) => write({ ...values, labels })}
      />
      <Choice
        multiple
        label={t('bulk_labels_remove')}
        options={names.map((name) => ({ value: name, text: name }))}
        value={values.unlabel}
        write={(unlabel) => write({ ...values, unlabel })}
      />
    </>
  );
}

/** Every action is confirmed here, with the number of its monitors. @param {{ operation: Operation, chosen: Monitor[], run: (values: Values) => Promise<void> }} props */
function Confirm({ operation: { title, lasts, hint, edits }, chosen, run }) {
  const n = chosen.length;
  const [values, write] = useState(/** @type {Values} */ ({ period: FIRST_PERIOD, interval: '60s', withFiles: false }));
  return (
    <PlainForm class="brief" submit={() => run(values)}>
      {hint && <p class="l-hint">{t(hint)}</p>}
      {lasts && <PeriodFields value={values.period} write={(period) => write({ ...values, period })} openEnded={title === 'pause'} />}
      {title === 'bulk_label' && <Labels {...{ chosen, values, write }} />}
      {title === 'list_service' && (
        <Control
          schema={{ type: 'string', 'x-refers-to': 'service' }}
          label={t('list_service')}
          value={values.service}
          write={(service) => write({ ...values, service })}
        />
      )}
      {title === 'interval' && (
        <Field
          label={t('interval')}
          options={INTERVALS.map((value) => ({ value, text: everyWords(value) }))}
          value={values.interval}
          write={(interval) => write({ ...values, interval })}
        />
      )}
      {edits && (
        <label class="l-hint">
          <input type="checkbox" checked={values.withFiles} onChange={() => write({ ...values, withFiles: !values.withFiles })} />{' '}
          {t('bulk_with_files')}
        </label>
      )}
      <Button primary type="submit" disabled={title === 'bulk_label' && !values.labels && !values.unlabel}>
        {t(title === 'remove' ? 'bulk_remove' : 'bulk_apply', { n, count: number(n) })}
      </Button>
    </PlainForm>
  );
}

/** This is no component, because one is not drawn again while PROGRESS is the same object. @param {{ title: string, progress: Progress }} job */
const outcomeOf = ({ title, progress: { total, done, failures } }) => (
  <>
    {t('bulk_done', { action: t(title), n: number(done.length), of: number(total) })}{' '}
    {failures.length > 0 && <b class="t-down">{t('bulk_failed', { n: number(failures.length) })}</b>}
  </>
);

/** @param {{ chosen: Monitor[], deselect: (list: Monitor[]) => void, clear: () => void }} props */
export function Bulk({ chosen, deselect, clear }) {
  const [open, choose] = useState(/** @type {Operation | null} */ (null)),
    [job, show] = useState(/** @type {{ title: string, progress: Progress, running: boolean } | null} */ (null));
  const progress = job?.progress,
    stop = () => progress && Object.assign(progress, { stopped: true });
  // Nobody would see the failures after the page was left.
  useEffect(() => () => void stop(), [progress]);
  useEffect(() => {
    if (!chosen.length) choose(null);
  }, [chosen.length === 0]);

  /** @param {Operation} operation @param {Values} values */
  async function run(operation, values) {
    /** @type {Progress} */
    const progress = { total: chosen.length, done: [], failures: [], notes: [], stopped: false };
    const report = (running = true) => show({ title: operation.title, progress, running });
    choose(null);
    report();
    await runOn(operation, chosen, values, progress, report);
    deselect(progress.done);
    report(false);
    refresh();
  }

  function close() {
    clear();
    show(null);
  }

  if (!chosen.length && !job) return null;
  return (
    <section class="bulk" aria-label={t('bulk_title')}>
      <p role="status" aria-busy={job?.running}>
        {job && outcomeOf(job)}
      </p>
      {progress && progress.failures.length > 0 && (
        <ul class="plain">
          {progress.failures.slice(0, FAILURES_SHOWN).map(({ m, why }) => (
            <li key={m.id}>
              <a href={`/monitors/${m.id}`}>
                <bdi>{m.name}</bdi>
              </a>
              : <bdi>{why}</bdi>
            </li>
          ))}
          {progress.failures.length > FAILURES_SHOWN && <li>…</li>}
        </ul>
      )}
      {progress && progress.notes.length > 0 && (
        <ul class="plain">
          {progress.notes.slice(0, FAILURES_SHOWN).map(({ m, why }) => (
            <li key={m.id + why}>
              <a href={`/monitors/${m.id}`}>
                <bdi>{m.name}</bdi>
              </a>
              : <bdi>{why}</bdi>
            </li>
          ))}
          {progress.notes.length > FAILURES_SHOWN && <li>…</li>}
        </ul>
      )}
      <div class="l-buttons">
        {chosen.length > 0 && !job?.running && (
          <>
            <b>{t('bulk_selected', { n: number(chosen.length) })}</b>
            {OPERATIONS.filter((o) => may(o.role)).map((o) => (
              <button key={o.title} type="button" aria-expanded={o === open} onClick={() => choose(o === open ? null : o)}>
                {t(o.title)}
              </button>
            ))}
          </>
        )}
        <button type="button" class="l-end" onClick={job?.running ? stop : close}>
          {t(job?.running ? 'bulk_stop' : chosen.length ? 'bulk_deselect' : 'bulk_close')}
        </button>
      </div>
      {open && chosen.length > 0 && <Confirm key={open.title} operation={open} chosen={chosen} run={(values) => run(open, values)} />}
    </section>
  );
}
