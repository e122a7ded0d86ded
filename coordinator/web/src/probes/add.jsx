// SPDX-License-Identifier: MIT
// Registers a probe, shows the line that joins it, and waits until it votes.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, send } from '../api.js';
import { Copy } from '../ui/copy.jsx';
import { Form, useRefusal } from '../forms/form.jsx';
import { identifierOf, namesOf } from '../forms/identifier.js';
import { t } from '../i18n.js';
import { probes, refresh, regions } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Field } from '../ui/field.jsx';
import { Panel } from '../ui/panel.jsx';
import { Reason } from './reason.jsx';

/** @typedef {import('../types').Probe} Credentials */

const POLL_MS = 2000;
/** The coordinator converts that time from its monotonic clock for each response. */
const HEARD_EXACT_MS = 100;

/** A coordinator without a door has no join strings, only tokens. @param {{ probe: Credentials }} props */
export function Joining({ probe: { name, token, join, heard_at: before } }) {
  const p = useAnswer(() => get(`/probes/${encodeURIComponent(name)}`), [name, token], POLL_MS).value;
  // A probe keeps its standing for a while after a new token has disconnected it.
  if (p?.standing === 'voting' && p.heard_at && Date.parse(p.heard_at) - Date.parse(before ?? '1970') > HEARD_EXACT_MS)
    return (
      <Callout tone="up" role="status">
        {t('probe_votes', { name })}
      </Callout>
    );
  return (
    <div class="joining">
      <p>{t(join ? 'probe_paste' : 'probe_token', { name })}</p>
      <Copy text={join ? `echo '${join}' | sudo quorate-probe join` : (token ?? '')} />
      <p role="status">{p?.standing === 'excluded' ? <Reason p={p} /> : t('probe_waiting', { name })}</p>
    </div>
  );
}

/** @param {string} region @param {string[]} taken */
function firstFreeName(region, taken) {
  let n = 1;
  while (taken.includes(`${region}-${n}`)) n++;
  return `${region}-${n}`;
}

export function AddProbe() {
  const [typedName, writeName] = useState(''),
    [typedRegion, writeRegion] = useState(''),
    [typedIdentifier, writeIdentifier] = useState(''),
    [added, setAdded] = useState(/** @type {Credentials[]} */ ([])),
    refusal = useRefusal();
  const known = [...regions.value].find((names) => names.includes(typedRegion))?.[0];
  const names = known ? { name: known, title: undefined } : namesOf(typedRegion, { taken: [...regions.value.keys()] }),
    region = typedRegion && (names.name || typedIdentifier);
  // A typed identifier that is in use gets an error, because the user may mean that probe.
  const taken = probes.value.map((probe) => probe.name).filter((other) => other !== typedName),
    name = typedName && identifierOf(typedName, { fallback: region || 'probe', taken });
  const proposed = firstFreeName(region || 'tokyo', taken);
  const voting = new Set([...probes.value.filter((probe) => !probe.organization).map((probe) => probe.region), region].filter(Boolean));
  const create = async () => {
    const isNew = await get(`/regions/${encodeURIComponent(region)}`).then(
      () => false,
      () => true,
    );
    if (isNew)
      await send('POST', '/regions', { name: region, title: names.title }).catch((refused) => {
        for (const mistake of refused.mistakes) mistake.path = 'region';
        throw refused;
      });
    const probe = await send('POST', '/probes', { name: name || proposed, region }).catch(async (refused) => {
      if (isNew) await send('DELETE', `/regions/${encodeURIComponent(region)}`);
      throw refused;
    });
    setAdded((before) => [...before, probe]);
    writeName('');
    writeRegion('');
    writeIdentifier('');
    refresh();
  };
  return (
    <Panel id="add-probe" title={t('probe_add')}>
      {added.map((probe) => (
        <Joining key={probe.name} probe={probe} />
      ))}
      <Form refusal={refusal} submit={create}>
        <Field
          label={t('region')}
          hint={region === typedRegion || !names.name ? t('probe_region_hint') : t('name_identifier', { name: region })}
          required
          list={[...regions.value.keys()]}
          value={typedRegion}
          write={writeRegion}
          error={refusal.say('region')}
        />
        {typedRegion && !names.name && (
          <Field required label={t('name_custom')} hint={t('name_needed')} value={typedIdentifier} write={writeIdentifier} />
        )}
        <Field
          label={t('f_name')}
          hint={name === typedName ? t('probe_name_hint', { name: proposed }) : t('name_saved_as', { name })}
          value={typedName}
          write={writeName}
          error={refusal.say('name')}
        />
        {voting.size === 2 && <Callout tone="degraded">{t('probe_two_regions')}</Callout>}
        <Button primary type="submit">
          {t('probe_add')}
        </Button>
      </Form>
    </Panel>
  );
}
