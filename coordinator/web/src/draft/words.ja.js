// SPDX-License-Identifier: MIT
export default {
  draft_unsaved: '未保存の変更があります',
  draft_busy: '処理中…',
  draft_restored: '未保存の変更を復元しました。',
  draft_incomplete: '認証情報と、それを含む可能性のある URL や YAML は保持されません。もう一度入力してください。',
  draft_theirs: '他のユーザーによる変更：{theirs}。',
  draft_conflict: '保存していません。他のユーザーによる変更：{theirs}。フォームには、最新の内容に自分の変更を重ねて表示しています。',
  draft_change: '{name}（現在は {value}）',
  draft_separator: '、',
  draft_empty: '未設定',
  draft_on_top: '自分の変更を重ねて保存',
  draft_discard: '自分の変更を破棄',
  draft_removed: '保存していません。他のユーザーが削除したか、名前を変更しました。',
  draft_see_fields: '保存していません。エラーのある項目を修正してください。',
  changed_meanwhile: '他のユーザーが同時に変更しました。もう一度お試しください。',
};
