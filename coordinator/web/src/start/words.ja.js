// SPDX-License-Identifier: MIT
export default {
  step_zone: 'チームのタイムゾーンを設定',
  step_zone_hint: '当番表、cron ジョブ、レポートの基準になります。',
  step_channel: '通知先を決める',
  step_channel_hint: '担当者、当番表、Telegram、Slack、PagerDuty など。',
  zone_label: 'タイムゾーン',
  zone_hint:
    'レポートと、独自のタイムゾーンを持たない当番表、ルートの時間帯、cron ジョブに適用されます。既存のものも新しいタイムゾーンに切り替わります。',
  zone_is: 'チームのタイムゾーンは {zone} です。',
  zone_none: 'チームのタイムゾーンが未設定のため、UTC を使います。',
  step_all: 'はじめに',
  step_probes: 'プローブを追加',
  step_probes_hint: '{of}リージョン中{n}が投票中。3つあれば、1つのリージョンの不調で誤報は出ません。',
  step_monitor_hint: 'URLを貼り付けると、各リージョンの結果がわかります。',
  step_done: '完了',
  step_dismiss: '非表示',
  step_owner: '自分のログインを作成',
  step_owner_hint: '名前と連絡先を登録し、次回のログインに使うキーを受け取ります。',
  owner_name: 'あなたの名前',
  owner_email: 'アラートを受け取るメールアドレス',
  owner_reach: 'アラートをメールで受け取るには、メールサーバーが必要です。Telegram や Slack などは「通知先を決める」で追加できます。',
  owner_create: 'ログインを作成',
};
