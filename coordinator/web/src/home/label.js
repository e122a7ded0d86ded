// SPDX-License-Identifier: MIT
// Shows the label that the coordinator gives a monitor, in the overview and in its explanation.
//   <Badge state={labelState(label)}>{labelText(label)}</Badge>
import { t } from '../i18n.js';

/** @typedef {import('../types').MonitorHead['label']} Label */

/** The state whose colour and icon each label has. The worst comes first, as in the API. @type {Record<Label, string>} */
const STATES = {
  down: 'down',
  missed: 'down',
  failed: 'down',
  undetermined: 'undetermined',
  flapping: 'degraded',
  recovering: 'degraded',
  partly_down: 'degraded',
  unstable: 'degraded',
  slow: 'degraded',
  packet_loss: 'degraded',
  threshold: 'degraded',
  expiring: 'degraded',
  differs: 'degraded',
  changed: 'degraded',
  forecast: 'degraded',
  degraded: 'degraded',
  pending: 'pending',
  maintenance: 'maintenance',
  paused: 'paused',
  up: 'up',
};
const RANKS = Object.fromEntries(Object.keys(STATES).map((label, i) => [label, i]));

/** @param {Label} label @param {number} [seats] */
export const labelText = (label, seats) => t(`label_${label}`, { seats });
/** @param {Label} label */
export const labelState = (label) => STATES[label];
/** The lower, the worse. @param {Label} label */
export const labelRank = (label) => RANKS[label];
