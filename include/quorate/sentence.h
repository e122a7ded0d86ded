// SPDX-License-Identifier: MIT
/*
 * The English sentences whose figures appear in short and in Japanese messages. Probes send a
 * finding as a sentence, and alerts store it so. Its producer prints a format of this file, and the
 * coordinator reads the values back with the same format. When you reword a released sentence, keep
 * the former wording as a ROW.
 *
 * NAMED(X, format, …) defines the format SAY_X. ROW(format, …) is a sentence that is printed in
 * parts, or not by this version. The first row that matches applies. Each conversion is a value;
 * adjacent ones, such as "%s%s" or "%f%%", are one value.
 *
 *   .ja                    the facts in Japanese
 *   SHORT(code, en, ja)    a few words for an SMS, a call or a subject, if the reason's code
 *                          begins with CODE
 *   SHOWN(code, …)         a sentence about seats, for people, if the code begins with CODE:
 *     .en                  the whole of it
 *     .one = {en, ja}      the whole of it if there is only one seat, and so no vote
 *
 * In these forms, $1 is the first value as it is, @1 its translation, and #1 a duration or a date
 * in English words. Programs get a word in braces as it is; people get "region" or "location".
 */
#ifndef QUORATE_SENTENCE_H
#define QUORATE_SENTENCE_H

#include "quorate/attr.h"

// clang-format off
/* Parts of several rows, or of a sentence that is printed in steps. */
#define SAY_BODY         "the body (%zu bytes) "
#define SAY_LACKS        "lacks"
#define SAY_HAS          "has"
#define SAY_UNFOLLOWED   "the response is a redirect (status %lld) that is not followed (expect.follow): "
#define SAY_NUMBER       "the number in the body"
#define SAY_IS_BEYOND    " is %.10g, %s from %.10g %s"
#define SAY_JITTER       "round trips to %s differ by %lld.%03lld ms on average, %s from %lld ms"
#define SAY_EXIT_STATUS  "exit status %d"
#define SAY_AFTER        " after "
#define SAY_EXCUSED      "; excused once: %s"
#define SAY_AVERAGE      "%s, on average over %s (%lld check%s),"
#define SAY_TOOK         " took %lld ms, %s from %lld ms"
#define SAY_CERTIFICATE  "the certificate of %.80s"
#define SAY_DEPENDS      " depends on %.80s, which"
#define SAY_EXPIRES      " expires in %s, %s below %s"
#define SAY_FEW_VOTES    "too few votes to %s"
#define SAY_NO_VOTES     " (no probe votes)"
#define SAY_REST_REACH   " (the remaining probes reach the target)"
#define SAY_UNJUDGED     "; %d monitors cannot be judged"
#define SAY_DOWN_FROM    "down only as seen from"
#define SAY_ONE_PROVIDER "; their probes share the provider %s"
#define SAY_ONE_HOST     "; their probes share one host"
#define SAY_FAILURES     "%d of %d checks failed in the last %s"
#define SAY_PACKETS      " of the packets were lost"
#define SAY_REQUESTS     " of requests failed"
#define SAY_SEAT_COUNT   ", %d of %d seats say so"
#define SAY_SEEN_FROM    "; seen from "
#define SAY_HTTP_STATUS  "HTTP status %ld"
#define SAY_DISSENTS     "probe %s (%s) contradicts the quorum on %d of its %d monitors"
#define SAY_DISSENTED    "probe %s (%s) contradicted the quorum, but does not now"
#define SAY_TWINS        "token used twice: two programs claim to be probe %s (%s); "
#define SAY_QUARANTINED  "; its votes do not count"

#define SENTENCES(NAMED, ROW) \
	NAMED(SMALL_HELLO_WORKS, "%s; a small ClientHello works, but browsers send a large one, and fail too; 'post_quantum: false' turns it off", \
		.ja = "小さい ClientHello では接続できますが、ブラウザーは大きい ClientHello を送るため同様に失敗します。'post_quantum: false' で無効にできます") \
	/* These come first, since they quote a target, whose text may contain a sentence. */ \
	ROW(SAY_UNFOLLOWED "%s \"%s\"", .ja = "\"$3\"、応答はステータスコード $1 のリダイレクトで、追跡していません") \
	ROW(SAY_UNFOLLOWED "%s", .ja = "応答はステータスコード $1 のリダイレクトで、追跡していません", \
		SHORT("content.", "wrong content, redirect $1 not followed", "本文が不一致、リダイレクト$1は未追跡")) \
	NAMED(NO_MAJORITY, "no single value has a majority of the %d seats: %s", .ja = "$1 {リージョン}の過半数を占める値がありません：$2", \
		SHOWN("same.", .en = "no single value has a majority of the $1 {seat}s: $2"), \
		SHORT("same.differs", "no value has a majority", "過半数を占める値がありません")) \
	NAMED(SEATS_DIFFER, "%d of %d seats see %s; others: %s", .ja = "$2 {リージョン}中 $1 は $3、その他は $4", \
		SHOWN("same.", .en = "$1 of $2 {seat}s see $3; others: $4"), \
		SHORT("same.differs", "$1 of $2 {region}s see $3", "$2{リージョン}中$1は$3")) \
	NAMED(VALUE_CHANGED, "%d of %d seats see %s in place of %s", .ja = "$2 {リージョン}中 $1 で $4 から $3 に変更", \
		SHOWN("same.", .en = "$1 of $2 {seat}s see $3 in place of $4", .one = {"the value is $3 in place of $4", "値が$4から$3に変わりました"}), \
		SHORT("same.changed", "$3 in place of $4", "$4から$3に変更")) \
	NAMED(ALTERNATES, "responses alternate between %s and the accepted value %s", .ja = "応答の値が $1 と承認済みの $2 の間で切り替わっています", \
		SHORT("same.changed", "$1 alternates with $2", "$1と$2が交互に返ります")) \
	NAMED(SEATS_AGREE, "%d of %d seats see %s", .ja = "$2 {リージョン}中 $1 は $3", \
		SHOWN("same.", .en = "$1 of $2 {seat}s see $3", .one = {"the value is $3", "値は$3です"})) \
	NAMED(ACCEPTED_VALUE, "the accepted value is %s", .ja = "承認済みの値は $1 です") \
	NAMED(NO_VALUES, "no seat has a value to compare", .ja = "比較できる値がありません", \
		SHOWN("same.", .en = "no {seat} has a value to compare", .one = {"there is no value to compare", "比較できる値がありません"})) \
	NAMED(NO_VALUE_IN, "no value in %s: %s", .ja = "$1 では値を取得できません（$2）") \
	NAMED(HAS_DIFFERED, "%s has differed for %s; an alert opens after %s", .ja = "$1 の値が @2前から異なります。@3続くとアラートが発生します") \
	NAMED(VALUE_AWAITED, "the alert stays open, since %s has no value now", .ja = "$1 の値が不明なため、アラートは終了しません") \
	NAMED(RESTLESS, "the value changes too often to be compared in %s", .ja = "$1 では値の変化が頻繁なため、比較できません") \
	NAMED(ALL_DIFFER, "each region sees another value: it may change too often to be compared", \
		.ja = "すべてのリージョンで値が異なります。値の変化が頻繁で、比較できない可能性があります") \
	NAMED(VALUE_ABSENT, "no response has the value: check the spelling of expect.same", \
		.ja = "どのレスポンスにも値がありません。expect.same の綴りを確認してください") \
	NAMED(FEW_SEATS, "with fewer than 3 seats, no majority can outvote a wrong one", \
		.ja = "{リージョン}が 3 未満のため、誤った値を多数決で除外できません", \
		SHOWN("same.", .en = "with fewer than 3 {seat}s, no majority can outvote a wrong one")) \
	ROW(SAY_BODY SAY_LACKS " %s", .ja = "$2") \
	ROW(SAY_BODY SAY_HAS " \"%s\"%s", .ja = "\"$2\"") \
	NAMED(INSTEAD_OF, "%s is %.*s instead of %.*s", .ja = "$1 は $2、期待値は $3") \
	NAMED(INSTEAD_OF_STEP, "%s before %s arrived (step %zu); instead: \"%s\"", .ja = "ステップ $3、期待値 $2、応答は「$4」", \
		SHORT("content.", "the server sent \"$4\"", "応答は「$4」")) \
	NAMED(NO_GREETING, "the port is open, but the server sent no greeting; if it greets late, raise 'timeout', or set 'dialogue: []' to check only the port", \
		.ja = "ポートは開いていますが、サーバーからのグリーティングがありません。応答が遅いサーバーでは 'timeout' を延ばすか、'dialogue: []' でポートだけをチェックしてください") \
	ROW(SAY_NUMBER SAY_IS_BEYOND, .ja = "値 $1、@2のしきい値 $3", SHORT("content.value", "it is $1", "値は$1")) \
	NAMED(VALUE, "%.*s" SAY_IS_BEYOND, .ja = "$1 は $2、@3のしきい値 $4", SHORT("content.value", "$1 is $2", "$1は$2")) \
	/* Checks, jobs and forecasts */ \
	NAMED(STATUS_EXPECTED, "status %lld from %.150s; expected: %s", .ja = "ステータスコード $1、$2、期待値は $3") \
	NAMED(STATUS, "status %lld from %.*s%s", .ja = "ステータスコード $1、$2") \
	NAMED(CHAIN_STATUS, "the chain ends with status %lld at %.120s%s", .ja = "ステータスコード $1、$2") \
	NAMED(REFUSED, "connection refused by %s", .ja = "$1") \
	NAMED(RESET, "connection reset by %s", .ja = "$1") \
	NAMED(QUERIES_LOST, "no response from %s to %d quer%s", .ja = "$1、クエリ $2 回") \
	NAMED(DATAGRAMS_LOST, "no response from %s to %d datagram%s", .ja = "$1、データグラム $2 個") \
	NAMED(NO_RESPONSE, "no response from %s", .ja = "$1") \
	NAMED(PINGS_LOST, "%lld of %lld pings to %s were lost (%.0f%%), %s from %.0f%%", .ja = "$3、$2 回中 $1 回、@5のしきい値 $6", \
		SHORT("l3.loss", "$1 of $2 pings were lost", "ping $2回中$1回が損失")) \
	ROW(SAY_JITTER, .ja = "$1、平均 $2.$3 ms、@4のしきい値 $5 ms") \
	ROW("%s" SAY_JITTER, SHORT("slow.jitter", "$3.$4 ms on average", "平均$3.$4ミリ秒")) \
	ROW(SAY_EXIT_STATUS SAY_AFTER "%s", .ja = "終了コード $1、実行時間 @2", SHORT("heartbeat.failed", "exit status $1", "終了コード$1")) \
	ROW(SAY_EXIT_STATUS, .ja = "終了コード $1", SHORT("heartbeat.failed", "exit status $1", "終了コード$1")) \
	ROW("a report was due at %s, and none has ever arrived" SAY_EXCUSED, .ja = "期限 $1、報告は一度も届いていません。@2。今回はお知らせのみです") \
	ROW("a report was due at %s; the last one arrived at %s" SAY_EXCUSED, .ja = "期限 $1、前回の報告 $2。@3。今回はお知らせのみです") \
	ROW("started at %s, and has not finished within %s" SAY_EXCUSED, .ja = "開始 $1、上限 @2。@3。今回はお知らせのみです") \
	ROW("%s" SAY_EXCUSED, SHORT("heartbeat.", "$2", "@2")) \
	NAMED(NEVER_REPORTED, "a report was due at %s, and none has ever arrived", .ja = "期限 $1、報告は一度も届いていません", \
		SHORT("heartbeat.missing", "no report has ever arrived", "報告は一度も届いていません")) \
	NAMED(REPORT_MISSING, "a report was due at %s; the last one arrived at %s", .ja = "期限 $1、前回の報告 $2") \
	NAMED(NOT_FINISHED, "started at %s, and has not finished within %s", .ja = "開始 $1、上限 @2", \
		SHORT("heartbeat.too_long", "not finished within #2", "上限は@2")) \
	NAMED(NOT_RENEWED, "the certificate was not renewed in time, and will have only %.4g days left on %s", .ja = "@2に残り $1 日") \
	NAMED(RESPONSE_RISES, "the response time rises from day to day, and will reach %g ms on %s", .ja = "@2に $1 ms", \
		SHORT("forecast.response", "a response time of $1 ms on #2", "@2に応答時間が$1ミリ秒に達する見込み")) \
	NAMED(VALUE_RISES, "the value of this month is %s, and will reach %s on %s", .ja = "現在 $1、@3に $2", \
		SHORT("forecast.value", "a value of $2 on #3", "@3に値が$2に達する見込み")) \
	ROW(SAY_AVERAGE SAY_TOOK, SHORT("slow.", "$1 took $5 ms on average", "@1に平均$5ミリ秒")) \
	NAMED(SLOW, "%s" SAY_TOOK, .ja = "@1 $2 ms、@3のしきい値 $4 ms", SHORT("slow.", "$1 took $2 ms", "@1に$2ミリ秒")) \
	ROW(SAY_CERTIFICATE SAY_DEPENDS SAY_EXPIRES, .ja = "$1 が依存する $2、残り @3、@4のしきい値 @5") \
	ROW(SAY_CERTIFICATE SAY_EXPIRES, .ja = "$1、残り @2、@3のしきい値 @4") \
	NAMED(DOMAIN_EXPIRES, "the registration of %.100s expires on %.10s, in %s", .ja = "$1、期限 $2、残り @3", \
		SHORT("domain.expires", "the last day is #2", "期限は@2")) \
	NAMED(DOMAIN_EXPIRED, "the registration of %.100s expired on %.10s, %s ago", .ja = "$1、期限 $2、@3経過", \
		SHORT("domain.expires", "the last day was #2", "期限は@2でした")) \
	/* The quorum */ \
	ROW(SAY_FEW_VOTES SAY_NO_VOTES SAY_UNJUDGED, .ja = "投票するプローブがありません。判定できないモニターは $2 件", \
		SHORT("quorum.undetermined", "no probe votes; $2 monitors cannot be judged", "投票するプローブがなく、モニター$2件を判定できません")) \
	ROW(SAY_FEW_VOTES SAY_NO_VOTES, .ja = "投票するプローブがありません", \
		SHORT("quorum.undetermined", "no probe votes", "投票するプローブがありません")) \
	ROW(SAY_FEW_VOTES SAY_REST_REACH SAY_UNJUDGED, .ja = "残りのプローブは到達できます。判定できないモニターは $2 件", \
		SHORT("quorum.undetermined", "reachable, but too few probes vote on $2 monitors", "到達できますが、モニター$2件で投票するプローブが足りません")) \
	ROW(SAY_FEW_VOTES SAY_REST_REACH, .ja = "残りのプローブは到達できます", \
		SHORT("quorum.undetermined", "reachable, but too few probes vote", "到達できますが、投票するプローブが足りません")) \
	ROW(SAY_FEW_VOTES SAY_UNJUDGED, .ja = "判定できないモニターは $2 件", \
		SHORT("quorum.undetermined", "too few probes vote on $2 monitors", "モニター$2件で投票するプローブが足りません")) \
	ROW(SAY_DOWN_FROM " %s" SAY_ONE_PROVIDER, .ja = "停止を検知したリージョンは $1 のみで、プロバイダーはいずれも $2", \
		SHORT("", "only probes at the provider $2 fail", "失敗はプロバイダー$2のプローブのみ")) \
	ROW(SAY_DOWN_FROM " %s" SAY_ONE_HOST, .ja = "停止を検知したリージョンは $1 のみで、プローブは同じホストで動作", \
		SHORT("", "only probes on one host fail", "失敗は同じホストのプローブのみ")) \
	ROW(SAY_DOWN_FROM " %s", .ja = "停止を検知したリージョンは $1 のみ") \
	ROW("%s" SAY_SEAT_COUNT, SHOWN("addresses.", .en = "$1, $2 of $3 {seat}s say so")) \
	NAMED(UNUSUAL, "%s ms from %s, usually below %s ms at this hour; %d of %d seats have been above their limit for %s", \
		.ja = "$2 から $1 ms、この時間帯は通常 $3 ms 未満。$5 {リージョン}中 $4 で @6にわたりしきい値を超過", \
		SHOWN("slow.unusual", .en = "$1 ms from $2, usually below $3 ms at this hour; $4 of $5 {seat}s have been above their limit for $6", \
			.one = {"$1 ms, usually below $3 ms at this hour; above its limit for $6", \
				"応答時間は$1ミリ秒で、@6にわたりしきい値を超えています（この時間帯は通常$3ミリ秒未満）"}), \
		SHORT("slow.unusual", "$1 ms, usually below $3 ms", "$1ミリ秒、通常は$3ミリ秒未満")) \
	NAMED(UNUSUAL_VOTE, "%s ms, usually below %s ms at this hour", .ja = "$1 ms、この時間帯は通常 $2 ms 未満", \
		SHORT("slow.unusual", "$1 ms, usually below $2 ms", "$1ミリ秒、通常は$2ミリ秒未満")) \
	NAMED(LIMIT, "%s: usually below %s ms at this hour, limit %s ms", .ja = "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms") \
	NAMED(LIMIT_CROSSED, "%s: usually below %s ms at this hour, limit %s ms; slow", .ja = "$1：この時間帯は通常 $2 ms 未満、しきい値 $3 ms（超過中）") \
	NAMED(LIMIT_PENDING, "%s: no limit yet, the history has not been read", .ja = "$1：履歴の読み込み前のため、しきい値はまだありません") \
	NAMED(NO_LIMIT, "%s: no limit yet, this hour needs two days of results", .ja = "$1：しきい値の学習には、この時間帯の結果が 2 日分必要です") \
	NAMED(PARTIAL_ALL, "%s" SAY_REQUESTS " from all %d regions: %s", .ja = "全 $2 リージョンからのリクエストの $1、@3", \
		SHORT("quorum.failures", "failing $1 of requests from all $2 regions: $3", "全$2リージョンで$1が失敗、@3")) \
	NAMED(PARTIAL_SOME, "%s" SAY_REQUESTS " from %d of %d regions: %s", .ja = "$3 リージョン中 $2 で、リクエストの $1、@4", \
		SHORT("quorum.failures", "failing $1 of requests from $2 of $3 regions: $4", "$3リージョン中$2で$1が失敗、@4")) \
	NAMED(PARTIAL, "%s" SAY_REQUESTS ": %s", .ja = "リクエストの $1、@2", \
		SHORT("quorum.failures", "failing $1 of requests: $2", "$1が失敗、@2")) \
	NAMED(LASTING_LOSS, "%s" SAY_PACKETS " from %d of %d regions", .ja = "$3 リージョン中 $2 で、パケットの $1 が損失", \
		SHORT("quorum.failures", "losing $1 of its packets from $2 of $3 regions", "$3リージョン中$2で$1が損失")) \
	/* In stored alerts of 0.7.0 */ \
	ROW("a fifth or more of the pings were lost from %d of %d regions", .ja = "$2 リージョン中 $1 で、ping の 2 割以上が損失", \
		SHORT("quorum.failures", "packet loss from $1 of $2 regions", "$2リージョン中$1でパケット損失")) \
	ROW(SAY_FAILURES ": %s" SAY_SEEN_FROM "%s", .ja = "直近 @3のチェック $2 回中 $1 回、@4、検知したリージョンは $5", \
		SHOWN("quorum.failures", .one = {"$1 of $2 checks failed in the last $3: $4", "直近@3のチェック$2回中$1回が失敗しました（@4）"}), \
		SHORT("quorum.failures", "$1 of $2 in the last #3, $4", "直近@3に$2回中$1回、@4")) \
	ROW(SAY_FAILURES, .ja = "直近 @3のチェック $2 回中 $1 回", SHORT("quorum.failures", "$1 of $2 in the last #3", "直近@3に$2回中$1回")) \
	NAMED(FLAPPED, "changed %d times between up and down in the last %s", .ja = "直近 @2に $1 回", \
		SHORT("quorum.flapping", "$1 changes in the last #2", "直近@2に$1回")) \
	NAMED(FLAPPED_UNCOUNTED, "changed repeatedly between up and down", .ja = "状態が繰り返し変化") \
	/* Probes */ \
	NAMED(PROBE_LOST, "nothing heard from probe %s (%s) for %lld s", .ja = "$1、リージョン $2、応答なし $3 秒") \
	ROW(SAY_DISSENTS, .ja = "$1、リージョン $2、モニター $4 件中 $3 件", \
		SHORT("probe.", "it disagrees on $3 of its $4 monitors", "モニター$4件中$3件で矛盾")) \
	ROW(SAY_DISSENTS SAY_QUARANTINED "%s", .ja = "$1、リージョン $2、モニター $4 件中 $3 件。投票から除外されています") \
	ROW(SAY_DISSENTED, .ja = "$1、リージョン $2、現在は矛盾なし") \
	ROW(SAY_DISSENTED SAY_QUARANTINED "%s", .ja = "$1、リージョン $2、現在は矛盾なし。投票から除外されています") \
	NAMED(PROBE_EXCLUDED, "probe %s (%s) is connected, but its results are not votes: %s; run %s", \
		.ja = "$1、リージョン $2、@3。'quorate-probe doctor' で確認できます", SHORT("probe.excluded", "$3", "@3"), \
		SHOWN("probe.excluded", .one = {"probe $1 ($2) is connected, but its results cannot be used: $3; run $4", \
			"プローブは接続中ですが、結果を使えません（$1、リージョン $2、@3。'quorate-probe doctor' で確認できます）"})) \
	ROW(SAY_TWINS "%s", \
		.ja = "$1、リージョン $2。'quorate probe token $1' で新しいトークンを発行できます") \
	NAMED(UNPROVEN_ONE, "%d monitor is judged without the seats that cannot reach the target (%s); set %s", \
		.ja = "$1 件（$2）、モニターの 'regions' かプローブの 'allow' を設定するか、対象のファイアウォールでプローブを許可してください", \
		SHOWN("probe.unproven", .en = "$1 monitor is judged without the {seat}s that cannot reach the target ($2); set $3"), \
		SHORT("probe.unproven", "$2 has fewer {seat}s", "$2の{投票数}が減っています")) \
	NAMED(UNPROVEN, "%d monitors are judged without the seats that cannot reach the target (%s); set %s", \
		.ja = "$1 件（$2）、モニターの 'regions' かプローブの 'allow' を設定するか、対象のファイアウォールでプローブを許可してください", \
		SHOWN("probe.unproven", .en = "$1 monitors are judged without the {seat}s that cannot reach the target ($2); set $3"), \
		SHORT("probe.unproven", "$1 monitors have fewer {seat}s ($2)", "モニター$1件（$2）の{投票数}が減っています")) \
	NAMED(MASS_SILENCE, "%d of %d probes fell silent at once: %s. Nobody knows how the monitors are", .ja = "$2 台中 $1 台、@3。モニターの状態は不明です") \
	/* Former wordings, which old probes send and stored alerts have */ \
	ROW("no answer from %s", .ja = "$1") \
	ROW("probe %s (%s) is registered but never joined", .ja = "$1、リージョン $2、登録後に一度も接続していません", \
		SHORT("probe.lost", "it has never joined", "一度も接続していません")) \
	ROW("%d monitor%s cannot be judged: too few probes vote to confirm an outage; see 'quorate probe list'", .ja = "$1 件、'quorate probe list' で確認できます", \
		SHORT("probe.quorum", "$1 monitor$2 cannot be judged", "モニター$1件を判定できません")) \
	ROW("too few probes voted to confirm an outage", .ja = "停止の確認に必要な投票がありませんでした") \
	ROW("%s of downtime in the last %s: that is %.1f %% of the error budget of %s, and %d %% is too much in this time; %s", \
		.ja = "直近 @2の停止時間 @1は、@4のエラーバジェットの $3 %、上限 $5 %。@6", \
		SHORT("objective.", "#1 of downtime in the last $2", "直近@2の停止時間は@1")) \
	/* Objectives */ \
	NAMED(BUDGET_BURNS, "%s of downtime in the last %s: that is %.1f %% of the error budget of %s, and the alert threshold is %d %%; %s", \
		.ja = "直近 @2の停止時間 @1は、@4のエラーバジェットの $3 %、アラートのしきい値 $5 %。@6", \
		SHORT("objective.", "#1 of downtime in the last $2", "直近@2の停止時間は@1")) \
	NAMED(BUDGET_SPENT, "%s of downtime in %s; %s", .ja = "@2の停止時間 @1。@3", SHORT("objective.", "#1 of downtime in $2", "@2の停止時間は@1")) \
	/* Short forms that do not depend on the wording */ \
	ROW("%s fails (%s", SHORT("addresses.failing", "$1 fails", "$1で失敗")) \
	ROW("%s", SHORT("program.critical", "$1", "$1")) \
	ROW("%s", SHORT("program.warning", "$1", "$1")) \
	ROW("%s", SHORT("quorum.undetermined", "too few probes vote", "投票するプローブが足りません")) \
	ROW("%s", SHORT("forecast.certificate", "its certificate was not renewed in time", "証明書が予定どおりに更新されていません")) \
	ROW("%s", SHORT("probe.sight", "the state of the monitors is unknown", "モニターの状態は不明です"))

/* Values that @1 can translate, besides durations, dates and the texts of reason.h. */
#define SENTENCE_TERMS(NAMED, ROW) \
	NAMED(THE_ANSWER, "the answer", .ja = "応答") \
	NAMED(THE_RESPONSE, "the response", .ja = "応答") \
	NAMED(THE_DIALOGUE, "the dialogue", .ja = "対話") \
	NAMED(THE_CONNECTION, "the connection", .ja = "接続") \
	NAMED(THE_ROUND_TRIP, "the average round trip", .ja = "平均往復時間") \
	ROW(SAY_AVERAGE, .ja = "@1（@2の平均、チェック $3 回）") \
	NAMED(STEP, "step '%s'", .ja = "ステップ '$1'") \
	NAMED(THE_PAINT, "the largest paint", .ja = "最大コンテンツの描画") \
	NAMED(WAS_EXCLUDED, "it was excluded", .ja = "除外されています") \
	NAMED(WAS_OFFLINE, "the monitoring server was offline", .ja = "監視サーバーがオフラインでした") \
	NAMED(IN_MAINTENANCE, "it was due during maintenance", .ja = "期限はメンテナンス中でした") \
	NAMED(THE_MONTH, "the month", .ja = "今月") \
	NAMED(BUDGET_LEFT, "%s of the budget is left", .ja = "残り @1") \
	NAMED(BUDGET_EXCEEDED, "the budget is used up, and exceeded by %s", .ja = "@1の超過") \
	NAMED(OWN_NETWORK, "most likely the network of the coordinator itself", .ja = "コーディネーター側のネットワークが原因と考えられます") \
	NAMED(PROBES_ENDED, "most of them have closed their connections, so their programs have ended (a new configuration or version?)", \
		.ja = "多くが接続を閉じたため、設定やバージョンの変更などでプロセスが終了したと考えられます") \
	/* Severities and units */ \
	ROW("critical", .ja = "重大") \
	ROW("warning", .ja = "警告") \
	ROW("hour", .ja = "1 時間") \
	ROW("%d day", .ja = "$1 日") \
	ROW("%d days", .ja = "$1 日") \
	ROW("%d hour", .ja = "$1 時間") \
	ROW("%d hours", .ja = "$1 時間") \
	ROW("%d minute", .ja = "$1 分") \
	ROW("%d minutes", .ja = "$1 分") \
	NAMED(BARE_STATUS, "status %d", .ja = "ステータス $1") \
	/* Stored authors of acknowledgements */ \
	ROW("the phone …%s", .ja = "電話 …$1") \
	ROW("%s (link)", .ja = "$1（リンク）") \
	/* Problems of the coordinator */ \
	ROW("state", .ja = "状態") \
	ROW("results", .ja = "結果") \
	ROW("connection", .ja = "接続") \
	ROW("disk", .ja = "ディスク") \
	ROW("speed", .ja = "速度") \
	ROW("backlog", .ja = "書き込み待ち") \
	ROW("files", .ja = "ファイル") \
	ROW("history", .ja = "履歴") \
	ROW(SAY_HTTP_STATUS ": %s", .ja = "HTTPステータス $1：@2") \
	ROW(SAY_HTTP_STATUS ": %s", .ja = "HTTPステータス $1") \
	ROW(SAY_HTTP_STATUS, .ja = "HTTPステータス $1") \
	NAMED(REDIRECT_REFUSED, "redirects are not followed", .ja = "リダイレクトは追跡しません") \
	NAMED(RECEIVER_SLOW, "Timeout was reached: the request was sent, but the receiver did not respond within the channel's 'timeout'", \
		.ja = "タイムアウトしました：リクエストは送信しましたが、チャネルの「timeout」以内に応答がありませんでした") \
	NAMED(MATRIX_FORBIDDEN, "the account has not joined the room, or may not post in it", .ja = "アカウントがルームに参加していないか、投稿する権限がありません") \
	NAMED(NTFY_QUOTA, "the daily message quota of the server is used up", .ja = "サーバーの 1 日の送信上限に達しました") \
	NAMED(PUSHOVER_QUOTA, "the monthly message quota at Pushover is used up", .ja = "Pushoverの月間の送信上限に達しました") \
	NAMED(PUSHOVER_FIELD, "Pushover rejects the value of '%s'", .ja = "Pushoverが「$1」の値を受け付けません") \
	NAMED(PUSHOVER_REQUEST, "Pushover rejects the request; check the URL and 'body'", \
		.ja = "Pushoverがリクエストを受け付けません。URLと「body」を確認してください") \
	NAMED(PUSHOVER_NO_DEVICE, "the Pushover account has no active device", .ja = "Pushoverのアカウントに有効な端末がありません") \
	NAMED(APPRISE_FAILED, "Apprise could not send to at least one of its services, or none has the tag in body", \
		.ja = "Appriseが 1 つ以上のサービスに送信できなかったか、body の tag に一致するサービスがありません") \
	NAMED(NO_CALLBACK, "no request from Twilio reached callback_url, so calls have no message; check the door's certificate and the firewall", \
		.ja = "Twilioからcallback_urlに接続がなく、電話で内容を読み上げられません。証明書とファイアウォールを確認してください") \
	NAMED(DAILY_LIMIT, "the limit of %lld messages in 24 hours is reached (most_a_day)", .ja = "24 時間の上限 $1 件（most_a_day）に達しました") \
	NAMED(OVERDUE, "the notification of %s about the alert %s is overdue, and no delivery was attempted", \
		.ja = "アラート$2の$1への通知が遅れており、送信は試みられていません") \
	NAMED(IT_FAILED, "it failed", .ja = "送信に失敗しました") \
	/* Errors of libcurl, whose versions differ */ \
	ROW("Could%sconnect to server", .ja = "サーバーに接続できません") \
	ROW("Could%sresolve host%s", .ja = "ホスト名を解決できません") \
	ROW("Timeout was reached", .ja = "タイムアウトしました")

/* Compilers check the arguments against a constant array as they do against a literal. */
#define SENTENCE_FORMAT(name, format, ...) static const char SAY_##name[] UNUSED = format;
#define SENTENCE_SKIP(...)
SENTENCES(SENTENCE_FORMAT, SENTENCE_SKIP)
SENTENCE_TERMS(SENTENCE_FORMAT, SENTENCE_SKIP)
// clang-format on

#endif
