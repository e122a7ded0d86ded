// SPDX-License-Identifier: MIT
export default {
  probe_add: 'Add a probe',
  probe_region_hint: 'Where the probe runs, such as tokyo. Each region has one vote. A new name creates the region.',
  probe_two_regions:
    'With two regions, both must agree that a monitor is down: while one is offline, an outage is only undetermined. With three, one may fail.',
  probe_name_hint: 'Default: {name}',
  probe_paste: 'Install quorate-probe on the host of {name}, and run this line there. It works once, within an hour.',
  probe_token:
    'Write this token into the token_file of {name}. It is shown only once. With a door in coordinator.yml, a probe joins with one command instead.',
  probe_waiting: 'Waiting for {name}…',
  probe_votes: '{name} votes.',
  probe_drain: 'Drain',
  probe_undrain: 'Return to service',
  probe_drain_hint: 'A drained probe gets no checks, and its absence causes no alert.',
  probe_renew: 'New token',
  probe_renew_hint: 'Disconnects the probe until it joins again with the new line.',
  probe_revoke: 'Revoke',
  probe_revoke_hint: 'Invalidates its token. Its votes no longer count.',
  enrol_title: 'Enrolment keys',
  enrol_create: 'Create an enrolment key',
  enrol_copy: 'Start probes with this environment variable. It is shown only once. Removing the key removes its probes.',
  l_region: 'Region',
  l_max_probes: 'Maximum probes',
  l_remove_after: 'Remove silent probes after',
  l_expires_at: 'Expires',
  probe_regions: 'Regions',
  probe_region_create: 'Create a region',
};
