// SPDX-License-Identifier: MIT
// The dialogs of the actions that need input, or have a result.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send } from '../api.js';
import { Form, PATIENCE_MS, Problem, Seen, useRefusal } from '../forms/form.jsx';
import { lang, t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { DurationInput } from '../ui/duration_input.jsx';
import { Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';

/** @typedef {{ for?: string, reason?: string }} Period */

/** @type {Period} */
export const FIRST_PERIOD = { for: '1h' };

/**
 * For how long, and why: the fields of a pause, a mute or a maintenance, for one monitor and for several.
 * With OPEN_ENDED, an empty duration means "until it is ended".
 * @param {{ value: Period, write: (period: Period) => void, openEnded?: boolean, say?: (path: string) => string | undefined }} props
 */
export function PeriodFields({ value, write, openEnded, say }) {
  /** @param {keyof Period} name */
  const set = (name) => (/** @type {string} */ text) => write({ ...value, [name]: text || undefined });
  return (
    <>
      <Field label={t('pause_for')} hint={openEnded ? t('action_open_ended') : undefined} value={value.for ?? ''} error={say?.('for')}>
        {(attributes) => (
          <DurationInput
            label={t('pause_for')}
            value={value.for}
            onChange={set('for')}
            attributes={{ ...attributes, required: !openEnded }}
          />
        )}
      </Field>
      <Field label={t('quiet_why')} value={value.reason ?? ''} write={set('reason')} error={say?.('reason')} />
    </>
  );
}

/** @param {{ title: string, about: string, openEnded?: boolean, submit: (period: Period) => Promise<unknown>, onClose: () => void }} props */
export function PeriodDialog({ title, about, openEnded, submit, onClose }) {
  const [period, setPeriod] = useState(FIRST_PERIOD),
    refusal = useRefusal();
  return (
    <Dialog title={title} onClose={onClose}>
      <Form refusal={refusal} submit={() => submit(period).then(onClose)}>
        <p class="dialog-about">{about}</p>
        <PeriodFields value={period} write={setPeriod} openEnded={openEnded} say={refusal.say} />
        <DialogActions onCancel={onClose}>
          <Button primary type="submit">
            {title}
          </Button>
        </DialogActions>
      </Form>
    </Dialog>
  );
}

/** Whether the state follows the results, and if not, why. @param {string} outcome */
function refreshWords(outcome) {
  const words = t(`refresh_${outcome}`);
  const isDeferred = ['no_rounds', 'sends_data', 'limited', 'long_interval'].includes(outcome);
  return isDeferred ? t('refresh_later', { why: words }) : words;
}

/** Runs a check as soon as it opens. @param {{ id: string, onClose: () => void }} props */
export function CheckDialog({ id, onClose }) {
  const { value, error } = useAnswer(
    () => send('POST', `/monitors/${id}/check?refresh=true&lang=${lang.value}`, undefined, PATIENCE_MS),
    [id],
  );
  return (
    <Dialog wide title={t('check')} onClose={onClose}>
      <Problem error={error} />
      {value ? <Seen seen={value} title={t('check_saw')} /> : !error && <Loading />}
      {value?.refresh && value.refresh !== 'no_results' && <Callout role="status">{refreshWords(value.refresh)}</Callout>}
    </Dialog>
  );
}
