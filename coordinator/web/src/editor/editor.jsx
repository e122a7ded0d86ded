// SPDX-License-Identifier: MIT
// The editor of one monitor, new or stored, as a form or as YAML. What the form does not show stays as it is.
import { Play } from 'lucide';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Refused, get, send, unlessChanged } from '../api.js';
import { useDraft } from '../draft/draft.js';
import { EditorFrame } from '../draft/frame.jsx';
import { same } from '../draft/merge.js';
import { awaitFirstResults } from '../draft/first_results.js';
import { showWarnings } from '../draft/warnings.js';
import { PATIENCE_MS } from '../forms/form.jsx';
import { isObject, loadSchemas, writable } from '../forms/schemas.js';
import { duration, has, moment, t } from '../i18n.js';
import { go } from '../place.js';
import { now } from '../store.js';
import { StateIcon } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Panel } from '../ui/panel.jsx';
import { MonitorFields, defaultName } from './fields.jsx';
import { addSilentRoute, addsSilentRoute, isOfLabel } from './silence.jsx';
import { TrialResult, isSameCheck, tally, useTrial } from './trial.jsx';
import { Plan, YamlText, format, withParsed } from './yaml.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { DraftOf } from '../draft/draft.js' */
/** @import { JsonObject, Schema } from '../forms/types' */
/** @import { EditedMonitor, Monitor, Rehearsal } from '../types' */

/** @typedef {[Rehearsal, Rehearsal]} Played with the changes, and without */

/** The alerts that there would have been, beside those of the monitor as it is. @param {{ played: Played }} props */
const Rehearsed = ({ played: [would, is] }) => (
  <div role="status">
    <p>{would.votes ? t('rehearsed', { from: moment(would.from, now.value), n: would.total, is: is.total }) : t('no_results')}</p>
    {would.not_replayed && <p>{would.not_replayed}</p>}
    <ul class="plain">
      {would.alerts.slice(-20).map((a) => (
        <li key={a.kind + a.opened_at}>
          <StateIcon state={a.severity} /> {has(`k_${a.kind}`) ? t(`k_${a.kind}`) : a.kind} · {moment(a.opened_at, now.value)} ·{' '}
          {a.closed_at ? duration(Date.parse(a.closed_at) - Date.parse(a.opened_at)) : t('open')}
        </li>
      ))}
    </ul>
  </div>
);

/** MONITOR with `type` and `target` in place of a short form such as `http: URL`. @param {EditedMonitor} monitor */
async function longForm(monitor) {
  const types = (await loadSchemas()).monitor.properties?.type.enum ?? [];
  const type = isObject(monitor) && types.find((name) => name === monitor.type || (name in monitor && !monitor.type && !monitor.target));
  if (!type) throw new Refused({ detail: t('editor_no_type', { types: types.join(', ') }) });
  if (monitor.type) return monitor;
  const { [type]: target, ...rest } = /** @type {JsonObject} */ (monitor);
  return /** @type {EditedMonitor} */ ({ name: rest.name, type, target, ...rest });
}

/** What saving MONITOR would do. @param {EditedMonitor} monitor @param {Monitor | undefined} stored @returns {Promise<import('./yaml.jsx').Planned>} */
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

/** A new MONITOR with the name that its form shows as the placeholder. @param {EditedMonitor} monitor */
function named(monitor) {
  if (!isObject(monitor) || monitor.name || typeof monitor.target !== 'string') return monitor;
  const { name: _, ...rest } = monitor;
  return /** @type {EditedMonitor} */ ({ name: defaultName(monitor), ...rest });
}

/** @type {<T>(text: string, use: (value: EditedMonitor) => Promise<T>) => Promise<T>} */
const parse = (text, use) => withParsed({ text }, use);

/** @param {Monitor} saved @param {string[]} [known] */
function warnOf(saved, known) {
  awaitFirstResults([saved]);
  return showWarnings(saved, { key: `monitors/${saved.id}`, subject: saved.name, known });
}

/** The editor stays open. It would repeat the warnings, and has its own notice for the label `notify`. @param {Monitor} saved */
const warnOfEdit = (saved) => ({ ...warnOf(saved, ['notify']), warnings: undefined });

/** The draft of a monitor that does not exist yet. @param {string} key @param {EditedMonitor} first */
export const useNewDraft = (key, first) =>
  useDraft({
    key,
    first,
    schema: 'monitor',
    parse,
    store: (monitor) => addSilentRoute(monitor).then(() => send('POST', '/monitors', named(monitor)).then(warnOf)),
    saved: ({ id }) => go(`/monitors/${id}`),
  });

/** An option that turns a default off stays null, which a request may have too. @param {Schema} schema @param {Monitor} stored */
export const editable = (schema, stored) => /** @type {EditedMonitor} */ (writable(schema, stored));

/** @param {Schema} schema @param {Monitor} stored @param {(response: Monitor) => void} saved */
export const useStoredDraft = (schema, stored, saved) =>
  useDraft({
    key: `monitors/${stored.id}`,
    first: editable(schema, stored),
    schema: 'monitor',
    words: `${stored.type}.monitor`,
    parse,
    read: () => get(`/monitors/${stored.id}`),
    editable: (latest) => editable(schema, latest),
    store: (monitor, latest) =>
      addSilentRoute(monitor, latest).then(() =>
        send('PUT', `/monitors/${stored.id}`, monitor, PATIENCE_MS, unlessChanged(latest)).then(warnOfEdit),
      ),
    saved,
  });

/**
 * The value of DRAFT is a monitor, or its YAML. With CHECK_FIRST, it is checked at once. CHILDREN are shown while nothing is changed.
 * @param {{ draft: DraftOf<EditedMonitor, string>, schema: Schema, stored?: Monitor, checkFirst?: boolean, children?: ComponentChildren }} props
 */
export function Editor({ draft, schema, stored, checkFirst, children }) {
  const { value, write, refusal } = draft,
    isText = typeof value === 'string';
  const trial = useTrial(stored?.id),
    texts = useRef(/** @type {Map<string, EditedMonitor>} */ (new Map())).current, // the monitors of the YAML that was generated or checked
    [result, setResult] = useState(/** @type {{ of?: unknown, view?: ComponentChildren }} */ ({}));
  const complete = stored ? (/** @type {EditedMonitor} */ x) => x : named,
    monitor = isText ? texts.get(value) : value,
    { checked } = trial;
  const current = Boolean(checked && monitor && isSameCheck(checked.monitor, monitor)),
    down = checked && current && tally(checked.seen, 'down'),
    canCheck = monitor?.type !== 'heartbeat';
  const offers =
    checked && /** @type {const} */ (['type', 'target', 'request']).every((key) => same(checked.monitor[key], monitor?.[key]))
      ? checked
      : {};

  // A check can take a minute, so the form stays usable meanwhile.
  /** @param {EditedMonitor | string} entered */
  function check(entered) {
    const start = (/** @type {EditedMonitor} */ x) => {
      if (typeof entered === 'string') texts.set(entered, x);
      return trial.start(complete(x));
    };
    refusal.fail(null);
    (typeof entered === 'string' ? parse(entered, start) : start(entered)).catch(refusal.fail);
  }
  useEffect(() => {
    if (checkFirst) check(value);
  }, []);

  /** A handler that calls USE with the monitor, and shows what that returns. @param {(monitor: EditedMonitor) => Promise<ComponentChildren>} use */
  const action = (use) => async () => {
    const view = await draft.run((x) => use(complete(x)));
    setResult({ of: value, view });
    if (view) setTimeout(() => document.getElementById('outlook')?.scrollIntoView({ block: 'center' }));
  };
  const rehearse = action(async (x) => {
    if (!stored) return null;
    const [would, is] = await Promise.all(
      [x, editable(schema, stored)].map((y) => send('POST', `/monitors/${stored.id}/rehearsal`, y, PATIENCE_MS)),
    );
    return <Rehearsed played={[would, is]} />;
  });
  const toForm = action(async (x) => void write(await longForm(x)));
  const toYaml = action(async (x) => {
    const text = await format(x);
    texts.set(text, x);
    write(text);
    return null;
  });
  const plan = action(async (x) => {
    const item = await dryRun(x, stored);
    return <Plan items={[{ ...item, warnings: item.warnings?.filter((w) => !(isOfLabel(w) && addsSilentRoute(x, stored))) }]} />;
  });
  /** @param {string} label @param {() => Promise<void>} open @param {boolean} pressed */
  const tab = (label, open, pressed) => (
    <Button compact disabled={draft.busy} aria-pressed={pressed} onClick={pressed ? undefined : () => void open()}>
      {label}
    </Button>
  );
  const checkButton = canCheck && (
      <Button icon={Play} disabled={draft.busy} onClick={() => check(value)}>
        {t('new_look')}
      </Button>
    ),
    seen = canCheck && <TrialResult seen={checked?.seen} current={current} running={trial.running} />;
  const preview = (
    <Panel title={t('editor_preview')} description={t('editor_dry_run_hint')}>
      <div class="cluster">
        <Button disabled={draft.busy} onClick={plan}>
          {t('editor_dry_run')}
        </Button>
        {canCheck && stored && (
          <Button disabled={draft.busy} onClick={rehearse}>
            {t('rehearse')}
          </Button>
        )}
      </div>
      <div id="outlook">
        {result.of === value && result.view}
        {!draft.dirty && children}
        {down && down.n > 0 && <Callout tone="down">{t('down_now', down)}</Callout>}
      </div>
    </Panel>
  );
  return (
    <EditorFrame draft={draft} button={t(stored ? 'save' : 'watch_it')}>
      <div class="editor-tabs">
        {tab(t('editor_form'), toForm, !isText)}
        {tab('YAML', toYaml, isText)}
      </div>
      {isText ? (
        <div class="editor-columns">
          <Panel>
            <YamlText text={value} write={write} hint={t('editor_yaml_hint')} />
            {checkButton}
          </Panel>
          {seen}
          {preview}
        </div>
      ) : (
        <MonitorFields
          {...{ schema, value, write, refusal, offers }}
          id={stored?.id}
          stored={stored && editable(schema, stored)}
          check={canCheck ? check : undefined}
          button={checkButton}
          result={seen}
        >
          {preview}
        </MonitorFields>
      )}
    </EditorFrame>
  );
}
