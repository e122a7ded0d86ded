// SPDX-License-Identifier: MIT
// People, senders, channels, groups, routes and rotas are items of one document per organization. This file reads and writes it.
import { againIfChanged, get, send } from '../api.js';
import { showWarnings } from '../draft/warnings.js';
import { WAYS } from './contacts.js';
/** @import { List, Receivers, Route } from './types' */

/** What the API accepts. @param {Receivers} r */
export const bodyOf = ({ channels, groups, routes, rotas, people, senders, revision }) => ({
  channels,
  groups,
  routes,
  rotas,
  people,
  senders,
  revision,
});

/** The revision makes the coordinator refuse this if somebody else has changed the document. @param {Receivers} r */
export const store = (r) => send('PUT', `/receivers/${encodeURIComponent(r.organization)}`, bodyOf(r));

/** @param {string} organization @returns {Receivers} */
export const empty = (organization) => ({
  organization,
  revision: 0,
  channels: [],
  groups: [],
  routes: [],
  rotas: [],
  people: [],
  senders: [],
});

/** The latest version of the document. @param {string} organization @returns {Promise<Receivers>} */
export const read = (organization) =>
  get(`/receivers/${encodeURIComponent(organization)}`).catch((refused) => {
    if (!refused.isMissing) throw refused;
    return empty(organization);
  });

/** Stores CHANGED, which was made from BEFORE. @typedef {(changed: Receivers, before: Receivers) => Promise<object>} Save */

/**
 * The fields that the user has confirmed for a changed document, which confirmChange() notes. Its warnings at these would be repetitions.
 * @type {WeakMap<Receivers, string[]>}
 */
export const confirmed = new WeakMap();

/**
 * Shows the warnings of RESPONSE, which has stored CHANGED. They name their items, and their paths are not those of one form.
 * @param {object} response @param {Receivers} changed @param {{ key?: string, subject?: string, known?: string[] }} [options]
 */
export const warnOf = (response, changed, { key, subject, known = [] } = {}) =>
  showWarnings(response, { key, subject, known: [...known, ...(confirmed.get(changed) ?? [])], hasLabels: false });

/** Applies EDIT to the latest version, so that changes to other items do not conflict with it. @param {string} organization @param {(latest: Receivers) => Receivers | Promise<Receivers>} edit @param {Save} [save] */
export const change = (organization, edit, save = store) =>
  againIfChanged(async () => {
    const latest = await read(organization),
      changed = await edit(latest);
    return warnOf(await save(changed, latest), changed);
  });

/** The identifiers that a new item of LIST cannot have. @param {Receivers} r @param {List} list */
export const takenNames = (r, list) =>
  (list === 'routes' ? r.routes : [...r.people, ...r.channels, ...r.groups, ...r.rotas]).map((x) => x.name);

/** The names that REST no longer has after NAME was removed from LIST. @param {Receivers} rest @param {List} list @param {string} name */
const goneWith = (rest, list, name) =>
  list === 'routes' || list === 'senders'
    ? []
    : [name, ...WAYS.map((way) => `${name}.${way}`).filter((x) => !takenNames(rest, list).includes(x))];

/** The first item of REST, a result of without(), that still needs NAME. @param {Receivers} rest @param {List} list @param {string} name */
export function dependentOf(rest, list, name) {
  const gone = goneWith(rest, list, name);
  /** @type {{ list: List, name: string, uses: string[] }[]} */
  const items = [
    ...rest.rotas.map((x) => ({ list: /** @type {const} */ ('rotas'), name: x.name, uses: x.members })),
    ...rest.groups.map((x) => ({ list: /** @type {const} */ ('groups'), name: x.name, uses: x.members })),
    ...rest.people.map((x) => ({ list: /** @type {const} */ ('people'), name: x.name, uses: x.channels ?? [] })),
    ...rest.routes.map((x) => ({
      list: /** @type {const} */ ('routes'),
      name: x.name,
      uses: [x, ...(x.then ?? [])].flatMap((step) => step.to ?? []),
    })),
  ];
  return items.find(({ uses }) => uses.some((x) => gone.includes(x)));
}

/** The items of R that MISTAKES are about, which name them by their positions. @param {Receivers} r @param {import('../types').Mistake[]} mistakes */
export function itemsOf(r, mistakes) {
  const places = new Set(mistakes.flatMap((x) => /^\w+\[\d+\]/.exec(x.path) ?? []));
  return [...places].flatMap((place) => {
    const [list, index] = /** @type {[List, string]} */ (place.split(/[[\]]/)),
      item = r[list]?.[Number(index)];
    return item ? { list, name: String(item.name) } : [];
  });
}

/**
 * R without the item NAME of LIST, and without the references to it. A reference stays, and prevents the change, where
 * a file owns it (SOURCES), or where its removal would leave a group, a rota or a step before another one empty.
 * @param {Receivers} r @param {List} list @param {string} name @param {Receivers['sources']} sources @returns {Receivers}
 */
export function without(r, list, name, sources = {}) {
  const rest = { ...r, [list]: r[list].filter((x) => x.name !== name) };
  if (list === 'routes' || list === 'senders') return rest;
  const gone = goneWith(rest, list, name);
  const others = (/** @type {string[]} */ names) => names.filter((x) => !gone.includes(x));
  const othersIfAny = (/** @type {string[]} */ names) => (others(names).length ? others(names) : names);
  /** @template {{ name: string }} T @param {List} kind @param {T[]} items @param {(item: T) => T | []} edit */
  const each = (kind, items, edit) => items.flatMap((item) => (sources[`${kind}/${item.name}`] ? item : edit(item)));
  /** @param {Route} route @returns {Route | []} */
  const routeWithout = (route) => {
    if (!route.to?.length) return route; // a silent one
    const steps = (route.then ?? []).slice(0, (route.then ?? []).findLastIndex((step) => others(step.to).length) + 1);
    if (steps.length === 0 && others(route.to).length === 0) return [];
    return withSteps(
      { ...route, to: othersIfAny(route.to) },
      steps.map((step) => ({ ...step, to: othersIfAny(step.to) })),
    );
  };
  return {
    ...rest,
    routes: each('routes', rest.routes, routeWithout),
    groups: each('groups', rest.groups, (group) => ({ ...group, members: othersIfAny(group.members) })),
    rotas: each('rotas', rest.rotas, (rota) => ({ ...rota, members: othersIfAny(rota.members) })),
    people: each('people', rest.people, (person) => ({ ...person, channels: others(person.channels ?? []) })),
  };
}

/** @param {Route} route @param {NonNullable<Route['then']>} steps @returns {Route} */
// biome-ignore lint/suspicious/noThenProperty: the API calls the steps so, and a list makes no thenable
export const withSteps = (route, steps) => ({ ...route, then: steps });
