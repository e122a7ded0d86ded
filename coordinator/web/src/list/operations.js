// SPDX-License-Identifier: MIT
// What a bulk action requests. The requests are independent, so some may fail while others succeed.
import { get, send, unlessChanged } from '../api.js';
import { t } from '../i18n.js';
import { chunks } from './figures.js';
/** @import { Api, Input, MonitorHead as Monitor, Role } from '../types' */
/** @import { Period } from '../monitor/action_dialogs.jsx' */
/** @import { Failure } from './types' */

const AT_ONCE = 3; // a browser has six connections, and the page needs some
const COVERED_MAX = 1000; // monitors of one mute or maintenance

/** @typedef {{ period: Period, labels?: Record<string, string>, unlabel?: string[], service?: string, interval: string, withFiles: boolean }} Values of the form */
/**
 * @typedef {object} Operation
 * @property {string} title
 * @property {Role} role
 * @property {boolean} [lasts] The form asks for how long, and why.
 * @property {string} [hint]
 * @property {boolean} [together] One request covers many monitors of an organization.
 * @property {boolean} [edits] The next apply of a file would undo it.
 * @property {boolean} [retried] A monitor that the API rejects may be accepted after the others are done.
 * @property {(batch: Monitor[], values: Values, note: (m: Monitor, why: string) => void) => Promise<unknown>} run
 */

/** The definition of M, unless it comes from a file that the user wants to respect. @param {Monitor} m @param {Values} values */
async function read(m, values) {
  const stored = await get(`/monitors/${m.id}`);
  if (stored.source && !values.withFiles) throw new Error(t('bulk_from_file', { source: stored.source }));
  return stored;
}

/** @param {(stored: Api<'monitor'>, values: Values) => object} changes @returns {Operation['run']} */
const edit =
  (changes) =>
  async ([m], values, note) => {
    const stored = await read(m, values);
    const { warnings = [] } = await send(
      'PUT',
      `/monitors/${m.id}`,
      /** @type {Input<'monitor'>} */ ({ ...stored, ...changes(stored, values) }),
      undefined,
      unlessChanged(stored),
    );
    for (const { message } of warnings) note(m, message);
  };

/** @param {Api<'monitor'>} stored @param {Values} values */
function labelled(stored, { labels, unlabel = [] }) {
  const kept = Object.entries(stored.labels ?? {}).filter(([name]) => !unlabel.includes(name));
  return { labels: { ...Object.fromEntries(kept), ...labels } };
}

/** @param {Monitor[]} batch @param {Values} values */
const covering = (batch, { period }) => ({ organization: batch[0].organization, monitors: batch.map((m) => m.id), ...period });

/** @type {Operation[]} */
export const OPERATIONS = [
  {
    title: 'pause',
    role: 'editor',
    lasts: true,
    hint: 'bulk_pause_hint',
    run: ([m], { period }) => send('POST', `/monitors/${m.id}/pause`, { ...period, keep_longer: true }),
  },
  {
    title: 'resume',
    role: 'editor',
    async run([m], _, note) {
      const { pause } = await send('POST', `/monitors/${m.id}/resume`, { keep_discovery: true });
      if (pause) note(m, t('bulk_stays_paused'));
    },
  },
  {
    title: 'mute',
    role: 'responder',
    lasts: true,
    hint: 'bulk_mute_hint',
    together: true,
    run: (batch, values) => send('POST', '/mutes', covering(batch, values)),
  },
  {
    title: 'maintenance',
    role: 'responder',
    lasts: true,
    hint: 'bulk_maintenance_hint',
    together: true,
    run: (batch, values) => send('POST', '/maintenances', covering(batch, values)),
  },
  { title: 'bulk_label', role: 'editor', hint: 'bulk_label_hint', edits: true, run: edit(labelled) },
  { title: 'list_service', role: 'editor', hint: 'bulk_service_hint', edits: true, run: edit((_, { service }) => ({ service })) },
  { title: 'interval', role: 'editor', edits: true, run: edit((_, { interval }) => ({ interval })) },
  {
    title: 'remove',
    role: 'editor',
    hint: 'bulk_remove_hint',
    edits: true,
    // A parent cannot be removed before its dependents. Only the API knows which monitors the names of parents refer to.
    retried: true,
    async run([m], values, note) {
      const stored = await read(m, values),
        { warnings } = await get(`/monitors/${m.id}/removal-warnings`);
      await send('DELETE', `/monitors/${m.id}`, undefined, undefined, unlessChanged(stored));
      for (const { message } of warnings) note(m, message);
    },
  },
];

/** @param {Operation} operation @param {Monitor[]} list */
function batchesOf(operation, list) {
  if (!operation.together) return chunks(list, 1);
  const names = [...new Set(list.map((m) => m.organization))];
  return names.flatMap((name) =>
    chunks(
      list.filter((m) => m.organization === name),
      COVERED_MAX,
    ),
  );
}

/** @typedef {{ total: number, done: Monitor[], failures: Failure[], notes: Failure[], stopped: boolean }} Progress */

/**
 * Runs OPERATION on LIST until PROGRESS is stopped. PROGRESS is updated in place, and then CHANGED is called.
 * @param {Operation} operation @param {Monitor[]} list @param {Values} values @param {Progress} progress @param {() => void} changed
 */
export async function runOn(operation, list, values, progress, changed) {
  const batches = batchesOf(operation, list),
    doneBefore = progress.done.length;
  /** @type {Failure[]} */
  const rejected = [];
  const note = (/** @type {Monitor} */ m, /** @type {string} */ why) => progress.notes.push({ m, why });
  let next = 0;
  const work = async () => {
    while (next < batches.length && !progress.stopped) {
      const batch = batches[next++];
      await operation.run(batch, values, note).then(
        () => progress.done.push(...batch),
        (x) => (operation.retried && x.mistakes?.length ? rejected : progress.failures).push(...batch.map((m) => ({ m, why: x.message }))),
      );
      changed();
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  if (rejected.length && progress.done.length > doneBefore)
    await runOn(
      operation,
      rejected.map(({ m }) => m),
      values,
      progress,
      changed,
    );
  else progress.failures = progress.failures.concat(rejected);
}
