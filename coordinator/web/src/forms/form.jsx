// SPDX-License-Identifier: MIT
// What the forms about monitors share: fields, what probes saw, and what has to be true as the API takes it.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Agreement } from '../agreement.jsx';
import { inWords } from '../api.js';
import { milliseconds, responseMs } from '../history.js';
import { duration, t } from '../i18n.js';
import { byRegion, sawWords, title } from '../marks.jsx';
import { asAttempt } from '../retries.js';
import { Badge } from '../ui/badge.jsx';
import { PlainForm } from '../ui/form.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Refused } from '../api.js' */
/** @import { Trial } from '../types' */

/** A check may take long, and its answer comes at its end. */
export const PATIENCE_MS = 140000;
export const INTERVALS = ['10s', '30s', '60s', '5m', '15m', '1h'];
/** @param {string} interval */
export const everyWords = (interval) => t('each', { time: duration(milliseconds(interval, 0)) });

/** @param {string} path @param {string} field */
const isIn = (path, field) => path === field || path.startsWith(`${field}.`) || path.startsWith(`${field}[`);
/** What the coordinator says about the field at PATH, and all that is in it. @param {Refused | null} refused @param {string} path */
export const about = (refused, path) =>
  refused?.mistakes
    .filter((x) => isIn(x.path, path))
    .map((x) => x.message)
    .join('\n');

/** What the coordinator has refused of a form: each mistake stands at the field that SAY was asked for, all others at the top of the form. */
export function useRefusal() {
  const [refused, fail] = useState(/** @type {Refused | null} */ (null));
  /** @type {string[]} */
  const shown = [];
  /** @type {string[]} */
  const shownAlone = [];
  return {
    refused,
    fail,
    /** @param {string} path */
    say(path) {
      shown.push(path);
      return about(refused, path);
    },
    /** The errors about PATH itself, not about its members. @param {string} path */
    sayOwn(path) {
      shownAlone.push(path);
      return refused?.mistakes.flatMap((x) => (x.path === path ? x.message : [])).join('\n');
    },
    /** Complete when all fields of the form have been made. */
    rest() {
      const other = refused?.mistakes.filter((x) => !shownAlone.includes(x.path) && !shown.some((path) => isIn(x.path, path))) ?? [];
      return refused?.mistakes.length ? inWords(other) : (refused?.message ?? '');
    },
  };
}

/**
 * A form whose mistakes stand at their fields. When SUBMIT rejects, the focus goes to the first of them.
 * The other errors are shown at the top, or by BAR at the end.
 * @param {{ refusal: ReturnType<typeof useRefusal>, submit: () => Promise<unknown> | undefined, kind?: string, bar?: (rest: string) => ComponentChildren,
 *   children: ComponentChildren }} props
 */
export function Form({ refusal, submit, kind = 'fields', bar, children }) {
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const attempts = useRef({ chosen: new Map() }).current;
  // Fields in child components claim their errors only after this component has been rendered.
  const [rest, showRest] = useState('');
  useLayoutEffect(() => showRest(refusal.rest()));
  useEffect(() => {
    if (!refusal.refused) return;
    /** @type {HTMLElement | null | undefined} */
    const field = form.current?.querySelector('[aria-invalid=true]:not(fieldset), [aria-invalid=true] input');
    field?.focus();
    if (!field && rest) form.current?.querySelector(bar ? '.outcome' : '[role=alert]')?.scrollIntoView({ block: 'nearest' });
  }, [refusal.refused, Boolean(rest)]);
  return (
    <PlainForm
      ref={form}
      class={kind}
      submit={() => {
        refusal.fail(null);
        return asAttempt(attempts, submit).catch(refusal.fail);
      }}
    >
      {!bar && <Problem error={rest} />}
      {children}
      {bar?.(rest)}
    </PlainForm>
  );
}

/** Why something was refused, in the coordinator's own sentences. @param {{ error: string }} props */
export const Problem = ({ error }) =>
  error ? (
    <p role="alert" class="t-down lines">
      <bdi>{error}</bdi>
    </p>
  ) : null;

/** @param {Trial['results'][number]} r */
function responseWords(r) {
  const n = responseMs(r);
  return n !== undefined && t('ms', { n });
}

/** What each region has seen. @param {{ seen: Trial, busy?: boolean, title?: string }} props */
export const Seen = ({ seen, busy, title: head }) => (
  <section aria-labelledby="seen" aria-busy={busy}>
    <h2 id="seen">{head ?? t('by_region')}</h2>
    {seen.results.length + seen.silent.length === 0 && (
      <p class="t-down">
        {t('nobody_looks')} <a href="/probes">{t('probes')}</a>
      </p>
    )}
    <table class="evidence">
      <tbody>
        {[...seen.results].sort(byRegion).map((r) => (
          <tr key={r.probe}>
            <th scope="row">{title(r.region)}</th>
            <td>
              <Badge state={r.verdict} />
            </td>
            <td>
              <bdi>{sawWords(r)}</bdi>
              <small class="mono">{[r.address, responseWords(r)].filter(Boolean).join(' · ')}</small>
            </td>
          </tr>
        ))}
        {seen.silent.map((s) => (
          <tr key={s.probe}>
            <th scope="row">{title(s.region)}</th>
            <td>
              <Badge state="absent" />
            </td>
            <td>{t('no_vote')}</td>
          </tr>
        ))}
      </tbody>
    </table>
    {seen.results.some((r) => r.reason === 'internal.policy' || r.reason === 'dns.forbidden_address') && <p>{t('seen_forbidden')}</p>}
    <Agreement of={seen.agreement} />
  </section>
);
