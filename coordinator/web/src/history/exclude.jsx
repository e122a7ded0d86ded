// SPDX-License-Identifier: MIT
// Excludes one outage of a monitor from reports, such as a false one.
import { useState } from 'preact/hooks';
import { send } from '../api.js';
import { Form, useRefusal } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { isNamed, organizationTitle } from '../organizations.js';
import { Button } from '../ui/button.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { Field } from '../ui/field.jsx';
import { Switch } from '../ui/switch.jsx';
import { minute } from './chart.jsx';
/** @import { Monitor } from '../types' */

/** @typedef {{ m: Monitor, from: string, to: string }} Outage */

/** @param {Outage & { onClose: () => void, onDone: () => Promise<void> }} props */
function ExcludeDialog({ m, from, to, onClose, onDone }) {
  const [reason, setReason] = useState(''),
    [isPublic, setPublic] = useState(false),
    refusal = useRefusal();
  const hint = isNamed(m.organization)
    ? t('exclusion_read_by', { name: organizationTitle(m.organization ?? '') })
    : t('exclusion_in_report');
  const submit = () =>
    send('POST', '/exclusions', { organization: m.organization, monitors: [m.id ?? ''], from, to, reason, status_pages: isPublic })
      .then(onDone)
      .then(onClose);
  return (
    <Dialog title={t('exclusion_create')} onClose={onClose}>
      <Form refusal={refusal} submit={submit}>
        <p class="dialog-about">
          <bdi>{m.name}</bdi> · {minute(from)} – {minute(to)}
        </p>
        <Field label={t('why')} hint={hint} required value={reason} write={setReason} error={refusal.say('reason')} />
        <Switch label={t('l_exclusion.status_pages')} checked={isPublic} onChange={setPublic} />
        <DialogActions onCancel={onClose}>
          <Button primary type="submit">
            {t('outage_exclude')}
          </Button>
        </DialogActions>
      </Form>
    </Dialog>
  );
}

/** @param {Outage & { onDone: () => Promise<void> }} props */
export function Exclude(props) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button compact onClick={() => setOpen(true)}>
        {t('outage_exclude')}
      </Button>
      {isOpen && <ExcludeDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}
