// SPDX-License-Identifier: MIT
export default {
  probe_add: 'プローブを追加',
  probe_region_hint: 'プローブを置く場所（例: tokyo）。投票はリージョンごとに1票です。新しい名前ならリージョンを作成します。',
  probe_two_regions:
    'リージョンが2つの場合、ダウンの判定には両方の一致が必要です。片方がオフラインの間は障害を判定できません。3つあれば1つが停止しても判定できます。',
  probe_name_hint: '既定値: {name}',
  probe_paste: '{name} のホストに quorate-probe をインストールし、次の行を実行してください。1時間以内に1回だけ使えます。',
  probe_token:
    'このトークンを {name} の token_file に書き込んでください。表示は今回だけです。coordinator.yml に door を設定すると、コマンド1つで参加できます。',
  probe_waiting: '{name} の接続を待っています…',
  probe_votes: '{name} が投票しています。',
  probe_drain: '運用から外す',
  probe_undrain: '運用に戻す',
  probe_drain_hint: '運用から外したプローブにはチェックを割り当てず、不在でもアラートを出しません。',
  probe_renew: 'トークンを再発行',
  probe_renew_hint: '新しい行で参加し直すまで、プローブは切断されます。',
  probe_revoke: '失効させる',
  probe_revoke_hint: 'トークンを無効にします。このプローブの票は数えません。',
  enrol_title: '登録キー',
  enrol_create: '登録キーを作成',
  enrol_copy: 'この環境変数でプローブを起動してください。表示は一度だけです。キーを削除すると、そのプローブも削除されます。',
  l_region: 'リージョン',
  l_max_probes: 'プローブ数の上限',
  l_remove_after: '無応答のプローブを削除するまでの時間',
  l_expires_at: '有効期限',
  probe_regions: 'リージョン',
  probe_region_create: 'リージョンを作成',
};
