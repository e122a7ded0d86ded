// SPDX-License-Identifier: MIT
// Who would be notified of an outage that began now, and when. A monitor's page and its form show it.
import { Bell } from 'lucide';
import { byPerson, recipientWords } from '../alert/recipients.jsx';
import { session } from '../api.js';
import { deliveryWords, t } from '../i18n.js';
import { Icon } from '../ui/icon.jsx';
/** @import { Api } from '../types' */

/** @param {{ of: Pick<Api<'told'>, 'silent_route' | 'receivers' | 'at'> }} props */
export const RecipientList = ({ of: { silent_route, receivers, at } }) => (
  <>
    {silent_route && <p class="quiet">{t('monitor_silent', { name: silent_route })}</p>}
    {!silent_route &&
      receivers.length === 0 && // a customer does not see the operator's channels
      (session.value?.organizations ? (
        <p class="quiet">{t('none_of_yours')}</p>
      ) : (
        <p class="t-degraded">
          {t('nobody_told')} <a href="/settings/channels">{t('s_channels')}</a>
        </p>
      ))}
    {receivers.length > 0 && (
      <ul class="icon-list">
        {byPerson(receivers, (r) => [r.at, r.wakes_at]).map((group) => (
          <li key={group[0].channel}>
            <Icon of={Bell} />
            <div>
              <bdi class="recipient">{recipientWords(group)}</bdi>
              <small>{deliveryWords(group[0], at)}</small>
            </div>
          </li>
        ))}
      </ul>
    )}
  </>
);
