// SPDX-License-Identifier: MIT
// The take-overs of an organization's rotas that have not ended, each with a button that cancels it.
import { may, present, send } from './api.js';
import { moment, t } from './i18n.js';
import { Do, Table } from './parts.jsx';
/** @import { Receivers } from './types' */

/** @param {{ receivers: Receivers, again: () => void }} props */
export function TakeOvers({ receivers, again }) {
  const now = present();
  const items = receivers.rotas.flatMap(({ name, exceptions = [] }) =>
    exceptions.filter((e) => e.id && Date.parse(e.to) > now).map((e) => ({ ...e, rota: name })),
  );
  /** @param {string} rota @param {string | undefined} id */
  const cancel = (rota, id) =>
    send('DELETE', `/rotas/${encodeURIComponent(`${receivers.organization}/${rota}`)}/exceptions/${id}`).then(again);
  if (items.length === 0) return null;
  return (
    <Table
      items={items}
      heads={['rota', 'taken_over_by', 'from', 'until']}
      id={(e) => e.id ?? ''}
      row={(e) => [
        e.rota,
        e.who,
        moment(Date.parse(e.from), now),
        moment(Date.parse(e.to), now),
        may('responder') && <Do sure text={t('cancel_take_over')} act={() => cancel(e.rota, e.id)} />,
      ]}
    />
  );
}
