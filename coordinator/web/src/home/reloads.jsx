// SPDX-License-Identifier: MIT
// Programs that run with another configuration than their files have.
import { t } from '../i18n.js';
import { status } from '../store.js';
import { Callout } from '../ui/callout.jsx';

/** @param {{ program?: string, name?: string | null, refused: boolean, needs_restart: string[] }} props */
export function ReloadNotes({ program = 'probe', name, refused, needs_restart }) {
  const values = { who: t(program === 'probe' ? 'reload_probe' : 'reload_coordinator', { name: name ? ` ${name}` : '' }), program };
  return (
    <>
      {refused && (
        <Callout tone="degraded">
          <bdi>{t('reload_refused', values)}</bdi>
        </Callout>
      )}
      {needs_restart.length > 0 && (
        <Callout tone="degraded">
          <bdi>{t('reload_restart', { ...values, keys: needs_restart.join(', ') })}</bdi>
        </Callout>
      )}
    </>
  );
}

export const Reloads = () => status.value?.reloads?.map((one) => <ReloadNotes key={`${one.program} ${one.name}`} {...one} />);
