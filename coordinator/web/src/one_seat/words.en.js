// SPDX-License-Identifier: MIT
// With one seat, t(KEY) uses the text one_KEY.
export default {
  one_undetermined: 'Not checked',
  one_label_undetermined: 'Not checked',
  one_k_undetermined: 'Not checked',
  one_nobody_knows: 'Not checked: {a}',
  one_step_probes_hint: 'Probes run the checks. One is enough to start.',
  one_d_up: 'The last check succeeded.',
  one_d_down: 'Its checks fail.',
  one_d_warning: 'The last check gave a warning.',
  one_d_degraded: 'The last check failed.',
  one_d_none: 'There is no current result.',
  one_by_region: 'Recent checks',
  one_chart_by_region: 'Total',
  one_evidence: 'Result when the alert opened',
  one_t_open: 'Opened',
  one_check_saw: 'Current result',
  one_down_now: 'The check fails now. If that continues, an alert opens soon after you save.',
  one_editor_where: 'Regions and confirmation',
  one_editor_checked: '{n} of {of} {of|check|checks} succeeded with these settings.',
  silent_probe: 'the probe sends no results',
  more_regions: 'With probes in two more regions, one network fault could neither cause a false alert nor stop the checks.',
};
