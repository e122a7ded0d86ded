// SPDX-License-Identifier: MIT
/*
 * The only table of the reasons for the outcome of a check. Results carry the code ("tcp.refused"),
 * and routes match on it. The class determines the verdict:
 *   OK        nothing to report
 *   DOWN      the target failed: counts as a down vote
 *   WARNING   the target works but crossed a threshold: never a down vote
 *   INTERNAL  the probe could not check: never a vote at all
 * A new reason is one line here. Customers see its messages, so they must not use internal names.
 * English and Japanese end without a full stop; the check adds what it saw as the result's detail.
 */
#ifndef QUORATE_REASON_H
#define QUORATE_REASON_H

#include "quorate/attr.h"

enum reason_class {
	REASON_CLASS_OK,
	REASON_CLASS_DOWN,
	REASON_CLASS_WARNING,
	REASON_CLASS_INTERNAL
};

/* What may have caused a failure. If some seats reach the target, the failures that the path can
 * cause are disputed, and page later (core/outage/dispute.h). */
enum reason_cause {
	REASON_CAUSE_NONE,        /* the reason is no finding about the target */
	REASON_CAUSE_TARGET,      /* only the target: it has given a wrong response */
	REASON_CAUSE_PATH,        /* also the probe's resolver, a proxy, or a slow path */
	REASON_CAUSE_NO_RESPONSE, /* also the path: the connection failed, or the time ran out */
	REASON_CAUSE_REJECTION,   /* also the probe's address, so further samples would harm */
};

// clang-format off
/*        enum                      code                        class     cause        English                                                   Japanese */
#define REASON_TABLE(X) \
	X(OK,                       "ok",                       OK,       NONE,        "the check succeeded",                                    "正常に応答しました") \
	X(DNS_NXDOMAIN,             "dns.nxdomain",             DOWN,     PATH,        "the name does not exist",                                "名前が存在しません") \
	X(DNS_NO_ADDRESS,           "dns.no_address",           DOWN,     PATH,        "the name has no address of the requested family",           "名前に該当するアドレスがありません") \
	X(DNS_SERVFAIL,             "dns.servfail",             DOWN,     PATH,        "the name server failed to process the query",          "ネームサーバーが回答に失敗しました") \
	X(DNS_REFUSED,              "dns.refused",              DOWN,     PATH,        "the name server refused the query",                   "ネームサーバーが問い合わせを拒否しました") \
	X(DNS_TIMEOUT,              "dns.timeout",              DOWN,     NO_RESPONSE, "the DNS query timed out",                 "ネームサーバーから時間内に応答がありません") \
	X(DNS_BAD_RESPONSE,         "dns.bad_response",         DOWN,     PATH,        "the name server's response is malformed",                "ネームサーバーの応答が不正です") \
	X(DNS_FORBIDDEN_ADDRESS,    "dns.forbidden_address",    DOWN,     PATH,        "the target resolves to an address that must not be contacted", "接続先が許可されていないアドレスを指しています") \
	X(DNS_UNREACHABLE,          "dns.unreachable",          DOWN,     NO_RESPONSE, "no name server could be reached",                        "ネームサーバーに到達できません") \
	X(DNS_TRUNCATED,            "dns.truncated",            DOWN,     PATH,        "the name server's response is truncated, and the retry over TCP failed", "ネームサーバーの応答が途中で切れ、TCPでも取得できません") \
	X(DNS_RCODE,                "dns.rcode",                DOWN,     TARGET,      "the name server's response code is not an expected one", "ネームサーバーの応答コードが期待と異なります") \
	X(DNS_NO_RECORD,            "dns.no_record",            DOWN,     TARGET,      "the name has no record of the requested type",              "名前に該当する種類のレコードがありません") \
	X(DNS_CNAME_LOOP,           "dns.cname_loop",           DOWN,     TARGET,      "the name's aliases form a loop",                  "名前の別名（CNAME）がループしています") \
	X(DNS_ANSWER,               "dns.answer",               DOWN,     TARGET,      "the name server's response is not the expected one",       "ネームサーバーの回答が期待と異なります") \
	X(DNS_TTL,                  "dns.ttl",                  DOWN,     TARGET,      "the records' TTL is not as expected",           "レコードのTTLが期待と異なります") \
	X(DNS_NOT_AUTHORITATIVE,    "dns.not_authoritative",    DOWN,     TARGET,      "the name server's response is not authoritative",         "ネームサーバーが権威ある応答を返しません") \
	X(DNS_NOT_AUTHENTICATED,    "dns.not_authenticated",    DOWN,     TARGET,      "the response was not validated by DNSSEC",                 "応答がDNSSECで検証されていません") \
	X(DNS_REFERRAL,             "dns.referral",             DOWN,     TARGET,      "the name server refers the query to other servers",      "ネームサーバーが問い合わせを他のサーバーに委ねています") \
	X(L3_NO_ROUTE,              "l3.no_route",              DOWN,     NO_RESPONSE, "no route to the host",                                   "ホストへの経路がありません") \
	X(L3_HOST_UNREACHABLE,      "l3.host_unreachable",      DOWN,     NO_RESPONSE, "the host is unreachable",                                "ホストに到達できません") \
	X(L3_PROHIBITED,            "l3.prohibited",            DOWN,     NO_RESPONSE, "a firewall rejects the traffic",                  "ファイアウォールが通信を拒否しました") \
	X(L3_TTL_EXCEEDED,          "l3.ttl_exceeded",          DOWN,     NO_RESPONSE, "a router on the path dropped the packet: its TTL expired", "経路上でTTLが尽きパケットが破棄されました") \
	X(L3_FRAGMENTATION_NEEDED,  "l3.fragmentation_needed",  DOWN,     NO_RESPONSE, "the packet exceeds the path MTU and must not be fragmented", "パケットが経路のMTUを超え、断片化が禁止されています") \
	X(L3_NO_REPLY,              "l3.no_reply",              DOWN,     NO_RESPONSE, "no ping got a reply",                                   "pingへの応答がありません") \
	X(L3_LOSS,                  "l3.loss",                  WARNING,  PATH,        "too many pings were lost",                               "pingの損失が多すぎます") \
	X(TCP_REFUSED,              "tcp.refused",              DOWN,     NO_RESPONSE, "the connection was refused",                             "接続が拒否されました") \
	X(TCP_TIMEOUT,              "tcp.timeout",              DOWN,     NO_RESPONSE, "the connection attempt timed out",            "接続要求に時間内に応答がありません") \
	X(TCP_RESET,                "tcp.reset",                DOWN,     NO_RESPONSE, "the connection was reset by the peer",             "接続が相手側からリセットされました") \
	X(TCP_CLOSED_EARLY,         "tcp.closed_early",         DOWN,     NO_RESPONSE, "the connection was closed too early",                    "接続が途中で閉じられました") \
	X(TCP_SERVICE_REFUSED,      "tcp.service_refused",      DOWN,     REJECTION,   "the server refuses to serve this client",                "サーバーがこの接続元へのサービスを拒否しました") \
	X(TCP_OPEN,                 "tcp.open",                 DOWN,     TARGET,      "the port is open but must be closed",                    "閉じているべきポートが開いています") \
	X(TCP_FAILED,               "tcp.failed",               DOWN,     NO_RESPONSE, "the connection failed",                                  "接続に失敗しました") \
	X(UDP_REFUSED,              "udp.refused",              DOWN,     NO_RESPONSE, "the UDP port is closed",                              "UDPポートが使用されていません") \
	X(UDP_NO_ANSWER,            "udp.no_answer",            DOWN,     NO_RESPONSE, "no UDP response was received",                                "UDPの応答がありません") \
	X(NTP_UNSYNCHRONIZED,       "ntp.unsynchronized",       DOWN,     TARGET,      "the time server's clock is not synchronized",            "時刻サーバーの時計が同期していません") \
	X(NTP_REFUSED,              "ntp.refused",              DOWN,     REJECTION,   "the time server refuses the request",               "時刻サーバーが応答を拒否しました") \
	X(NTP_OFFSET,               "ntp.offset",               DOWN,     TARGET,      "the time server reports the wrong time",                   "時刻サーバーの時刻が正しくありません") \
	X(NTP_ROOT_DISTANCE,        "ntp.root_distance",        DOWN,     TARGET,      "the time server reports an error so large that clients reject it", "時刻サーバーの誤差が大きく、クライアントが同期できません") \
	X(NTP_MALFORMED,            "ntp.malformed",            DOWN,     TARGET,      "the response is not valid NTP",                            "応答がNTPとして不正です") \
	X(TLS_HANDSHAKE,            "tls.handshake",            DOWN,     TARGET,      "the TLS handshake failed",                               "TLSハンドシェイクに失敗しました") \
	X(TLS_TIMEOUT,              "tls.timeout",              DOWN,     NO_RESPONSE, "the TLS handshake timed out",                        "TLSハンドシェイクが時間内に終わりません") \
	X(TLS_NOT_TLS,              "tls.not_tls",              DOWN,     TARGET,      "the server does not support TLS",                          "サーバーがTLSに対応していません") \
	X(TLS_OLD_VERSION,          "tls.old_version",          DOWN,     TARGET,      "the server supports no secure TLS version",   "安全なTLSバージョンで通信できません") \
	X(TLS_CLIENT_CERTIFICATE,   "tls.client_certificate",   DOWN,     TARGET,      "the server requires a client certificate",                "サーバーがクライアント証明書を要求しています") \
	X(TLS_ALERT,                "tls.alert",                DOWN,     TARGET,      "the server refused the TLS handshake",                   "サーバーがTLSハンドシェイクを拒否しました") \
	X(TLS_CLOSED_EARLY,         "tls.closed_early",         DOWN,     NO_RESPONSE, "the connection was closed during the TLS handshake",     "TLSハンドシェイク中に接続が閉じられました") \
	X(TLS_EXPIRED,              "tls.expired",              DOWN,     TARGET,      "the certificate has expired",                            "証明書の有効期限が切れています") \
	X(TLS_NOT_YET_VALID,        "tls.not_yet_valid",        DOWN,     TARGET,      "the certificate is not yet valid",                       "証明書がまだ有効になっていません") \
	X(TLS_WRONG_NAME,           "tls.wrong_name",           DOWN,     TARGET,      "the certificate is for another name",                    "証明書の名前が一致しません") \
	X(TLS_SELF_SIGNED,          "tls.self_signed",          DOWN,     TARGET,      "the certificate is self-signed",                         "証明書が自己署名です") \
	X(TLS_UNKNOWN_ISSUER,       "tls.unknown_issuer",       DOWN,     TARGET,      "the certificate's issuer is not trusted",                "証明書の発行者が信頼されていません") \
	X(TLS_INCOMPLETE_CHAIN,     "tls.incomplete_chain",     DOWN,     TARGET,      "the server omits an intermediate certificate",      "証明書チェーンが不完全です（中間証明書が送られていません）") \
	X(TLS_WEAK,                 "tls.weak",                 DOWN,     TARGET,      "the certificate is too weak",                            "証明書の暗号強度が不足しています") \
	X(TLS_REVOKED,              "tls.revoked",              DOWN,     TARGET,      "the certificate has been revoked",                       "証明書が失効しています") \
	X(TLS_UNTRUSTED,            "tls.untrusted",            DOWN,     TARGET,      "the certificate could not be verified",                  "証明書を検証できません") \
	X(TLS_VERSION,              "tls.version",              DOWN,     TARGET,      "the TLS version is not an allowed one",                  "許可されていないバージョンのTLSです") \
	X(TLS_ALPN,                 "tls.alpn",                 DOWN,     TARGET,      "the server supports none of the application protocols (ALPN)", "提示したアプリケーションプロトコルが拒否されました") \
	X(TLS_STARTTLS_REFUSED,     "tls.starttls_refused",     DOWN,     TARGET,      "the server does not upgrade the connection to TLS",                        "サーバーがTLSへの切り替えを拒否しました") \
	X(TLS_STARTTLS_UNEXPECTED,  "tls.starttls_unexpected",  DOWN,     TARGET,      "the server's response before TLS is malformed",            "TLS開始前のサーバーの応答が不正です") \
	X(TLS_WRONG_CERTIFICATE,    "tls.wrong_certificate",    DOWN,     TARGET,      "the certificate is not the expected one",                  "証明書が期待と異なります") \
	X(TLS_EXPIRES_SOON,         "tls.expires_soon",         WARNING,  TARGET,      "the certificate expires soon",                           "証明書の有効期限が近づいています") \
	X(HTTP_STATUS,              "http.status",              DOWN,     TARGET,      "the status code is not an expected one",                 "ステータスコードが期待と異なります") \
	X(HTTP_NO_RESPONSE,         "http.no_response",         DOWN,     NO_RESPONSE, "the server closed the connection without a response",     "サーバーが応答せずに接続を閉じました") \
	X(HTTP_MALFORMED,           "http.malformed",           DOWN,     TARGET,      "the server's response is not valid HTTP",                  "サーバーの応答がHTTPとして不正です") \
	X(HTTP_TIMEOUT,             "http.timeout",             DOWN,     NO_RESPONSE, "the response timed out",                             "時間内に応答が完了しません") \
	X(HTTP_TOO_LARGE,           "http.too_large",           DOWN,     TARGET,      "the response is larger than allowed",                      "応答が許容サイズを超えています") \
	X(HTTP_PROTOCOL,            "http.protocol",            DOWN,     TARGET,      "the HTTP exchange failed",                               "HTTP通信に失敗しました") \
	X(HTTP_TOO_MANY_REDIRECTS,  "http.too_many_redirects",  DOWN,     TARGET,      "too many redirects",                                     "リダイレクトが多すぎます") \
	X(HTTP_REDIRECT_LOOP,       "http.redirect_loop",       DOWN,     TARGET,      "the redirects form a loop",                       "リダイレクトがループしています") \
	X(HTTP_REDIRECT_BAD,        "http.redirect_bad",        DOWN,     TARGET,      "a redirect leads to a scheme other than http or https", "リダイレクト先がhttp/httpsではありません") \
	X(HTTP_REDIRECT_DOWNGRADE,  "http.redirect_downgrade",  DOWN,     TARGET,      "a redirect leads from https to http",                    "httpsからhttpへリダイレクトされました") \
	X(HTTP_REDIRECT_HOP,        "http.redirect_hop",        DOWN,     TARGET,      "a redirect is not the expected one",                     "リダイレクトが期待と異なります") \
	X(HTTP_REDIRECT_FINAL,      "http.redirect_final",      DOWN,     TARGET,      "the redirects do not end at the expected URL",               "リダイレクトの最終地点が期待と異なります") \
	X(HTTP_REDIRECT_FOREIGN,    "http.redirect_foreign",    DOWN,     TARGET,      "a redirect leads to a host that is not allowed",    "許可されていないホストへリダイレクトされました") \
	X(HTTP_HEADER,              "http.header",              DOWN,     TARGET,      "a response header is not the expected one",         "応答ヘッダーが期待と異なります") \
	X(HTTP_VERSION,             "http.version",             DOWN,     TARGET,      "the server uses an unexpected HTTP version", "HTTPのバージョンが期待と異なります") \
	X(HTTP_TOKEN,               "http.token",               DOWN,     TARGET,      "no access token was issued",                              "アクセストークンを取得できません") \
	X(HTTP_CHALLENGE,           "http.challenge",           DOWN,     PATH,        "a web firewall sent a challenge instead of the site's response", "WAFがチャレンジを返しました") \
	X(HTTP_PROXY,               "http.proxy",               DOWN,     PATH,        "the proxy could not reach the target",                   "プロキシが対象に到達できませんでした") \
	X(GRPC_NOT_SERVING,         "grpc.not_serving",         DOWN,     TARGET,      "the service reports NOT_SERVING",                "サービスが提供停止中と応答しました") \
	X(GRPC_UNKNOWN_SERVICE,     "grpc.unknown_service",     DOWN,     TARGET,      "the server does not know the service",                   "サーバーにそのサービスがありません") \
	X(GRPC_UNIMPLEMENTED,       "grpc.unimplemented",       DOWN,     TARGET,      "the server has no health check",                         "サーバーにヘルスチェックがありません") \
	X(GRPC_STATUS,              "grpc.status",              DOWN,     TARGET,      "the server responded with a gRPC error",               "サーバーがgRPCのエラーを返しました") \
	X(GRPC_MALFORMED,           "grpc.malformed",           DOWN,     TARGET,      "the response is not valid gRPC",                           "応答がgRPCとして不正です") \
	X(WEBSOCKET_REFUSED,        "websocket.refused",        DOWN,     TARGET,      "the server does not upgrade to the WebSocket protocol",   "サーバーがWebSocketへの切り替えに応じません") \
	X(WEBSOCKET_CLOSED,         "websocket.closed",         DOWN,     TARGET,      "the server closed the WebSocket too early",              "サーバーがWebSocketを途中で閉じました") \
	X(WEBSOCKET_MALFORMED,      "websocket.malformed",      DOWN,     TARGET,      "the server's data is not valid WebSocket",           "サーバーの送信内容がWebSocketとして不正です") \
	X(BROWSER_PAGE,             "browser.page",             DOWN,     TARGET,      "the browser could not load the page",                    "ブラウザーでページを読み込めません") \
	X(BROWSER_TIMEOUT,          "browser.timeout",          DOWN,     NO_RESPONSE, "the page did not finish loading in time",                "ページの読み込みが時間内に終わりません") \
	X(BROWSER_ELEMENT,          "browser.element",          DOWN,     TARGET,      "an element of the page is missing, hidden or cannot be used", "ページの要素がないか、表示されていないか、操作できません") \
	X(BROWSER_FOREIGN_HOST,     "browser.foreign_host",     DOWN,     TARGET,      "a secret is not entered on another host than the target's", "対象以外のホストにはシークレットを入力しません") \
	X(CONTENT_MISSING,          "content.missing",          DOWN,     TARGET,      "the body lacks the expected text",                       "本文に期待する文字列がありません") \
	X(CONTENT_TIMEOUT,          "content.timeout",          DOWN,     NO_RESPONSE, "the expected text did not arrive in time",                   "期待する文字列が時間内に届きません") \
	X(CONTENT_UNWANTED,         "content.unwanted",         DOWN,     TARGET,      "the body contains a forbidden text",              "本文に含まれてはならない文字列があります") \
	X(CONTENT_PATTERN,          "content.pattern",          DOWN,     TARGET,      "the response could not be matched within the limits",      "応答の照合が上限内に終わりませんでした") \
	X(CONTENT_NOT_JSON,         "content.not_json",         DOWN,     TARGET,      "the body is not valid JSON",                             "本文が正しいJSONではありません") \
	X(CONTENT_JSON,             "content.json",             DOWN,     TARGET,      "a value in the JSON body is not the expected one",       "本文のJSONの値が期待と異なります") \
	X(CONTENT_NO_VALUE,         "content.no_value",         DOWN,     TARGET,      "the monitored number is not in the body",                  "監視する数値が本文にありません") \
	X(CONTENT_UNSAVED,          "content.unsaved",          DOWN,     TARGET,      "a value that later requests need is missing or cannot be used", "後のリクエストに必要な値がないか、使用できません") \
	X(CONTENT_VALUE,            "content.value",            WARNING,  TARGET,      "a number in the body crossed its threshold",             "本文の数値がしきい値を超えました") \
	X(ADDRESSES_TOO_FEW,        "addresses.too_few",        DOWN,     TARGET,      "the name has fewer addresses than expected",             "名前のアドレス数が期待より少なくなっています") \
	X(ADDRESSES_FAILING,        "addresses.failing",        WARNING,  TARGET,      "some addresses or hosts fail",                           "一部のアドレスまたはホストでチェックが失敗しています") \
	X(SLOW_RESPONSE,            "slow.response",            WARNING,  PATH,        "the response took longer than the threshold",            "応答時間がしきい値を超えました") \
	X(SLOW_CONNECT,             "slow.connect",             WARNING,  PATH,        "the connection took longer than the threshold",            "接続時間がしきい値を超えました") \
	X(SLOW_RTT,                 "slow.rtt",                 WARNING,  PATH,        "the round trip took longer than the threshold",          "往復時間がしきい値を超えました") \
	X(SLOW_JITTER,              "slow.jitter",              WARNING,  PATH,        "the round trips differ by more than the threshold",      "往復時間のゆらぎがしきい値を超えました") \
	X(SLOW_PAINT,               "slow.paint",               WARNING,  PATH,        "the page took longer to appear than the threshold",      "ページの表示時間がしきい値を超えました") \
	X(DOMAIN_UNREGISTERED,      "domain.unregistered",      DOWN,     TARGET,      "the domain is not registered",                           "ドメインが登録されていません") \
	X(DOMAIN_ON_HOLD,           "domain.on_hold",           DOWN,     TARGET,      "the registry has removed the domain from the DNS",       "レジストリがドメインの名前解決を停止しています") \
	X(DOMAIN_EXPIRES,           "domain.expires",           WARNING,  TARGET,      "the registration of the domain expires soon",               "ドメインの登録期限が近づいています") \
	X(PROGRAM_CRITICAL,         "program.critical",         DOWN,     TARGET,      "the program reports a critical state",                     "プログラムが重大な異常を検出しました") \
	X(PROGRAM_TIMEOUT,          "program.timeout",          DOWN,     NO_RESPONSE, "the program timed out",                        "プログラムが時間内に終了しませんでした") \
	X(PROGRAM_WARNING,          "program.warning",          WARNING,  TARGET,      "the program reports a warning",                                      "プログラムが警告を出しています") \
	X(HEARTBEAT_FAILED,         "heartbeat.failed",         DOWN,     TARGET,      "the job has failed",                                     "ジョブが失敗しました") \
	X(HEARTBEAT_MISSING,        "heartbeat.missing",        DOWN,     TARGET,      "the job did not report in time",                         "ジョブからの報告が期限までにありません") \
	X(HEARTBEAT_TOO_LONG,       "heartbeat.too_long",       DOWN,     TARGET,      "the job did not finish in time",                          "ジョブが時間内に終了していません") \
	X(INTERNAL_RESOURCES,       "internal.resources",       INTERNAL, NONE,        "the probe ran out of resources",                         "プローブのリソースが不足しています") \
	X(INTERNAL_PERMISSION,      "internal.permission",      INTERNAL, NONE,        "the probe lacks a permission for this check",            "プローブに必要な権限がありません") \
	X(INTERNAL_POLICY,          "internal.policy",          INTERNAL, NONE,        "the probe's local policy prohibits this check",            "プローブのローカルポリシーがこのチェックを拒否しました") \
	X(INTERNAL_LIMIT,           "internal.limit",           INTERNAL, NONE,        "a limit of the probe was reached before the response could be evaluated", "応答を評価する前にプローブの上限に達しました") \
	X(INTERNAL_SOURCE,          "internal.source",          INTERNAL, NONE,        "the probe does not have the requested source address", "指定された送信元アドレスがプローブにありません") \
	X(INTERNAL_UNSUPPORTED,     "internal.unsupported",     INTERNAL, NONE,        "the probe does not support this type of check, or one of its options", "プローブが対応していない種類またはオプションのチェックです") \
	X(INTERNAL_OVERLOAD,        "internal.overload",        INTERNAL, NONE,        "the probe could not keep its schedule",                  "プローブがスケジュールを守れませんでした") \
	X(INTERNAL_CLOCK,           "internal.clock",           INTERNAL, NONE,        "the probe's clock is wrong or has jumped",                 "プローブの時計がずれています") \
	X(INTERNAL_SELF_TEST,       "internal.self_test",       INTERNAL, NONE,        "the probe's own network failed its self-test",           "プローブ自身のネットワークが自己診断に失敗しました") \
	X(INTERNAL_NETWORK,         "internal.network",         INTERNAL, NONE,        "the probe has no route to the target's addresses",       "プローブから対象のアドレスへの経路がありません") \
	X(INTERNAL_PROXY,           "internal.proxy",           INTERNAL, NONE,        "the proxy between the probe and the target does not work", "プローブと対象の間のプロキシが機能していません") \
	X(INTERNAL_REGISTRY,        "internal.registry",        INTERNAL, NONE,        "the domain's registry could not be queried",               "ドメインのレジストリに照会できませんでした") \
	X(INTERNAL_RATE_LIMITED,    "internal.rate_limited",    INTERNAL, NONE,        "the server limits the rate of this probe's requests",    "サーバーがプローブからのリクエスト頻度を制限しています") \
	X(INTERNAL_PROGRAM_UNKNOWN, "internal.program_unknown", INTERNAL, NONE,        "the program reports an unknown state",           "プログラムが対象の状態を判断できませんでした") \
	X(INTERNAL_PROGRAM_STATUS,  "internal.program_status",  INTERNAL, NONE,        "the program exited with an undefined status",    "プログラムが意味の定められていない終了コードを返しました") \
	X(INTERNAL_PROGRAM_KILLED,  "internal.program_killed",  INTERNAL, NONE,        "the program was killed by a signal",                      "プログラムがシグナルで終了しました") \
	X(INTERNAL_PROGRAM_OUTPUT,  "internal.program_output",  INTERNAL, NONE,        "the program's output exceeds the limit",                     "プログラムの出力が上限を超えました") \
	X(INTERNAL_PROGRAM_MISSING, "internal.program_missing", INTERNAL, NONE,        "the program could not be started",                      "プログラムを起動できませんでした") \
	X(INTERNAL_BROWSER,         "internal.browser",         INTERNAL, NONE,        "the probe's browser did not start, or crashed",          "プローブのブラウザーが起動しないか、異常終了しました") \
	X(INTERNAL_SELECTOR,        "internal.selector",        INTERNAL, NONE,        "a selector of the monitor is not valid CSS",             "モニターのセレクターがCSSとして不正です") \
	X(INTERNAL_ERROR,           "internal.error",           INTERNAL, NONE,        "the probe had an internal error",                      "プローブ内部でエラーが発生しました") \
	X(SLOW_UNUSUAL,             "slow.unusual",             WARNING,  TARGET,      "responses take much longer than usual",                  "応答時間が通常より大幅に長くなっています") \
	X(HTTP_FORBIDDEN_HEADER,    "http.forbidden_header",    WARNING,  TARGET,      "the response has a header that HTTP/2 forbids, so some clients fail", "応答にHTTP/2で禁止されたヘッダーがあり、一部のクライアントでは失敗します") \
	X(HTTP_LEFT_HOST,           "http.left_host",           WARNING,  TARGET,      "the host only redirects to another server, so its own page is not checked", "ホストが別のサーバーへリダイレクトするため、このホストのページはチェックされていません")
// clang-format on

enum reason : int {
#define REASON_ENUM(e, code, class, cause, en, ja) REASON_##e,
	REASON_TABLE(REASON_ENUM)
#undef REASON_ENUM
		REASON_COUNT
};

extern const char *const reason_class_names[]; /* ok down warning internal */

/* These functions abort on a value outside the table, which is a programming error. */
const char *reason_code(enum reason reason);
enum reason_class reason_class(enum reason reason);
const char *reason_text_en(enum reason reason);
const char *reason_text_ja(enum reason reason);
/* Accepts REASON_COUNT, which has no cause. */
enum reason_cause reason_cause(enum reason reason);
/* Returns REASON_COUNT when CODE is not in the table (a newer peer may know more than we do). */
enum reason reason_find(const char *code);

#endif
