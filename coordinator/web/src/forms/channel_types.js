// SPDX-License-Identifier: MIT
// One row for each channel type, with what its schema lacks. Keys that several types share have their strings in the word lists and help.ja.js.

/**
 * A string for both languages, or the English and the Japanese one.
 * @typedef {string | [string, string]} Text
 * HELP is the Japanese for the key's description. UNUSED lists the common keys that have no effect on the type.
 * INITIAL has the values with which a new channel differs from the defaults.
 * @typedef {{ name: Text, keys: Record<string, { label?: Text, help?: string }>, unused?: string[] }} ChannelType
 */

/** @type {Record<string, ChannelType>} */
export const CHANNEL_TYPES = {
  webhook: {
    name: 'Webhook',
    keys: {
      webhook: { label: 'URL' },
      incidents: {
        help: '同じホストや親モニターの障害を1件にまとめるか（デフォルト）、アラートごとに作成するかを選びます。',
      },
      actions: {
        label: ['Action names', 'アクション名'],
        help: 'ツールでのアクションの名前です。省略すると trigger、acknowledge、resolve になります。',
      },
      'actions.trigger': { label: ['Trigger', '作成'], help: 'インシデントを作成するアクションの、ツールでの名前です。' },
      'actions.acknowledge': {
        label: ['Acknowledge', '対応中'],
        help: 'インシデントを対応中にするアクションの、ツールでの名前です。ツールにない場合は空欄にします。',
      },
      'actions.resolve': { label: ['Resolve', '解決'], help: 'インシデントを解決するアクションの、ツールでの名前です。' },
    },
  },
  email: {
    name: ['Email', 'メール'],
    keys: {
      email: { label: ['Recipient', '宛先'], help: '宛先のメールアドレスです。' },
    },
  },
  slack: {
    name: 'Slack',
    keys: {
      slack: { label: 'Webhook URL' },
    },
  },
  mattermost: {
    name: 'Mattermost',
    keys: {
      mattermost: { label: 'Webhook URL', help: 'Mattermost の内向きのウェブフックの URL です。' },
    },
  },
  discord: {
    name: 'Discord',
    keys: {
      discord: { label: 'Webhook URL', help: 'Discord のウェブフックの URL です。フォーラムでは、?thread_id= と投稿の ID を付けます。' },
    },
  },
  teams: {
    name: 'Microsoft Teams',
    keys: {
      teams: { label: ['Workflow URL', 'ワークフローの URL'], help: 'カードを投稿する Microsoft Teams ワークフローの URL です。' },
    },
  },
  google_chat: {
    name: 'Google Chat',
    keys: {
      google_chat: { label: 'Webhook URL', help: 'Google Chat の着信 Webhook の URL です。' },
    },
  },
  telegram: {
    name: 'Telegram',
    keys: {
      telegram: { label: ['Bot token', 'ボットのトークン'], help: 'BotFather に表示される Telegram ボットのトークンです。' },
      to: { help: '送信先のチャットの ID、または公開チャットの @名前 です。' },
      topic: { label: ['Topic', 'トピック'], help: 'チャットがフォーラムの場合の、トピックの ID です。' },
    },
  },
  ntfy: {
    name: ['ntfy (push notifications)', 'ntfy（プッシュ通知）'],
    keys: {
      ntfy: { label: ['Topic URL', 'トピックの URL'], help: 'ntfy のトピックの URL です。例：https://ntfy.example.net/TOPIC' },
      token: { help: 'サーバーのアクセストークンです。' },
    },
  },
  gotify: {
    name: ['Gotify (push notifications)', 'Gotify（プッシュ通知）'],
    keys: {
      gotify: { label: ['Application token', 'アプリケーショントークン'], help: 'Gotify のアプリケーションのトークンです。' },
      server_url: { label: ['Server URL', 'サーバーの URL'], help: 'Gotify サーバーの URL です。例：https://gotify.example.net' },
    },
  },
  matrix: {
    name: 'Matrix',
    keys: {
      matrix: { label: ['Access token', 'アクセストークン'], help: 'ルームに参加している Matrix アカウントのアクセストークンです。' },
      server_url: { help: 'アカウントのホームサーバーの URL です。例：https://matrix.example.net' },
      room_id: { label: ['Room ID', 'ルーム ID'], help: '! で始まるルームの ID です。メッセージはエンドツーエンドでは暗号化されません。' },
    },
  },
  chatwork: {
    name: 'Chatwork',
    keys: {
      chatwork: { label: ['API token', 'API トークン'], help: 'メッセージを投稿する Chatwork アカウントの API トークンです。' },
      room: { label: ['Room', 'ルーム'], help: '投稿先のルーム ID です。URL の #!rid に続く数字を入力します。' },
    },
  },
  line: {
    name: 'LINE',
    keys: {
      line: { label: ['Access token', 'アクセストークン'], help: 'LINE 公式アカウント（Messaging API）のチャネルアクセストークンです。' },
      to: { help: '送信先の LINE のユーザー、グループ、またはトークルームの ID です。' },
    },
  },
  lineworks: {
    name: 'LINE WORKS',
    keys: {
      lineworks: { label: ['Room ID', 'トークルーム ID'], help: 'LINE WORKS のトークルームの ID です。' },
      bot: { label: ['Bot', 'Bot ID'], help: 'メッセージを投稿する Bot の ID です。Bot をトークルームに招待しておいてください。' },
      client_id: { help: 'Developer Console に表示されるアプリのクライアント ID です。' },
      service_account: { help: 'アプリのサービスアカウントです。' },
    },
  },
  pagerduty: {
    name: 'PagerDuty',
    keys: {
      pagerduty: {
        label: ['Integration key', 'インテグレーションキー'],
        help: 'PagerDuty のサービスのインテグレーションキー（Events API v2）です。',
      },
      incidents: {
        label: ['Incidents', 'インシデント'],
        help: 'アラートごとに作成するか、同じホストや親モニターの障害を1件にまとめるかを選びます。',
      },
      events_url: {
        label: ['Events URL', 'イベントの URL'],
        help: 'イベントの送信先です。ヨーロッパのアカウントでは https://events.eu.pagerduty.com/v2/enqueue を指定します。',
      },
    },
    unused: ['digest', 'mass_flips'],
  },
  phone: {
    name: ['Phone call (Twilio)', '電話（Twilio）'],
    keys: {
      phone: { label: ['Phone number', '電話番号'], help: '電話をかける番号を、かける順に指定します。例：+819012345678' },
      token: { help: 'Twilio アカウントの Auth Token です。' },
      callback_url: {
        label: ['Callback URL', 'コールバック URL'],
        help: 'Twilio からこのコーディネーターの TLS ポートに接続するための URL です。',
      },
    },
  },
  sms: {
    name: ['SMS (Twilio)', 'SMS（Twilio）'],
    keys: {
      sms: { label: ['Phone number', '電話番号'], help: 'SMS を受け取る電話番号です。例：+819012345678' },
      token: { help: 'Twilio アカウントの Auth Token です。' },
      most_a_day: { label: ['Messages per day', '1 日の送信上限'], help: '1 つの番号に 24 時間で送るメッセージの上限です。' },
    },
  },
  alertmanager: {
    name: 'Alertmanager',
    keys: {
      alertmanager: { label: 'URL', help: 'Prometheus Alertmanager の URL です。例：http://alertmanager.example.com:9093' },
      repeat: {
        label: ['Repeat interval', '再送の間隔'],
        help: '発生中のアラートを Alertmanager に再送する間隔です。Alertmanager の resolve_timeout（デフォルトは 5 分）より十分に短くしてください。',
      },
    },
    unused: ['digest', 'mass_flips'],
  },
  eventbridge: {
    name: 'Amazon EventBridge',
    keys: {
      eventbridge: { label: ['Event bus', 'イベントバス'], help: 'Amazon EventBridge のイベントバスの名前または ARN です。' },
      region: { help: 'イベントバスの AWS リージョンです。例：ap-northeast-1' },
      access_key: { label: ['Access key', 'アクセスキー'], help: 'events:PutEvents の権限を持つアクセスキーの ID です。' },
      secret_key: { label: ['Secret key', 'シークレットキー'], help: 'シークレットアクセスキーです。' },
      endpoint: {
        label: ['Endpoint', 'エンドポイント'],
        help: 'プライベートエンドポイントを使う場合の送信先です。デフォルトは AWS リージョンのエンドポイントです。',
      },
    },
  },
};

/** The form offers these webhooks like types. */
export const PUSHOVER = { webhook: 'https://api.pushover.net/1/messages.json', format: 'pushover' };
export const PAGER = { webhook: '', format: 'pager' };

const keys = Object.entries(CHANNEL_TYPES).flatMap(([type, row]) => Object.entries(row.keys).map(([key, x]) => ({ type, key, ...x })));

/** The entries for help.ja.js. */
export const channelHelp = Object.fromEntries(keys.flatMap(({ type, key, help }) => (help ? [[`${type}.channels.${key}`, help]] : [])));

/** The names and labels, which words.mjs adds to the catalogue of LANGUAGE. @param {string} language */
export function entriesIn(language) {
  const pick = (/** @type {Text} */ text) => (Array.isArray(text) ? text[language === 'ja' ? 1 : 0] : text);
  return [
    ...Object.entries(CHANNEL_TYPES).map(([type, { name }]) => [`o_${type}`, pick(name)]),
    ...keys.flatMap(({ key, label }) => (label ? [[`l_channels.${key}`, pick(label)]] : [])),
  ];
}
