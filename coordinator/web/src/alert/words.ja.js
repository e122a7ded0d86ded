// SPDX-License-Identifier: MIT
export default {
  alert_budget: '現在のエラーバジェット',
  alert_budget_left: '{whole}のうち、残り {time}です（目標 {target} %）。',
  alert_budget_exceeded: '{whole}のバジェットを {time}超過しています（目標 {target} %）。',
  alert_more_monitors: 'ほか {n} 件',
  alert_all_slos: 'すべての SLO',
  alert_decision: 'アラートの判定理由（英語）',
  alert_graph: '発生前後の応答時間',
};
