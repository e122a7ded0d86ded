// SPDX-License-Identifier: MIT
// Adds the first results of monitors to the confirmation of their change (saved.jsx).
import { send } from '../api.js';
import { PATIENCE_MS } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { savedAt, savedResult } from './saved.jsx';
import { showWarnings } from './warnings.js';
/** @import { Api } from '../types' */

/** @param {Api<'first_results'>} results */
function describe({ counts, warnings, notices }) {
  const lines = [...warnings, ...notices];
  if (lines.length > 0) return { text: lines.join('\n'), tone: counts.down ? 't-down' : 't-degraded' };
  return counts.up ? { text: t('saved_up', { n: counts.up }), tone: 't-up' } : null;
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
      // The page with the confirmation was left.
      if (result && result.tone !== 't-up' && place.value !== editor && place.value !== savedAt.value)
        showWarnings({ warnings: result.text.split('\n').map((message) => ({ path: '', message })) });
    });
}
