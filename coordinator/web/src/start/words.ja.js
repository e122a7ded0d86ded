// SPDX-License-Identifier: MIT
export default {
  step_all: 'はじめに',
  step_probes: 'プローブを追加',
  step_probes_hint: '{of}リージョン中{n}が投票中。3つあれば、1つのリージョンの不調で誤報は出ません。',
  step_monitor_hint: 'URLを貼り付けると、各リージョンの結果がわかります。',
  step_channel: '最初のチャネルを作成',
  step_channel_hint: 'メール、Slack、PagerDutyなどの通知先。',
  step_done: '完了',
  step_dismiss: '非表示',
};
