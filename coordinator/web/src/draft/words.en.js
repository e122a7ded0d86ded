// SPDX-License-Identifier: MIT
export default {
  draft_unsaved: 'Unsaved changes',
  draft_busy: 'Working…',
  draft_restored: 'Your unsaved changes were restored.',
  draft_incomplete: 'Credentials are not kept, nor URLs and YAML that may contain them. Enter these again.',
  draft_theirs: 'Somebody else has changed: {theirs}.',
  draft_conflict: 'Not saved. Somebody else has changed: {theirs}. The form now shows that version with your changes on top.',
  draft_change: '{name} (now {value})',
  draft_separator: ', ',
  draft_empty: 'not set',
  draft_on_top: 'Save my changes on top',
  draft_discard: 'Discard my changes',
  draft_removed: 'Not saved. Somebody else has removed or renamed this.',
  draft_see_fields: 'Not saved. Correct the marked fields.',
  changed_meanwhile: 'Somebody else changed this at the same time. Try again.',
};
