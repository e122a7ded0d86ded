// SPDX-License-Identifier: MIT
// Who would be notified if a monitor went down now, and a test message to the first of them.
import { Send } from 'lucide';
import { useEffect, useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { may, send } from '../api.js';
import { Control } from '../forms/controls.jsx';
import { useSettled } from '../forms/settled.js';
import { deliveryWords, t } from '../i18n.js';
import { monitors } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
import { Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { tryStored } from './channel_trial.jsx';
import { channelWords } from './contacts.js';
import { bodyOf } from './document.js';
import { SEVERITIES, kindWords, useKinds } from './route_options.jsx';
/** @import { Api } from '../types' */
/** @import { Receivers } from './types' */

/** @typedef {Pick<Api<'channel_test'>, 'delivered' | 'confirmed' | 'problem'>} Result */

/** @param {{ result?: Result }} props */
const Outcome = ({ result }) =>
  result ? (
    <>
      <Badge state={result.delivered ? 'up' : 'down'}>
        {t(result.confirmed ? 'test_delivered' : result.delivered ? 'test_sent' : 'test_not_sent')}
      </Badge>
      {result.problem && (
        <small class="t-down">
          <bdi>{result.problem}</bdi>
        </small>
      )}
    </>
  ) : null;

/** RECEIVERS include the changes that are not saved, if there are any (IS_EDITED). @param {{ receivers: Receivers, isEdited: boolean, status: Api<'receivers_status'> | null }} props */
export function TestAlert({ receivers, isEdited, status }) {
  const kinds = useKinds(),
    { routes, organization } = receivers;
  const [chosen, setChosen] = useState(/** @type {unknown} */ (null)),
    [query, setQuery] = useState({ severity: 'critical', kind: 'down', reason: '' }),
    [results, setResults] = useState(/** @type {Record<string, Result>} */ ({}));
  const first = monitors.value.find((m) => m.organization === organization)?.id,
    id = chosen || first;
  const given = String(new URLSearchParams(Object.entries(query).filter(([, x]) => x)));
  const wanted = { id, given, body: isEdited && { ...bodyOf(receivers), revision: undefined }, revision: receivers.revision },
    asked = useSettled(wanted);
  const isComplete = routes.every((r) => r.name && (r.silent || [r, ...(r.then ?? [])].every((step) => step.to?.length)));
  const { value, error } = useAnswer(
    async () => {
      if (!asked.id || !isComplete) return null;
      const told = await (asked.body
        ? send('POST', `/monitors/${asked.id}/receivers?${asked.given}`, asked.body)
        : send('GET', `/monitors/${asked.id}/receivers?${asked.given}`));
      return { ...told, asked: JSON.stringify(asked) };
    },
    [asked],
    60000,
  );
  useEffect(() => setResults({}), [JSON.stringify(wanted)]);
  const isUnknown = id ? !isComplete || Boolean(error) : isEdited,
    isCurrent = !id || value?.asked === JSON.stringify(wanted);
  const told = isUnknown ? null : id ? value : status;
  // The list is read again, because the shift may have changed since it was shown.
  const test = async () => {
    setResults({});
    const now = await (id
      ? send('GET', `/monitors/${id}/receivers?${given}`)
      : send('GET', `/receivers/${encodeURIComponent(organization)}/status`));
    const firsts = now.receivers.filter((r) => r.at === now.receivers[0].at);
    await Promise.all(
      firsts.map(async ({ channel }) => {
        const result = await tryStored(channel).catch((refused) => ({ delivered: false, confirmed: false, problem: refused.message }));
        setResults((before) => ({ ...before, [channel]: result }));
      }),
    );
  };
  const rows = [...new Set([...(told?.receivers ?? []).map((r) => r.channel), ...Object.keys(results)])];
  /** @param {keyof typeof query} name */
  const field = (name) => ({ value: query[name], write: (/** @type {string} */ x) => setQuery({ ...query, [name]: x }) });
  const uses = (/** @type {'severities' | 'kinds' | 'reasons'} */ key) => first && routes.some((r) => r[key]?.length);
  return (
    <Panel id="told" title={t('route_recipients')} description={t('test_about')}>
      {first && (
        <Control
          required
          label={t('monitor')}
          schema={{ type: 'string', 'x-refers-to': 'monitor' }}
          {...{ organization }}
          value={id}
          write={setChosen}
        />
      )}
      {uses('severities') && (
        <Field label={t('severity')} options={SEVERITIES.map((x) => ({ value: x, text: t(x) }))} {...field('severity')} />
      )}
      {uses('kinds') && <Field label={t('kind')} options={kinds.map((x) => ({ value: x, text: kindWords(x) }))} {...field('kind')} />}
      {uses('reasons') && <Field label={t('route_reason')} hint="dns.timeout" {...field('reason')} />}
      {!told && (isUnknown ? <p class="quiet">{isEdited || !error ? t('not_yet') : error}</p> : <Loading rows={2} />)}
      {told?.receivers.length === 0 && <p class="t-degraded">{t('route_nobody')}</p>}
      <ul class="notified" aria-live="polite">
        {rows.map((channel) => {
          const recipient = told?.receivers.find((r) => r.channel === channel);
          return (
            <li key={channel}>
              <span>
                <bdi>{channelWords(receivers, channel)}</bdi>
                {told && recipient && <small> · {deliveryWords(recipient, told.at)}</small>}
              </span>
              <Outcome result={results[channel]} />
            </li>
          );
        })}
      </ul>
      {may('editor') && (
        <>
          <Button icon={Send} disabled={isEdited || !isCurrent || !told?.receivers.length} onClick={test}>
            {t('test_alert')}
          </Button>
          <p class="quiet">
            <small>{t(isEdited ? 'test_save_first' : 'test_hint')}</small>
          </p>
        </>
      )}
    </Panel>
  );
}
