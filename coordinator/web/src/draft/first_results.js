// SPDX-License-Identifier: MIT
// Adds the first results of monitors to the confirmation of their change (saved.jsx).
import { effect } from '@preact/signals';
import { send } from '../api.js';
import { PATIENCE_MS } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { monitors as all } from '../store.js';
import { dismissSaved, savedAt, savedResult } from './saved.jsx';
import { showWarnings } from './warnings.js';
/** @import { Api } from '../types' */

/** @param {Api<'first_results'>} results */
function describe({ counts, warnings, notices }) {
  const lines = [...warnings, ...notices];
  if (lines.length > 0) return { text: lines.join('\n'), tone: counts.down ? 't-down' : 't-degraded' };
  return counts.up ? { text: t('saved_up', { n: counts.up }), tone: 't-up' } : null;
}

/** The states follow the first results with a delay, so only a change away from those counts. @param {string} tone @param {string | undefined} before @param {string} now */
const contradicts = (tone, before, now) =>
  before !== now && (tone === 't-down' ? before === 'down' : !['up', 'pending', tone.slice(2)].includes(now));

/** Removes the confirmation when RESULT is no longer true of the monitors IDS. @param {{ tone: string }} result @param {Set<string>} ids */
function dismissWhenOutdated(result, ids) {
  const states = new Map(all.value.filter((m) => ids.has(m.id)).map((m) => [m.id, m.state]));
  const stop = effect(() => {
    if (savedResult.value !== result) return stop();
    for (const { id, state } of all.value.filter((m) => ids.has(m.id))) {
      if (contradicts(result.tone, states.get(id), state)) dismissSaved();
      states.set(id, state);
    }
  });
}

/** MONITORS were just saved. The editor stays usable during the wait. @param {{ id: string }[]} monitors */
export function awaitFirstResults(monitors) {
  if (monitors.length === 0) return;
  const awaited = { text: t('saved_awaiting'), tone: '' },
    editor = place.value;
  savedResult.value = awaited;
  void send('POST', '/first-results', { monitors: monitors.map(({ id }) => id) }, PATIENCE_MS)
    .then(
      (response) => describe(response.first_results),
      () => null, // the change is saved, and the frame shows a lost connection
    )
    .then((result) => {
      if (savedResult.value !== awaited) return;
      savedResult.value = result;
      if (result) dismissWhenOutdated(result, new Set(monitors.map(({ id }) => id)));
      // The page with the confirmation was left.
      if (result && result.tone !== 't-up' && place.value !== editor && place.value !== savedAt.value)
        showWarnings({ warnings: result.text.split('\n').map((message) => ({ path: '', message })) });
    });
}
