// SPDX-License-Identifier: MIT
// Confirms a change, in an editor's bar or on the page that the editor has led to.
import { signal } from '@preact/signals';
import { X } from 'lucide';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { Button } from '../ui/button.jsx';
import { currentToast } from '../ui/messages.js';

export const savedAt = signal(/** @type {URL | null} */ (null));

/** What first_results.js adds to the confirmation of the last save, and the class of its color. */
export const savedResult = signal(/** @type {{ text: string, tone: string } | null} */ (null));

export const savedText = () => `${t('saved')} ${savedResult.value?.text ?? ''}`.trim();
export const savedClass = () => `saved ${savedResult.value?.tone ?? 't-up'}`;

export function dismissSaved() {
  savedAt.value = null;
  savedResult.value = null;
}

/** A toast has the same place. */
export const Saved = () =>
  savedAt.value === place.value && !currentToast.value ? (
    <p class={`outcome after ${savedClass()}`} role="status">
      <span>{savedText()}</span>
      <Button ghost compact icon={X} label={t('saved_dismiss')} onClick={dismissSaved} />
    </p>
  ) : null;
