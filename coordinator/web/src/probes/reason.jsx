// SPDX-License-Identifier: MIT
// Why a probe does not vote, and the command that helps.
import { clock, t } from '../i18n.js';
/** @import { Probe } from '../types' */

/** The command that the text of a standing ends with. @type {Record<string, ((name: string) => string) | undefined>} */
const REMEDIES = {
  lost: () => 'quorate-probe doctor',
  'never-seen': () => 'quorate-probe doctor',
  excluded: () => 'quorate-probe doctor',
  drained: (name) => `quorate probe undrain ${name}`,
  revoked: (name) => `quorate probe token ${name}`,
  twins: (name) => `quorate probe token ${name}`,
};

/** @param {{ p: Probe }} props */
export function Reason({ p }) {
  const command = REMEDIES[p.standing]?.(p.name);
  return (
    <>
      {t(`r_${p.standing}`, { at: p.heard_at ? clock(p.heard_at) : '–' })} {command && <code>{command}</code>}
    </>
  );
}
