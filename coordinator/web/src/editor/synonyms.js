// SPDX-License-Identifier: MIT
// What users of Uptime Kuma type into the option search: the labels of its monitor form in English and Japanese, and their usual short
// forms. The options agree with what `quorate import uptime-kuma` makes of these fields. A few rows are everyday words for an option.

/**
 * The words lead to the first of OPTIONS that the monitor's type has. HINT, a key of the catalogue, says how the job is done here; it
 * takes the place of an option if the type has none.
 * @type {{ words: string, options?: string[], hint?: string }[]}
 */
// biome-ignore format: one row for each field
export const SYNONYMS = [
  { words: 'Friendly Name|モニター表示名', options: ['name'] },
  { words: 'URL|Hostname|Port|ホスト名|ポート', options: ['target'] },
  { words: 'Servers|Several servers|Backup server|Failover|サーバー|複数のサーバー|予備サーバー|フェイルオーバー', options: ['request.other_hosts'] },
  { words: 'Monitor Type|監視タイプ', options: ['type'], hint: 'how_type' },
  { words: 'Heartbeat Interval|Heartbeat|監視間隔', options: ['interval'] },
  { words: 'Request Timeout|Global Timeout|Per-Ping Timeout|リクエストタイムアウト|グローバルタイムアウト|Pingごとのタイムアウト', options: ['timeout'] },
  { words: 'Retries|Retry|Max Retries|Confirmation period|再試行回数|再試行|リトライ', options: ['expect.grace', 'alert.after'], hint: 'how_retries' },
  { words: 'Heartbeat Retry Interval|Retry Interval|異常検知後の再試行間隔|再試行間隔', options: ['expect.grace', 'quorum.gap'], hint: 'how_retry_interval' },
  { words: 'Only retry if status code check fails|ステータスコードの確認に失敗した場合にのみ再試行する', hint: 'how_retry_only' },
  { words: 'Resend Notification if Down X times consecutively|Resend|X回連続でダウンしたら通知を再送する|再送', options: ['alert.remind'] },
  { words: 'Tags|Tag|タグ', options: ['labels'] },
  { words: 'Monitor Group|Group|モニターグループ|グループ', options: ['service'] },
  { words: 'Description|Runbook|説明|メモ', options: ['memo'] },
  { words: 'Pause|Active|一時停止', options: ['enabled'] },
  { words: 'Notifications|Notification|Set Up Notification|通知|通知設定', hint: 'how_notifications' },
  { words: 'Keyword|キーワード', options: ['expect.body_contains'] },
  { words: 'Invert Keyword|「含まない」キーワード', options: ['expect.body_not_contains'] },
  { words: 'Json Query|Json Query Expression|Expected Value|Jsonクエリ|Jsonクエリ表現|期待値', options: ['expect.json'], hint: 'how_json' },
  { words: 'Conditions|Condition|Record value match|条件', options: ['expect.answers', 'expect.json'] },
  { words: 'Accepted Status Codes|正常なステータスコード', options: ['expect.status', 'expect.final_status'] },
  { words: 'Max. Redirects|Max Redirects|最大リダイレクト数', options: ['expect.max_hops', 'expect.follow'] },
  { words: 'Certificate Expiry Notification|SSL expiry|TLS expiry|証明書有効期限通知', options: ['expect.certificate_days'] },
  { words: 'Domain Name Expiry Notification|Domain expiry|ドメイン有効期限通知', options: ['expect.registration_days'], hint: 'how_domain' },
  { words: 'Ignore TLS/SSL errors for HTTPS websites|Ignore TLS/SSL error for connection|Ignore TLS error|Ignore SSL|Self-signed|Insecure|HTTPSサイトのTLS/SSLエラーを無視する|接続時のTLS/SSLエラーを無視する|TLSエラーを無視|自己署名', options: ['request.verify'], hint: 'how_verify' },
  { words: 'Upside Down Mode|反転モード', options: ['expect.port'], hint: 'how_upside_down' },
  { words: 'uptime_kuma_cachebuster|Cache buster|キャッシュバスター', hint: 'how_cache' },
  { words: 'IP Family|IPv4|IPv6|IPファミリー', options: ['request.family'] },
  { words: 'Headers|ヘッダー', options: ['request.headers'] },
  { words: 'Body|ボディ', options: ['request.body'] },
  { words: 'Body Encoding|Content-Type|ボディエンコード', options: ['request.headers'], hint: 'how_headers' },
  { words: 'Subprotocol(s)|サブプロトコル', options: ['request.headers'], hint: 'how_headers' },
  { words: 'HTTP Basic Auth|Basic Auth|Username|Password|Bearer Token|HTTPベーシック認証|ベーシック認証|Basic認証|ユーザー名|パスワード|認証方法', options: ['request.auth'] },
  { words: 'OAuth2: Client Credentials|OAuth Token URL|OAuth Scope|OAuth Audience|Client ID|Client Secret|Authentication Method|OAuth2: クライアントクレデンシャル|OAuthトークンURL|OAuthスコープ|OAuth オーディエンス|クライアントID|クライントID|クライアントシークレット', options: ['request.auth'], hint: 'how_oauth' },
  { words: 'NTLM|Workstation|ワークステーション', hint: 'how_ntlm' },
  { words: 'mTLS|Cert|Key|Mutual TLS', options: ['request.client_certificate'] },
  { words: 'CA|CA certificate|CA証明書', hint: 'how_ca' },
  { words: 'Save HTTP Error Response for Notifications|Save HTTP Success Response for Notifications|Response Max Length|通知用にHTTPエラーレスポンスを保存する|通知用にHTTPの成功レスポンスを保存する|応答の最大長', hint: 'how_response' },
  { words: 'Location|Globalping|ロケーション', options: ['regions'] },
  { words: 'Max Packets|最大パケット', options: ['request.packets'] },
  { words: 'Packet Size|パケットサイズ', options: ['request.size'] },
  { words: 'Resolver Server(s)|問い合わせ先DNSサーバ|リゾルバサーバー', options: ['request.server'] },
  { words: 'Resource Record Type|DNSレコード設定', options: ['request.record'] },
  { words: 'SMTP Security|Use STARTTLS|SMTPセキュリティ|STARTTLSを使用', options: ['request.starttls'] },
  { words: 'SSL/TLS|Enable TLS|SMTPS|TLS 有効', options: ['request.tls'] },
  { words: 'Time Offset Threshold', options: ['expect.clock_offset'] },
  { words: 'Root Dispersion Threshold', options: ['expect.root_distance'], hint: 'how_root' },
  { words: 'Proto Service Name|Proto Method|Proto Content|Protoサービス名|Protoメソッド|Protoコンテンツ', hint: 'how_grpc' },
  { words: 'Push URL|Push|プッシュ', hint: 'how_push' },
  { words: 'Use a Remote Browser|Screenshot Delay|リモート・ブラウザを使う', hint: 'how_browser' },
  { words: 'Expected TLS Alert|Stratum Threshold|Numeric Output|数値出力', hint: 'how_none' },
  { words: 'Docker Container|Docker Host|System Service|PM2 Process|Connection String|Query|MySQL/MariaDB|PostgreSQL|Microsoft SQL Server|Oracle Database|MongoDB|Redis|MQTT|Kafka Producer|RabbitMQ|SNMP|Radius|SIP Options Ping|GameDig|Steam Game Server|Tailscale Ping|Docker コンテナー|接続文字列|クエリ', hint: 'how_service' },
];
