// SPDX-License-Identifier: MIT
#include "coordinator/explain/short_reason.h"

#include "coordinator/explain/audience.h"
#include "coordinator/explain/notification_words.h"
#include "coordinator/explain/facts_ja.h"
#include "coordinator/explain/outage_facts.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

#include <stdlib.h>
#include <string.h>

#define REASON_MAX_BYTES 120

/* The first row applies whose code begins that of the reason, and whose pattern matches its text. facts_ja.h has the syntax. */
// clang-format off
static const struct {
	const char *code, *pattern, *words[NOTIFICATION_LANGUAGES];
} forms[] = {
	{"", "down only as seen from *; their probes share the provider *", {"only probes at the provider $2 fail", "失敗はプロバイダー$2のプローブのみ"}},
	{"", "down only as seen from *; their probes share one host", {"only probes on one host fail", "失敗は同じホストのプローブのみ"}},
	{"slow.unusual", "* ms*usually below * ms*", {"$1 ms, usually below $3 ms", "$1ミリ秒、通常は$3ミリ秒未満"}},
	{"slow.jitter", "*differ by * ms*", {"$2 ms on average", "平均$2ミリ秒"}},
	{"slow.", "*, on average over *took * ms*", {"$1 took $3 ms on average", "@1に平均$3ミリ秒"}},
	{"slow.", "* took * ms*", {"$1 took $2 ms", "@1に$2ミリ秒"}},
	{"l3.loss", "* of * pings to *", {"$1 of $2 pings were lost", "ping $2回中$1回が損失"}},
	{"content.value", "the number in the body is *, * from *", {"it is $1", "値は$1"}},
	{"content.value", "* is *, * from *", {"$1 is $2", "$1は$2"}},
	{"addresses.failing", "*: *", {"$1 fails", "$1で失敗"}},
	{"domain.expires", "* expires on *, in *", {"the last day is #2", "期限は@2"}},
	{"domain.expires", "* expired on *, * ago", {"the last day was #2", "期限は@2でした"}},
	{"program.critical", "*", {"$1", "$1"}},
	{"program.warning", "*", {"$1", "$1"}},
	{"heartbeat.failed", "exit status * after *", {"exit status $1", "終了コード$1"}},
	{"heartbeat.failed", "exit status *", {"exit status $1", "終了コード$1"}},
	{"heartbeat.missing", "*none has ever arrived", {"no report has ever arrived", "報告は一度も届いていません"}},
	{"heartbeat.too_long", "* within *", {"not finished within #2", "上限は@2"}},
	{"quorum.undetermined", "*(no probe votes); * monitors cannot*", {"no probe votes; $2 monitors cannot be judged", "投票するプローブがなく、モニター$2件を判定できません"}},
	{"quorum.undetermined", "*(no probe votes)", {"no probe votes", "投票するプローブがありません"}},
	{"quorum.undetermined", "*reach the target); * monitors cannot*", {"reachable, but too few probes vote on $2 monitors", "到達できますが、モニター$2件で投票するプローブが足りません"}},
	{"quorum.undetermined", "*reach the target)", {"reachable, but too few probes vote", "到達できますが、投票するプローブが足りません"}},
	{"quorum.undetermined", "*; * monitors cannot*", {"too few probes vote on $2 monitors", "モニター$2件で投票するプローブが足りません"}},
	{"quorum.undetermined", "*", {"too few probes vote", "投票するプローブが足りません"}},
	{"quorum.failures", "* of * checks failed in the last *: *; seen from *", {"$1 of $2 in the last #3, $4", "直近@3に$2回中$1回、@4"}},
	{"quorum.failures", "* of * checks failed in the last *", {"$1 of $2 in the last #3", "直近@3に$2回中$1回"}},
	{"quorum.flapping", "changed * times * in the last *", {"$1 changes in the last #3", "直近@3に$1回"}},
	{"same.differs", "* of * seats see *; others: *", {"$1 of $2 regions see $3", "$2リージョン中$1は$3"}},
	{"same.differs", "no single value*", {"no value has a majority", "過半数を占める値がありません"}},
	{"same.changed", "* seats see * in place of *", {"$2 in place of $3", "$3から$2に変更"}},
	{"same.changed", "responses alternate between * and the accepted value *", {"$1 alternates with $2", "$1と$2が交互に返ります"}},
	{"forecast.certificate", "*", {"its certificate was not renewed in time", "証明書が予定どおりに更新されていません"}},
	{"forecast.response", "* will reach * ms on *", {"a response time of $2 ms on #3", "@3に応答時間が$2ミリ秒に達する見込み"}},
	{"forecast.value", "* will reach * on *", {"a value of $2 on #3", "@3に値が$2に達する見込み"}},
	{"objective.", "* of downtime in the last *: *", {"#1 of downtime in the last $2", "直近@2の停止時間は@1"}},
	{"objective.", "* of downtime in *; *", {"#1 of downtime in $2", "@2の停止時間は@1"}},
	{"probe.lost", "*but never joined", {"it has never joined", "一度も接続していません"}},
	{"probe.", "* on * of its * monitors*", {"it disagrees on $2 of its $3 monitors", "モニター$3件中$2件で矛盾"}},
	{"probe.excluded", "* are not votes: *; run *", {"$2", "@2"}},
	{"probe.unproven", "1 monitor is* (*); set *", {"$2 has fewer seats", "$2の投票数が減っています"}},
	{"probe.unproven", "* monitors are* (*); set *", {"$1 monitors have fewer seats ($3)", "モニター$1件（$3）の投票数が減っています"}},
	{"probe.sight", "*", {"the state of the monitors is unknown", "モニターの状態は不明です"}},
	{"probe.quorum", "1 monitor cannot*", {"1 monitor cannot be judged", "モニター1件を判定できません"}},
	{"probe.quorum", "* monitors cannot*", {"$1 monitors cannot be judged", "モニター$1件を判定できません"}},
};
// clang-format on

/* Takes TEXT, which may quote a target at any length. */
static char *shorten(char *text)
{
	if (strlen(text) <= REASON_MAX_BYTES)
		return text;
	char *out = mem_printf("%.*s...", (int)utf8_whole(text, REASON_MAX_BYTES), text);
	free(text);
	return out;
}

static char *say_figures(const struct alert_reason *reason, enum notification_language language)
{
	for (size_t i = 0; audience_has_details(reason) && i < ARRAY_LEN(forms); i++) {
		if (strncmp(reason->code, forms[i].code, strlen(forms[i].code)) != 0)
			continue;
		char *text =
			facts_rewrite(reason->text, forms[i].pattern, forms[i].words[language]);
		bool quoted = strcmp(forms[i].words[language], "$1") == 0;
		if (text)
			return shorten(language == NOTIFICATION_JAPANESE && !quoted
					       ? facts_tidy(text)
					       : text);
	}
	return NULL;
}

/* The status code that TEXT names; 0: none. */
static int status_in(const char *text)
{
	while (text && (text = strstr(text, "status "))) {
		text += strlen("status ");
		if (strspn(text, "0123456789") == 3)
			return (int)strtol(text, NULL, 10);
	}
	return 0;
}

/* The sentence of a check's reason, or the HTTP STATUS (0: unknown) if that is the reason. */
static char *say_check(const struct alert *alert, const struct alert_reason *of, int status,
	enum notification_language language)
{
	enum reason reason = of->code ? reason_find(of->code) : REASON_COUNT;
	bool ja = language == NOTIFICATION_JAPANESE;

	if (reason == REASON_HTTP_STATUS && status != 0)
		return mem_printf(ja ? "ステータス%d" : "status %d", status);
	/* The sentence for a crossed threshold only repeats the kind. */
	if (reason == REASON_COUNT || reason_class(reason) != REASON_CLASS_DOWN ||
		notification_has_own_words(alert->kind, of->code))
		return NULL;
	return mem_strdup(ja ? reason_text_ja(reason) : reason_text_en(reason));
}

/* The reason of a flapping alert only counts the changes, so that of its present outage comes from a vote. NULL: there is none. */
static char *say_outage(const struct alert *alert, enum notification_language language)
{
	if (!outage_facts_is_down_again(alert))
		return NULL;
	json_t *votes = json_block_load(&alert->votes);
	const json_t *vote = outage_facts_vote(votes);
	char *code = mem_strdup(value_text(vote, "reason", NULL));
	char *words = say_check(alert, &(struct alert_reason){.code = code},
		(int)value_int(vote, "status", 0), language);

	free(code);
	json_decref(votes);
	return words;
}

char *short_reason_shared(const struct alert *alert, enum notification_language language)
{
	char *outage = say_outage(alert, language);

	return outage ? outage
		      : say_check(alert, &alert->reason, status_in(alert->reason.text), language);
}

char *short_reason(const struct alert *alert, enum notification_language language)
{
	char *outage = say_outage(alert, language);
	if (outage)
		return outage;
	char *figures = say_figures(&alert->reason, language);
	int status = status_in(alert->reason.text);

	if (figures)
		return figures;
	if (status == 0) { /* the text of a regional alert only names its regions */
		json_t *observed = json_block_load(&alert->observed);
		status = (int)value_int(observed, "status", 0);
		json_decref(observed);
	}
	return say_check(alert, &alert->reason, status, language);
}

char *short_reason_constant(const struct alert *alert, enum notification_language language)
{
	/* These alerts are now about another failure, so their first reason would mislead. */
	if (outage_facts_is_down_again(alert) || outage_facts_follows_ban(alert) ||
		(alert->kind == ALERT_UNDETERMINED && alert->opening.wall_ms != UNSET))
		return short_reason(alert, language);
	const struct alert_reason *first =
		alert->opening.wall_ms != UNSET && alert->opening.kind == alert->kind
			? &alert->opening.reason
			: &alert->reason;
	/* The texts about probes and objectives change without a record of the first one. */
	char *figures = alert_traits(alert->kind)->subject == SUBJECT_MONITOR
				? say_figures(first, language)
				: NULL;

	return figures ? figures : say_check(alert, first, status_in(first->text), language);
}
