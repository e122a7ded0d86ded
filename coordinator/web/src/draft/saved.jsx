// SPDX-License-Identifier: MIT
// Confirms a change on the page that an editor has led to.
import { signal } from '@preact/signals';
import { t } from '../i18n.js';
import { place } from '../place.js';

export const savedAt = signal(/** @type {URL | null} */ (null));

export const Saved = () =>
  savedAt.value === place.value ? (
    <p class="outcome after" role="status">
      {t('saved')}
    </p>
  ) : null;
