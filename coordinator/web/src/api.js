// SPDX-License-Identifier: MIT
// Requests to the coordinator, whose cookie says who is asking, and the log-in that sets this cookie.
import { signal } from '@preact/signals';
import { lang, t, withLocalTimes } from './i18n.js';
import { pathWords } from './labels.js';
import { forgetChoices, noteLostResponse, retryHeaders } from './retries.js';
/** @import { BodyOf, ItemOf, Known, Method, ResponseOf } from './operations' */
/** @import { List, Mistake, Role, Session } from './types' */

/** Who is logged in; null: the browser has no session, or it has ended; undefined: not known yet. */
export const session = signal(/** @type {Session | null | undefined} */ (undefined));
const PATIENCE_MS = 15000;
/** The coordinator's clock minus the viewer's, in milliseconds: ages must be right on a computer whose clock is wrong. */
let skew = 0;
export const present = () => Date.now() + skew;

/** @param {Mistake[]} mistakes */
export const inWords = (mistakes) => mistakes.map((x) => (x.path ? `${pathWords(x.path)}: ${x.message}` : x.message)).join('\n');

/** The writer of YAML needs times in the form that it has there. @param {string} message */
const localized = (message) => (textEditors ? message : withLocalTimes(message, 0));

/** A request was refused: the message is the coordinator's own sentence, or all mistakes in what was sent. */
export class Refused extends Error {
  /** @param {{ type?: string, status?: number, detail?: string, errors?: Mistake[] }} answer */
  constructor({ type, status, detail = '', errors: given = [] }) {
    const errors = given.map((x) => ({ ...x, message: localized(x.message) }));
    const isChanged = type === 'urn:quorate:problem:changed-meanwhile' || errors.some((x) => x.path === 'revision');
    super(isChanged ? t('changed_meanwhile') : inWords(errors) || localized(detail));
    this.mistakes = isChanged ? [] : errors;
    /** Somebody else has changed the object since it was read. The coordinator's message is meant for programs. */
    this.isChanged = isChanged;
    /** No response says whether the change was made. */
    this.isLost = false;
    this.isMissing = status === 404;
    /** Single sign-on says who it is, but this person has no key. */
    this.isStranger = type === 'urn:quorate:problem:unknown-user';
    /** The change is in effect, but the database does not have it yet: the request has to be repeated. */
    this.isUnstored = type === 'urn:quorate:problem:not-stored';
  }
}

/** @type {WeakMap<object, string>} */
const tags = new WeakMap();
/** The headers of a change that is made only if nobody else has changed OBJECT since it was read. @param {object} object */
export const unlessChanged = (object) => ({ 'If-Match': tags.get(object) ?? '' });

/** Repeats CHANGE, which reads an object and writes it, if somebody else has written in between. @template T @param {() => Promise<T>} change @returns {Promise<T>} */
export const againIfChanged = (change, attempts = 3) =>
  change().catch((refused) => {
    if (!refused.isChanged || attempts === 1) throw refused;
    forgetChoices();
    return againIfChanged(change, attempts - 1);
  });

let textEditors = 0;
/** While ACTION runs, errors name keys and syntax, as the writer of YAML needs. Otherwise they speak of a form. @template T @param {() => Promise<T>} action */
export function withFileWording(action) {
  textEditors++;
  return action().finally(() => textEditors--);
}

/** @param {Response} answer */
function readClock(answer) {
  const date = Date.parse(answer.headers.get('date') ?? '');
  if (date && Math.abs(date - present()) > 1500) skew = date - Date.now();
}

/**
 * The types of the body and of the response follow from the method and the path, so write the path as one literal or template.
 * @template {Method} M
 * @template {string} P
 * @param {M} method
 * @param {Known<M, P>} path below /api/v1
 * @param {BodyOf<M, P>} [body]
 * @param {number} [patienceMs]
 * @param {Record<string, string>} [more] headers
 * @returns {Promise<ResponseOf<M, P>>}
 */
export async function send(method, path, body, patienceMs = PATIENCE_MS, more = {}) {
  const text = body && JSON.stringify(body),
    retry = method === 'POST' || method === 'PUT' ? await retryHeaders(`${method} ${path} ${text}`) : {};
  /** The change may have been made. @param {ConstructorParameters<typeof Refused>[0]} problem */
  const lost = (problem) => {
    noteLostResponse();
    return Object.assign(new Refused(problem), { isLost: true });
  };
  const answer = await fetch(`/api/v1${path}`, {
    method,
    headers: {
      'Accept-Language': textEditors ? lang.value : `${lang.value}-x-form`,
      ...(body && { 'Content-Type': 'application/json' }),
      ...retry,
      ...more,
    },
    body: text,
    referrerPolicy: 'strict-origin', // under the page's no-referrer, a browser may send Origin: null, which is refused
    signal: AbortSignal.timeout(patienceMs),
  }).catch(() => {
    throw lost({ detail: t('no_answer') });
  });
  readClock(answer);
  if (answer.status === 401) session.value = null;
  const value = answer.status === 204 ? {} : await answer.json().catch(() => null);
  const problem = { detail: `HTTP ${answer.status}`, ...value };
  if (!answer.ok) throw answer.status >= 500 ? lost(problem) : new Refused(problem); // a proxy may have given up
  // The body broke off, or something else has responded, such as the portal of a wireless network.
  if (!value) throw lost({ detail: t('no_answer') });
  tags.set(value, (answer.headers.get('etag') ?? '').replace('W/', '')); // a proxy that packs answers marks them as weak
  return value;
}

/** @template {string} P @param {Known<'GET', P>} path @returns {Promise<ResponseOf<'GET', P>>} */
export const get = (path) => send('GET', path);

/** The items of all pages of a list. @template {string} P @param {Known<'GET', P>} path */
export async function getAll(path) {
  /** @type {ItemOf<P>[]} */
  const items = [];
  for (let /** @type {string | null} */ url = path; url;) {
    const page = /** @type {List<ItemOf<P>>} */ (await get(url));
    items.push(...page.items);
    url = page.next_cursor && `${path}${path.includes('?') ? '&' : '?'}cursor=${encodeURIComponent(page.next_cursor)}`;
  }
  return items;
}

/** @param {{ key?: string, link?: string, stay?: boolean }} proof */
export async function logIn(proof) {
  session.value = await send('POST', '/session', proof);
}

/** Also leaves the service that has said who it is, if there is one. */
export async function logOut() {
  const elsewhere = session.value?.log_out;
  await send('DELETE', '/session').catch((x) => {
    if (!x.isUnstored) throw x; // the cookie is gone all the same
  });
  sessionStorage.clear(); // the drafts
  if (elsewhere) location.assign(elsewhere);
  else location.reload(); // with all that the page knows
}

/** @type {Role[]} */
const ROLES = ['viewer', 'responder', 'editor', 'admin', 'operator'];
/** Whether the viewer may do what needs ROLE. @param {Role} role */
export const may = (role) => ROLES.indexOf(session.value?.role ?? 'viewer') >= ROLES.indexOf(role);

/** Whether the viewer's key is one of the provider, and not of a customer. */
export const isProvider = () => session.value?.organizations?.includes('default') ?? true;

/** The name of the key that the coordinator creates. The command line on its host uses it, and so the link of `quorate setup` does. */
export const FIRST_KEY = 'first admin';
