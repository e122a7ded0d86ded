// SPDX-License-Identifier: MIT
export default {
  page_not_loaded: 'This page could not be loaded',
  copy: 'Copy',
  copied: 'Copied',
  reload: 'Reload',
  s_notifications: 'Notifications',
  s_advanced: 'Advanced',
};
