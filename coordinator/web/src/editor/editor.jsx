// SPDX-License-Identifier: MIT
// The editor of one monitor, new or stored, as a form or as YAML. What the form does not show stays as it is.
import { useState } from 'preact/hooks';
import { Refused, send, unlessChanged } from '../api.js';
import { Form, PATIENCE_MS, Seen, useRefusal } from '../form.jsx';
import { hasRedacted, isObject, loadSchemas } from '../forms/schemas.js';
import { duration, has, lang, moment, t } from '../i18n.js';
import { Mark } from '../marks.jsx';
import { now } from '../store.js';
import { MonitorFields } from './fields.jsx';
import { Plan, YamlText, format, withParsed } from './yaml.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Json } from '../forms/types' */
/** @import { Rehearsal, Trial } from '../types' */

/** @typedef {[Rehearsal, Rehearsal]} Played with the changes, and without */

/** What probes see of MONITOR now. @param {object} monitor @returns {Promise<Trial>} */
export const tryOut = (monitor) => send('POST', `/trial?lang=${lang.value}`, monitor, PATIENCE_MS);

/** The alerts that there would have been, beside those of the monitor as it is. @param {{ played: Played }} props */
const Rehearsed = ({ played: [would, is] }) => (
  <div role="status">
    <p>{would.votes ? t('rehearsed', { from: moment(would.from, now.value), n: would.total, is: is.total }) : t('no_results')}</p>
    {would.not_replayed && <p>{would.not_replayed}</p>}
    <ul class="plain">
      {would.alerts.slice(-20).map((a) => (
        <li key={a.kind + a.opened_at}>
          <Mark state={a.severity === 'critical' ? 'down' : a.severity === 'unknown' ? 'undetermined' : 'degraded'} />
          {has(`k_${a.kind}`) ? t(`k_${a.kind}`) : a.kind} · {moment(a.opened_at, now.value)} ·{' '}
          {a.closed_at ? duration(Date.parse(a.closed_at) - Date.parse(a.opened_at)) : t('open')}
        </li>
      ))}
    </ul>
  </div>
);

/** MONITOR with `type` and `target` in place of a short form such as `http: URL`. @param {Json} monitor */
async function longForm(monitor) {
  const types = (await loadSchemas()).monitor.properties?.type.enum ?? [];
  const type = isObject(monitor) && types.find((name) => name === monitor.type || (name in monitor && !monitor.type && !monitor.target));
  if (!type) throw new Refused({ detail: t('editor_no_type', { types: types.join(', ') }) });
  if (monitor.type) return monitor;
  const { [type]: target, ...rest } = monitor;
  return { name: rest.name, type, target, ...rest };
}

/** What saving MONITOR would do. @param {Json} monitor @param {Json} stored @returns {Promise<import('./yaml.jsx').Planned>} */
async function dryRun(monitor, stored) {
  if (stored) {
    const plan = await send('POST', `/monitors/${stored.id}/dry-run`, monitor);
    return { ...plan, name: stored.name, kind: plan.changes.length ? 'update' : 'unchanged' };
  }
  const { items } = await send('POST', '/apply', { monitors: [monitor], dry_run: true }).catch((/** @type {Refused} */ refused) => {
    for (const mistake of refused.mistakes) mistake.path = mistake.path.replace(/^monitors\[0\]\.?/, '');
    throw refused;
  });
  if (items[0].kind !== 'create') throw new Refused({ errors: [{ path: 'name', message: t('editor_exists') }] });
  return items[0];
}

/**
 * FIRST is the monitor at the beginning, and STORED the response that it came from. CHILDREN are shown until something is changed.
 * @param {{ first: Json, stored?: Json, seen?: Trial, addresses?: number, saved: (monitor: Json) => unknown, children?: ComponentChildren }} props
 */
export function Editor({ first, stored, seen: firstSeen, addresses, saved, children }) {
  const [value, write] = useState(first),
    [text, type] = useState(/** @type {string | null} */ (null)), // null: the form is shown
    [seen, see] = useState(firstSeen),
    [result, show] = useState(/** @type {{ of: unknown, view: ComponentChildren }} */ ({ of: first, view: children })),
    [busy, work] = useState(false),
    refusal = useRefusal();
  const draft = text ?? value,
    down = seen?.results.filter((r) => r.verdict === 'down').length ?? 0;

  /** A handler that calls USE with the monitor, and shows what that returns. @param {(monitor: Json) => Promise<any>} use */
  const action = (use) => () => {
    refusal.fail(null);
    work(true);
    (text === null ? use(value) : withParsed({ text }, use))
      .then((view) => show({ of: draft, view }), refusal.fail)
      .finally(() => work(false));
  };
  const save = action(async (monitor) => {
    if (stored) await saved(await send('PUT', `/monitors/${stored.id}`, monitor, PATIENCE_MS, unlessChanged(stored)));
    else await saved(await send('POST', '/monitors', monitor));
  });
  const check = action(async (monitor) => {
    see(await tryOut(monitor));
    setTimeout(() => document.getElementById('seen')?.scrollIntoView({ block: 'center' }));
  });
  const rehearse = action(async (monitor) => {
    const [would, is] = await Promise.all([monitor, stored].map((x) => send('POST', `/monitors/${stored.id}/rehearsal`, x, PATIENCE_MS)));
    return <Rehearsed played={[would, is]} />;
  });
  const toForm = action(async (monitor) => {
    write(await longForm(monitor));
    type(null);
  });
  const toYaml = action(async (monitor) => type(await format(monitor)));
  const plan = action(async (monitor) => <Plan items={[await dryRun(monitor, stored)]} />);
  /** @param {string} label @param {() => void} onClick @param {boolean} [pressed] */
  const button = (label, onClick, pressed) => (
    <button type="button" disabled={busy} aria-pressed={pressed} onClick={pressed ? undefined : onClick}>
      {label}
    </button>
  );
  return (
    <>
      {seen && <Seen seen={seen} busy={busy} />}
      <p class="switch">
        {button(t('editor_form'), toForm, text === null)}
        {button('YAML', toYaml, text !== null)}
      </p>
      <Form refusal={refusal} submit={save}>
        {text === null ? (
          <MonitorFields {...{ value, write, refusal, addresses }} />
        ) : (
          <YamlText text={text} write={type} hint={t('editor_yaml_hint')} />
        )}
        {down > 0 && <p class="t-down">{t('down_now', { n: down, of: seen?.results.length ?? 0 })}</p>}
        <p class="tools">
          <button type="submit" class="main" disabled={busy}>
            {t(stored ? 'save' : 'watch_it')}
          </button>
          {button(t('editor_dry_run'), plan)}
          {value.type !== 'heartbeat' && !hasRedacted(draft) && button(t(seen ? 'look_again' : 'check'), check)}
          {value.type !== 'heartbeat' && stored && button(t('rehearse'), rehearse)}
        </p>
        {result.of === draft && result.view}
      </Form>
    </>
  );
}
