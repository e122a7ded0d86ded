// SPDX-License-Identifier: MIT
import { t } from '../i18n.js';

/** @param {{ stay: boolean, write: (stay: boolean) => void }} props */
export const Stay = ({ stay, write }) => (
  <label class="stay">
    <input id="stay" type="checkbox" checked={stay} onChange={(event) => write(event.currentTarget.checked)} /> {t('stay_logged_in')}
  </label>
);
