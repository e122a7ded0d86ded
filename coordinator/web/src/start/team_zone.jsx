// SPDX-License-Identifier: MIT
// The time zone of an organization, which its schedules, cron jobs and reports follow unless they have their own.
import { useState } from 'preact/hooks';
import { get, may, send, unlessChanged } from '../api.js';
import { Form, useRefusal } from '../forms/form.jsx';
import { Control } from '../forms/controls.jsx';
import { loadSchemas, writable } from '../forms/schemas.js';
import { browserZone } from '../forms/time_zones.js';
import { t } from '../i18n.js';
import { confirmZone } from '../notifications/consequences.jsx';
import { readOrganizations, timeZoneOf } from '../organizations.js';
import { go, place, where } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';

/** An organization that is known from its monitors only is registered by this. @param {string} name @param {unknown} zone */
async function store(name, zone) {
  await confirmZone(name, zone);
  const path = /** @type {const} */ (`/organizations/${encodeURIComponent(name)}`);
  const stored = await get(path).catch((refused) => {
    if (!refused.isMissing) throw refused;
  });
  const body = /** @type {object} */ (writable((await loadSchemas()).organization, { ...stored, name, time_zone: zone }));
  await send('PUT', path, { ...body, name }, undefined, stored?.id ? unlessChanged(stored) : {});
  await readOrganizations();
}

/** @param {{ organization: string, changed: () => Promise<void> }} props */
function ZoneDialog({ organization, changed }) {
  const [zone, setZone] = useState(/** @type {unknown} */ (timeZoneOf(organization) ?? browserZone())),
    refusal = useRefusal();
  const close = () => go(where({ zone: '' }), true);
  return (
    <Dialog title={t('step_zone')} onClose={close}>
      <Form refusal={refusal} submit={() => store(organization, zone).then(changed).then(close)}>
        <Control
          required
          label={t('zone_label')}
          hint={t('zone_hint')}
          schema={{ type: 'string', 'x-refers-to': 'time_zone' }}
          value={zone}
          write={setZone}
          error={refusal.say('time_zone')}
        />
        <DialogActions onCancel={close}>
          <Button primary type="submit">
            {t('save')}
          </Button>
        </DialogActions>
      </Form>
    </Dialog>
  );
}

/** @param {{ organization: string }} props */
export function TeamZone({ organization }) {
  const zone = timeZoneOf(organization);
  return (
    <>
      {zone ? t('zone_is', { zone }) : t('zone_none')} {may('operator') && <a href={where({ zone: '1' })}>{t('name_change')}</a>}
    </>
  );
}

/** Open while the address has ?zone. @param {{ organization: string, changed: () => Promise<void> }} props */
export const TeamZoneDialog = (props) => (may('operator') && place.value.searchParams.has('zone') ? <ZoneDialog {...props} /> : null);
