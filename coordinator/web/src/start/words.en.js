// SPDX-License-Identifier: MIT
export default {
  step_zone: 'Set your team’s time zone',
  step_zone_hint: 'Schedules, cron jobs and reports follow it.',
  step_channel: 'Choose who is notified',
  step_channel_hint: 'People, an on-call schedule, Telegram, Slack or PagerDuty.',
  zone_label: 'Time zone',
  zone_hint:
    'Reports follow it, and so do on-call schedules, route hours and cron jobs without a zone of their own. Existing ones move to the new zone.',
  zone_is: 'Your team’s time zone is {zone}.',
  zone_none: 'Your team has no time zone yet, so UTC applies.',
  step_all: 'First steps',
  step_probes: 'Add probes',
  step_probes_hint: '{n} of {of} regions vote. With three, one faulty region causes no false alert.',
  step_monitor_hint: 'Paste a URL, and see the result from each region.',
  step_done: 'Done',
  step_dismiss: 'Hide',
  step_owner: 'Create your own login',
  step_owner_hint: 'Your name, how to reach you, and a key to log in again.',
  owner_name: 'Your name',
  owner_email: 'Your email address, for alerts',
  owner_reach: 'How should alerts reach you? Email needs a mail server. Telegram, Slack and others follow under “Choose who is notified”.',
  owner_create: 'Create my login',
};
