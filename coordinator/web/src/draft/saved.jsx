// SPDX-License-Identifier: MIT
// Confirms a change, in an editor's bar or on the page that the editor has led to.
import { signal } from '@preact/signals';
import { t } from '../i18n.js';
import { place } from '../place.js';

export const savedAt = signal(/** @type {URL | null} */ (null));

/** What first_results.js adds to the confirmation of the last save, and the class of its color. */
export const savedResult = signal(/** @type {{ text: string, tone: string } | null} */ (null));

export const savedText = () => `${t('saved')} ${savedResult.value?.text ?? ''}`.trim();
export const savedClass = () => `saved ${savedResult.value?.tone ?? 't-up'}`;

export const Saved = () =>
  savedAt.value === place.value ? (
    <p class={`outcome after ${savedClass()}`} role="status">
      {savedText()}
    </p>
  ) : null;
