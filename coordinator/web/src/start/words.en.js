// SPDX-License-Identifier: MIT
export default {
  step_all: 'First steps',
  step_probes: 'Add probes',
  step_probes_hint: '{n} of {of} regions vote. With three, one faulty region causes no false alert.',
  step_monitor_hint: 'Paste a URL, and see the result from each region.',
  step_channel: 'Create the first channel',
  step_channel_hint: 'Email, Slack, PagerDuty or another way to be notified.',
  step_done: 'Done',
  step_dismiss: 'Hide',
};
