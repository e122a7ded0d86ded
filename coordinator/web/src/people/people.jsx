// SPDX-License-Identifier: MIT
// Who has access. Everybody sees their own sessions; admins also see invitations and keys.
import { may } from '../api.js';
import { t } from '../i18n.js';
import { Invitations } from './invitations.jsx';
import { Keys } from './keys.jsx';
import { PersonalData } from './person.jsx';
import { Sessions } from './sessions.jsx';

export const People = () => (
  <div class="people">
    <h1>{t('people')}</h1>
    <Sessions />
    {may('admin') && <Invitations />}
    {may('admin') && <Keys />}
    {may('operator') && <PersonalData />}
  </div>
);
