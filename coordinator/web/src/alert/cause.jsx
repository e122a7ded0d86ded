// SPDX-License-Identifier: MIT
// What a responder reads first: the runbook, the phase that made a check slow, and the reason for the decision.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { number, t } from '../i18n.js';
/** @import { Timed, Whole } from './types' */

/** A URL ends before white space, Japanese text, and the punctuation that follows it. */
const LINK = /(https?:\/\/[\w\-.~:/?#[\]@!$&'*+,;=%]*[\w/=#-])/;
const PHASES = {
  resolve: 'alert_phase_resolve',
  connect: 'alert_phase_connect',
  tls: 'alert_phase_tls',
  first_byte: 'alert_phase_first_byte',
  transfer: 'alert_phase_transfer',
};

/** @param {{ memo: string }} props */
export const Runbook = ({ memo }) => (
  <p class="runbook" dir="auto">
    {memo.split(LINK).map((part, i) =>
      i % 2 ? (
        <a key={i} href={part} target="_blank" rel="noopener noreferrer">
          {part}
        </a>
      ) : (
        part
      ),
    )}
  </p>
);

/** The median duration of PHASE in milliseconds. @param {Timed[]} checks @param {string} phase */
function median(checks, phase) {
  const all = checks.map((c) => new Map(Object.entries(c.phases ?? {})).get(`${phase}_us`) ?? 0).sort((x, y) => x - y);
  return Math.round((all[all.length >> 1] ?? 0) / 1000);
}

/** Compares the slow votes with the last good results before the alert. Without any, it names the longest phase. @param {{ a: Whole }} props */
export function SlowPhase({ a }) {
  const to = encodeURIComponent(a.started_at ?? a.opened_at);
  const { value } = useAnswer(() => get(`/monitors/${a.monitor?.id}/results?limit=30&to=${to}`), [a.id]);
  const slow = (a.votes ?? []).filter((v) => v.verdict === 'warning'),
    good = value?.items.filter((r) => r.verdict === 'up') ?? [];
  const [worst] = Object.entries(PHASES)
    .map(([phase, key]) => ({ key, now: median(slow, phase), before: median(good, phase) }))
    .sort((x, y) => y.now - y.before - (x.now - x.before));
  if (!value || worst.now <= worst.before) return null;
  const values = { phase: t(worst.key), now: number(worst.now), before: number(worst.before) };
  return <p>{t(good.length ? 'alert_grew' : 'alert_longest', values)}</p>;
}

/** The sentence of `quorate explain`, which exists in English only. @param {{ id: string }} props */
function Sentence({ id }) {
  const { value, error } = useAnswer(() => get(`/alerts/${id}/explain`), [id]);
  if (!value) return <p class="quiet">{error || t('loading')}</p>;
  return <p lang="en">{value.display}</p>;
}

/** How the quorum decided; it is requested when somebody opens it. @param {{ id: string }} props */
export function Decision({ id }) {
  const [open, show] = useState(false);
  return (
    <details class="decision" onToggle={(e) => show(e.currentTarget.open)}>
      <summary>{t('alert_decision')}</summary>
      {open && <Sentence id={id} />}
    </details>
  );
}
