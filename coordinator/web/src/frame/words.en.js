// SPDX-License-Identifier: MIT
export default {
  page_not_loaded: 'This page could not be loaded',
  part_failed: 'A part of this page failed. Reload the page.',
  copy: 'Copy',
  copied: 'Copied',
  reload: 'Reload',
  nav_notifications: 'Notifications',
  files_title: 'Files and defaults',
  s_advanced: 'Advanced',
};
