// SPDX-License-Identifier: MIT
// Confirms a change on the page that an editor has led to.
import { signal } from '@preact/signals';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { Callout } from '../ui/callout.jsx';

export const savedAt = signal(/** @type {URL | null} */ (null));
/** What the coordinator said about that change; empty: nothing. */
export const savedWarnings = signal('');

export const Saved = () =>
  savedAt.value === place.value ? (
    <>
      <p class="outcome after" role="status">
        {t('saved')}
      </p>
      {savedWarnings.value && (
        <Callout tone="degraded">
          <bdi class="lines">{savedWarnings.value}</bdi>
        </Callout>
      )}
    </>
  ) : null;
