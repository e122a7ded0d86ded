// SPDX-License-Identifier: MIT
// With one seat, t(KEY) uses the text one_KEY.
export default {
  one_undetermined: '未チェック',
  one_label_undetermined: '未チェック',
  one_k_undetermined: '未チェック',
  one_nobody_knows: '{a} をチェックできていません',
  one_step_probes_hint: 'プローブがチェックを実行します。1 台から始められます。',
  one_d_up: '直近のチェックは成功しました。',
  one_d_down: 'チェックが失敗しています。',
  one_d_warning: '直近のチェックで警告が出ました。',
  one_d_degraded: '直近のチェックは失敗しました。',
  one_d_none: '最新の結果がありません。',
  one_by_region: '最近のチェック',
  one_chart_by_region: '合計',
  one_evidence: 'アラート発生時の結果',
  one_t_open: 'アラート発生',
  one_check_saw: '現在の結果',
  one_down_now: '現在チェックは失敗しています。このまま続くと、保存後まもなくアラートが発生します。',
  one_editor_where: 'リージョンと再確認',
  one_editor_checked: 'この設定でのチェックは {of} 回中 {n} 回成功しました。',
  silent_probe: 'プローブから結果が届きません',
  more_regions: 'あと 2 つのリージョンにプローブを置くと、1 か所のネットワーク障害による誤報やチェックの中断を防げます。',
};
