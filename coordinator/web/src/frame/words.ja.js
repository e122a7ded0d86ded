// SPDX-License-Identifier: MIT
export default {
  page_not_loaded: 'このページを読み込めませんでした',
  part_failed: 'このページの一部を表示できませんでした。再読み込みしてください。',
  copy: 'コピー',
  copied: 'コピーしました',
  reload: '再読み込み',
  nav_notifications: '通知',
  files_title: 'ファイルとデフォルト',
  s_advanced: '詳細設定',
};
