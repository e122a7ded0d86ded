// SPDX-License-Identifier: MIT
// What the pages know of the coordinator, and how old that is.
import { batch, computed, signal } from '@preact/signals';
import { get, present, session } from './api.js';
/** @import { AlertHead, Attention, MonitorHead as Monitor, Overview, Probe, Status } from './types' */
/** @import { Reach } from './list/types' */

const STALE_AFTER_MS = 15000;
// The stream has a beat every 5 s. Without it, for example behind a proxy that holds streams back, the page asks by itself.
const BEAT_LATE_MS = 8000;
// After so long, the page asks although the beat says that nothing has changed: a mute may have ended.
const LOOK_ANYWAY_MS = 60000;
// The coordinator writes a sign of life every 10 s. When it has judged nothing for longer, what it says is old.
const JUDGED_LATE_MS = 20000;

export const status = signal(/** @type {Status | null} */ (null));
/** Whom alerts would reach. Customers get this part of the status too. */
export const reach = signal(/** @type {Reach | null} */ (null));
export const monitors = signal(/** @type {Monitor[]} */ ([]));
export const alerts = signal(/** @type {AlertHead[]} */ ([])); // those that are open
export const incidents = signal(/** @type {Overview['incidents']} */ ([])); // those that are open
export const probes = signal(/** @type {Probe[]} */ ([]));
export const regions = signal(/** @type {Map<string, string>} */ (new Map())); // name -> title
export const votes = signal(/** @type {Map<string, Attention>} */ (new Map())); // by id, of monitors that need attention
/** The seats of the monitor ID, if it needs attention. @param {string | null | undefined} id */
export const seatsOf = (id) => votes.value.get(id ?? '')?.seats;
export const ready = signal(false);
export const now = signal(present());
export const heardAt = signal(0);
export const stale = computed(() => heardAt.value > 0 && now.value - heardAt.value > STALE_AFTER_MS);

/** @type {Record<string, number>} */
const RANK = { down: 0, undetermined: 1, degraded: 2, pending: 3, maintenance: 4, paused: 5, up: 6 };
/** The lower, the worse. @param {string} state */
export const rank = (state) => RANK[state] ?? 3;

/** The open alerts of each monitor, by its id. */
export const alerted = computed(() => {
  /** @type {Map<string, AlertHead[]>} */
  const by = new Map();
  for (const a of alerts.value) if (a.monitor) by.set(a.monitor, [...(by.get(a.monitor) ?? []), a]);
  return by;
});

/** A customer knows shared probes by their regions only. @param {string | undefined} name */
export const probeName = (name) =>
  session.value?.organizations === null || probes.value.some((p) => p.name === name && p.organization) ? name : '';

const order = new Intl.Collator(undefined, { numeric: true });

let revision = '';

/** Puts what is new in O into the list of monitors, which stays sorted. @param {Overview} o */
function take(o) {
  const known = new Map(o.whole ? [] : monitors.value.map((m) => [m.id, m]));
  const moved = o.monitors.some((m) => known.get(m.id)?.name !== m.name);
  // After a restart, the state is pending until votes arrive, while the label has the outage that is still open.
  for (const m of o.monitors) known.set(m.id, m.label === 'down' ? { ...m, state: 'down' } : m);
  if (known.size !== o.total) return false; // some were removed
  if (o.whole || o.monitors.length) {
    const list = [...known.values()];
    monitors.value = moved ? list.sort((x, y) => order.compare(x.name, y.name)) : list;
  }
  alerts.value = o.alerts;
  incidents.value = o.incidents;
  votes.value = new Map(o.attention.map((a) => [a.monitor, a]));
  revision = o.revision;
  return true;
}

/** @param {Status} s */
function takeStatus(s) {
  status.value = session.value?.organizations === null ? s : null; // customers are not told how the coordinator is
  reach.value = /** @type {Reach} */ (s.notifications);
}

/** The mark of the beat does not cover the status, such as a refused reload or a failing channel. */
async function lookAtStatus() {
  const who = session.value,
    s = await get('/status').catch(() => null);
  if (s && session.value === who) batch(() => takeStatus(s));
}

/** What has changed since the last look, or everything. */
async function look() {
  const askedAt = present(),
    who = session.value;
  const [o, p, s] = await Promise.all([get(revision ? `/overview?since=${revision}` : '/overview'), get('/probes'), get('/status')]);
  if (session.value !== who) return; // somebody else has logged in meanwhile
  const idle = Date.parse(o.at) - Date.parse(o.judged_at);
  batch(() => {
    if (!take(o)) {
      revision = '';
      refresh();
      return;
    }
    takeStatus(s);
    probes.value = p.items;
    heardAt.value = askedAt - (idle > JUDGED_LATE_MS ? idle : 0);
    now.value = present();
    ready.value = true;
  });
}

/** The request that is under way, and the one that follows it. @type {Promise<void> | null} */
let current = null;
/** @type {Promise<void> | null} */
let next = null;
let lookedAt = 0;

/** Brings everything up to date. Calls during a request share one more request, and wait for that. @returns {Promise<void>} */
export async function refresh() {
  if (!session.value) return;
  if (current) {
    next ??= current.then(() => {
      next = null;
      return refresh();
    });
    return next;
  }
  lookedAt = present();
  current = look()
    .catch(() => {}) // the page says itself that it grows old
    .then(() => {
      current = null;
    });
  return current;
}

/** The mark of the beat that came with the last look: while it stays, no state or setting has changed. */
let mark = '';

/** @param {MessageEvent<string>} event */
function beat(event) {
  /** @type {{ at: string, judged_at: string, mark?: string }} */
  const said = JSON.parse(event.data);
  const isFresh = Date.parse(said.at) - Date.parse(said.judged_at) < JUDGED_LATE_MS;
  const isSame = said.mark !== undefined && said.mark === mark && ready.value && !stale.value;
  if (isSame && isFresh && present() - lookedAt < LOOK_ANYWAY_MS) {
    heardAt.value = present();
    lookAtStatus();
    return;
  }
  const heard = heardAt.value;
  refresh().then(() => {
    if (heardAt.value > heard) mark = said.mark ?? '';
  });
}

const EVENTS = ['opened', 'closed', 'changed', 'acknowledged', 'commented', 'reopened'];
/** @type {EventSource | undefined} */
let stream;

/**
 * Follows the alerts while the page can be seen. A browser has six connections to one host for all its windows, and keeps those of pages
 * that were left: further pages would wait for ever.
 */
function listen() {
  stream?.close();
  if (document.hidden || !session.value) return;
  stream = new EventSource('/api/v1/stream');
  stream.addEventListener('beat', beat);
  for (const type of EVENTS) stream.addEventListener(`alert.${type}`, refresh);
}

/** Another key may see less: nothing of what the last one saw may stay. */
function forget() {
  revision = '';
  mark = '';
  batch(() => {
    ready.value = false;
    status.value = null;
    reach.value = null;
    monitors.value = [];
    alerts.value = [];
    incidents.value = [];
    probes.value = [];
    votes.value = new Map();
    heardAt.value = 0;
  });
}

/** Begins when somebody has logged in, and goes on for as long as the page is open. */
export function start() {
  session.subscribe((who) => {
    listen();
    if (!who) return;
    forget();
    refresh();
    get('/regions')
      .then((list) => {
        regions.value = new Map(list.items.map((/** @type {{ name: string, title?: string }} */ r) => [r.name, r.title ?? r.name]));
      })
      .catch(() => {});
  });
  setInterval(() => {
    now.value = present();
    if (now.value - Math.max(heardAt.value, lookedAt) > BEAT_LATE_MS) refresh();
  }, 1000);
  addEventListener('visibilitychange', () => {
    listen();
    if (!document.hidden) refresh();
  });
}
