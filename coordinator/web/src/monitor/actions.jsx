// SPDX-License-Identifier: MIT
// The buttons and the menu of a monitor or an alert. The API says which actions are available; this file only names and places them.
import {
  Bell,
  BellOff,
  Check,
  CheckCheck,
  CircleX,
  Copy,
  Megaphone,
  Pause,
  Pencil,
  Play,
  RefreshCw,
  RotateCcw,
  Trash,
  Wrench,
} from 'lucide';
import { useState } from 'preact/hooks';
import { send } from '../api.js';
import { t } from '../i18n.js';
import { IncidentDialog } from '../statuspages/incident_dialog.jsx';
import { refresh } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Menu } from '../ui/menu.jsx';
import { confirm } from '../ui/messages.js';
import { CheckDialog, PeriodDialog } from './action_dialogs.jsx';
import { removeMonitor } from './remove.jsx';
/** @import { ComponentChildren } from 'preact' */
/** @import { Refused } from '../api.js' */
/** @import { Alert, Api } from '../types' */

/** @typedef {Api<'action'>} Offer */
/** @typedef {{ id: string, name: string }} Subject */
/**
 * @typedef {object} Entry
 * @property {string} text The key of its name.
 * @property {import('../ui/icon.jsx').IconNode} icon
 * @property {'always' | 'calm' | 'urgent'} [button] When it is a button. Otherwise it is in the menu.
 * @property {(id: string) => string} [href] ID is that of the monitor.
 * @property {(offer: Offer, id: string, note: { comment?: string }) => Promise<Alert | void>} [request] Resolves to the alert, if it has changed one.
 * @property {string} [shared] The key of the question that is asked first if other monitors are affected.
 * @property {{ title: string, about: string, openEnded?: boolean, request: (offer: Offer, id: string, period: import('./action_dialogs.jsx').Period) => Promise<unknown> }} [period]
 */

/** @type {Entry['request']} */
const close = ({ alert }, _, note) => send('POST', `/alerts/${alert}/close`, note);
/** @type {Entry['request']} */
const reopen = ({ alert }, _, note) => send('POST', `/alerts/${alert}/reopen`, note);

/** In the order of the buttons and of the menu. A comment is written on the alert's page. @type {Record<Exclude<Offer['action'], 'comment'>, Entry>} */
const ENTRIES = {
  acknowledge: { text: 'ack', icon: Check, button: 'always', request: ({ alert }, _, note) => send('POST', `/alerts/${alert}/ack`, note) },
  acknowledge_cause: {
    text: 'ack_cause',
    icon: CheckCheck,
    request: async ({ alert = '' }, _, note) => void (await send('POST', '/alerts/ack', { ...note, alerts: [alert], cause: true })),
  },
  unacknowledge: { text: 'action_unacknowledge', icon: RotateCcw, request: reopen },
  accept: { text: 'accept_value', icon: Check, button: 'always', request: close },
  close: { text: 'close', icon: CircleX, request: close },
  reopen: { text: 'action_reopen', icon: RotateCcw, button: 'always', request: reopen },
  resume: { text: 'resume', icon: Play, button: 'always', request: async (_, id) => void (await send('POST', `/monitors/${id}/resume`)) },
  check: { text: 'check', icon: RefreshCw, button: 'always' },
  tell_customers: { text: 'action_tell_customers', icon: Megaphone, button: 'urgent' },
  start_maintenance: {
    text: 'maintenance',
    icon: Wrench,
    button: 'always',
    period: {
      title: 'action_start_maintenance',
      about: 'action_maintenance_about',
      request: ({ selector }, _, period) => send('POST', '/maintenances', { ...selector, ...period }),
    },
  },
  end_maintenance: {
    text: 'end_quiet',
    icon: Wrench,
    button: 'always',
    shared: 'action_shared_maintenance',
    request: async ({ ids = [] }) => void (await Promise.all(ids.map((id) => send('POST', `/maintenances/${id}/end`)))),
  },
  mute: {
    text: 'mute',
    icon: BellOff,
    period: {
      title: 'mute',
      about: 'mute_about',
      request: ({ selector }, _, period) => send('POST', '/mutes', { ...selector, ...period }),
    },
  },
  unmute: {
    text: 'unmute',
    icon: Bell,
    button: 'always',
    shared: 'action_shared_mute',
    request: async ({ ids = [] }) => void (await Promise.all(ids.map((id) => send('DELETE', `/mutes/${id}`)))),
  },
  pause: {
    text: 'pause',
    icon: Pause,
    period: {
      title: 'pause',
      about: 'pause_about',
      openEnded: true,
      request: (_, id, period) => send('POST', `/monitors/${id}/pause`, period),
    },
  },
  edit: { text: 'edit', icon: Pencil, button: 'calm', href: (id) => `/monitors/${id}/edit` },
  duplicate: { text: 'editor_duplicate', icon: Copy, href: (id) => `/new?from=${id}` },
  remove: { text: 'remove', icon: Trash },
};

/**
 * ALERT is the one that an incident is about. URGENT: something is wrong. COMMENT goes with an action on an alert.
 * ON_CHANGE gets the offer that was carried out, and the alert if the response had it; the button is busy until it settles.
 * @param {{ offers: Offer[], monitor?: Subject | null, alert?: Alert, urgent: boolean, comment?: string,
 *   onChange: (offer: Offer, alert?: Alert) => Promise<unknown> }} props
 */
export function Actions({ offers, monitor, alert, urgent, comment, onChange }) {
  const [dialog, setDialog] = useState(/** @type {ComponentChildren} */ (null));
  // These requests have to be repeated, although the API no longer offers them: they are in effect, but not stored.
  const [unstored, setUnstored] = useState(/** @type {Offer[]} */ ([]));
  const id = monitor?.id ?? '',
    closeDialog = () => setDialog(null);

  /** @param {Entry} entry @param {Offer[]} chosen */
  const perform = async (entry, chosen) => {
    const [offer] = chosen,
      { period, shared } = entry;
    if (offer.action === 'check') return setDialog(<CheckDialog id={id} onClose={closeDialog} />);
    if (offer.action === 'tell_customers') return setDialog(<IncidentDialog monitor={monitor} alert={alert} onClose={closeDialog} />);
    if (offer.action === 'remove' && monitor) return removeMonitor(monitor);
    if (period) {
      /** @param {import('./action_dialogs.jsx').Period} values */
      const submit = (values) => period.request(offer, id, values).then(() => onChange(offer));
      return setDialog(
        <PeriodDialog title={t(period.title)} about={t(period.about)} openEnded={period.openEnded} submit={submit} onClose={closeDialog} />,
      );
    }
    if (shared && offer.shared && !(await confirm({ title: t(entry.text), text: t(shared) }))) return;
    try {
      const [changed] = await Promise.all(chosen.map((one) => entry.request?.(one, id, { comment: comment || undefined })));
      setUnstored([]);
      refresh();
      await onChange(offer, changed ?? undefined);
    } catch (error) {
      setUnstored(/** @type {Refused} */ (error).isUnstored ? chosen : []);
      throw error;
    }
  };

  // One button acknowledges all alerts. Any other action on one of several alerts names its case.
  const hasSeveral = new Set(offers.flatMap((o) => o.alert ?? [])).size > 1;
  const items = Object.entries(ENTRIES).flatMap(([action, entry]) => {
    const found = (unstored[0]?.action === action ? unstored : offers).filter((o) => o.action === action);
    return (action === 'acknowledge' && found.length ? [found] : found.map((o) => [o])).map((chosen) => ({
      key: `${action} ${chosen[0].alert}`,
      isButton: entry.button === 'always' || entry.button === (urgent ? 'urgent' : 'calm'),
      isAboutAlert: Boolean(chosen[0].alert),
      primary: action === 'acknowledge' || action === 'resume',
      danger: action === 'remove',
      text:
        chosen.length > 1
          ? t('action_acknowledge_all', { n: chosen.length })
          : t(entry.text) + (hasSeveral && chosen[0].alert ? ` (${chosen[0].alert})` : ''),
      icon: entry.icon,
      href: entry.href?.(id),
      run: entry.href ? undefined : () => perform(entry, chosen),
    }));
  });
  /** @param {boolean} aboutAlert */
  const menuItems = (aboutAlert) =>
    items
      .filter((x) => !x.isButton && x.isAboutAlert === aboutAlert)
      .map(({ text, icon, href, danger, run }) => ({ text, icon, href, danger, onSelect: run }));
  return (
    <>
      <div class="monitor-actions">
        {items
          .filter((x) => x.isButton)
          .map(({ key, text, run, primary, icon, href }) => (
            <Button key={key} primary={primary} icon={icon} href={href} onClick={run}>
              {text}
            </Button>
          ))}
        <Menu items={[...menuItems(true), '-', ...menuItems(false)]} />
      </div>
      {dialog}
    </>
  );
}
