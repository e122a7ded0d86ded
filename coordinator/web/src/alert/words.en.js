// SPDX-License-Identifier: MIT
export default {
  alert_budget: 'Error budget now',
  alert_budget_left: '{time} of {whole} left (target {target} %).',
  alert_budget_exceeded: 'The budget of {whole} is exceeded by {time} (target {target} %).',
  alert_more_monitors: 'and {n} more',
  alert_all_slos: 'All SLOs',
  alert_decision: 'Why the alert opened',
  alert_graph: 'Response time around the start',
};
