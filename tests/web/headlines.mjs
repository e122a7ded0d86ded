// SPDX-License-Identifier: MIT
// usage: node headlines.mjs FOLDER    gives responses of a coordinator to the store of the dashboard in FOLDER, and reads the headlines.
import { deepEqual } from 'node:assert/strict';
import { resolve } from 'node:path';
import { build } from 'esbuild';
import { bundleOptions } from './bundle.mjs';

const folder = resolve(process.argv[2]);
const contents = `export * from './store.js'; export { session } from './api.js'; export * from './home/headline.js';
  export { headline as regionsHeadline } from './regions/status.js';`;
const { outputFiles } = await build({
  ...bundleOptions(folder),
  entryPoints: [],
  splitting: false,
  stdin: { contents, resolveDir: folder },
});

const at = new Date().toISOString();
/** By the path below /api/v1. @type {Record<string, object>} */
const responses = { '/status': { notifications: {}, reloads: [] } };
/** @type {Record<string, (event: { data: string }) => void>} */
const listeners = {};
Object.assign(globalThis, {
  location: new URL('http://localhost/?lang=en'),
  document: { hidden: false },
  addEventListener() {},
  setInterval() {},
  EventSource: class {
    /** @param {string} type @param {() => void} listener */
    addEventListener(type, listener) {
      listeners[type] = listener;
    }
    close() {}
  },
  fetch: async (/** @type {string} */ url) => {
    const body = responses[url.replace(/^\/api\/v1|\?.*/g, '')] ?? { items: [] };
    return { ok: true, headers: new Headers(), json: async () => body };
  },
});
// Node.js has it only from version 21.
Map.groupBy ??= () => new Map();
const page = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
/** The responses need no input or output, so all that follows from them is done by the next turn. */
const settle = () => new Promise(setImmediate);

/** Each monitor is a letter, and has an alert of the kind ALERT. @param {{ state: string, label?: string, alert?: string }[]} list */
async function show(list) {
  const monitors = list.map((m, i) => ({ id: `${i}`, name: 'abc'[i], organization: 'default', label: m.state, ...m })),
    alerts = monitors.flatMap((m) => (m.alert ? { monitor: m.id, kind: m.alert } : []));
  responses['/overview'] = { at, judged_at: at, whole: true, total: list.length, monitors, alerts, incidents: [], attention: [] };
  await page.refresh();
}

page.session.value = { name: 'admin', role: 'operator', organizations: null };
const restarted = { state: 'pending', label: 'down', alert: 'down' },
  fromTokyo = { state: 'up', failing_regions: ['tokyo'] };
for (const [list, text] of [
  [[{ state: 'up' }], 'Everything is up'],
  [[{ state: 'pending' }], 'Nothing is down'],
  [[restarted, { state: 'pending' }], 'a is down'],
  [[{ state: 'pending', label: 'flapping', alert: 'flapping' }], 'The state of a is undetermined'],
  [[{ state: 'maintenance', alert: 'down' }], 'a is down'],
  [[{ state: 'maintenance', alert: 'slow', failing_regions: ['tokyo'] }], 'Nothing is down'],
  [[{ state: 'up', label: 'recovering', alert: 'down' }], 'Nothing is down'],
  [[fromTokyo, fromTokyo], '2 monitors fail from tokyo'],
  [[fromTokyo, { state: 'up', failing_regions: ['oslo'] }], '2 monitors fail from oslo, tokyo'],
  [[{ state: 'degraded', label: 'partly_down', alert: 'addresses' }], '1 monitor is partly down'],
]) {
  await show(list);
  deepEqual(page.headline(page.monitors.value), text, JSON.stringify(list));
}
await show([restarted, { state: 'pending' }]);
deepEqual(page.countStates(page.monitors.value), { down: 1, pending: 1 });

/** @param {string} name @param {number} monitors @param {number} failing @param {number} count of those that fail only there */
const region = (name, monitors, failing, count, trouble = 'none') => ({
  ...{ name, monitors, failing, trouble },
  without_result: 0,
  probes: { voting: 1 },
  failing_only_here: { count },
});
for (const [list, text] of [
  [[region('oslo', 1, 0, 0), region('tokyo', 1, 0, 0)], 'No region has a problem'],
  [[region('oslo', 5, 1, 0), region('tokyo', 5, 1, 0)], 'No region has a problem'],
  [[region('oslo', 1, 0, 0), region('tokyo', 1, 1, 1)], '1 monitor fails from tokyo'],
  [[region('oslo', 5, 0, 1), region('tokyo', 5, 3, 3, 'failing')], 'A problem in tokyo'],
  [[region('tokyo', 1, 1, 0)], 'Regions'],
])
  deepEqual(page.regionsHeadline(list), text, JSON.stringify(list));

// A beat that has the mark of the last one still brings the status up to date.
page.start();
for (const reloads of [[], [], [{ refused: true }]]) {
  responses['/status'] = { notifications: {}, reloads };
  listeners.beat({ data: JSON.stringify({ at, judged_at: at, mark: 'same' }) });
  await settle();
  deepEqual(page.status.value.reloads, reloads);
}
