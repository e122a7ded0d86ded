// SPDX-License-Identifier: MIT
export default {
  stay_logged_in: '30 日間ログインしたままにする',
  log_in_without_key:
    'キーがない場合は、管理者に招待を依頼するか、ログイン済みの端末の「設定 › ユーザー」で QR コードを読み取ってください。',
  invitation: '招待',
  invitation_for: '{name} への招待',
  invitation_grants: 'ロール: {role}。組織: {sees}。このリンクは 1 回だけ使えます。',
  invitation_wall: 'このブラウザーを壁面ディスプレイにします。閲覧専用で、取り消されるまでログインしたままです。組織: {sees}。',
  invitation_accept: '承諾してログイン',
  invitation_key: 'この API キーをパスワードマネージャーに保存してください。次回のログインに必要で、表示は今回限りです。',
  invitation_continue: '続ける',
  access_ends: 'アクセスは招待者のキーとともに {at} に終了します。',
};
