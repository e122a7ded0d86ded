// SPDX-License-Identifier: MIT
#include "coordinator/messages/notification_hosts.h"

#include "coordinator/explain/host_findings.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/limits.h"
#include "quorate/reason.h"

#include <stdlib.h>

#define NAMED_MAX 3 /* failed hosts in a short message */

char *notification_hosts_target(const struct alert *alert, enum notification_language language)
{
	size_t n = alert->monitor.other_hosts.n;

	if (n == 0 || !alert->monitor.target)
		return NULL;
	if (language == NOTIFICATION_JAPANESE)
		return mem_printf("%s（ほか%zuホスト）", alert->monitor.target, n);
	return mem_printf("%s and %zu more host%s", alert->monitor.target, n, n > 1 ? "s" : "");
}

/* The details of a finding may name machines of the operator, so this uses only its reason. */
static void append_reason(char **text, const json_t *finding, bool ja)
{
	enum reason reason = reason_find(member_text_or_empty(finding, "reason"));
	long long status = value_int(finding, "status", 0);

	if (reason == REASON_HTTP_STATUS && status > 0)
		mem_append(text, ja ? "（ステータス%lld）" : " (status %lld)", status);
	else if (reason != REASON_COUNT && reason != REASON_OK)
		mem_append(text, ja ? "（%s）" : " (%s)",
			ja ? reason_text_ja(reason) : reason_text_en(reason));
}

char *notification_hosts_list(const struct alert *alert, enum notification_language language)
{
	static const char *const verdicts[][NOTIFICATION_LANGUAGES] = {
		[VERDICT_UP] = {"up", "正常"},
		[VERDICT_WARNING] = {"warning", "警告"},
		[VERDICT_DOWN] = {"down", "停止"},
		[VERDICT_NONE] = {"not checked", "未チェック"}};
	bool ja = language == NOTIFICATION_JAPANESE;
	json_t *observed = json_block_load(&alert->observed), *one;
	char *text = NULL;
	size_t i;

	json_array_foreach (host_findings(observed), i, one) {
		text = text ? text : mem_strdup("");
		mem_append(&text, "%s%s: %s",
			i == 0 ? ""
			: ja   ? "、"
			       : "; ",
			member_text_or_empty(one, "host"), verdicts[host_verdict(one)][language]);
		append_reason(&text, one, ja);
	}
	json_decref(observed);
	return text;
}

/* Names those of FINDINGS that are down; NULL: none is. */
static char *join_failing(const json_t *findings, bool still, bool ja)
{
	const char *host[ADDRESSES_MAX];
	const json_t *one;
	int n = 0;
	size_t i;

	json_array_foreach (findings, i, one)
		if (host_verdict(one) == VERDICT_DOWN && n < ADDRESSES_MAX)
			host[n++] = host_name_of(one);
	if (n == 0)
		return nullptr;
	int named = n > NAMED_MAX ? NAMED_MAX : n;
	char *text = mem_strdup(host[0]);

	for (int k = 1; k < named; k++)
		mem_append(&text, "%s%s", ja ? "、" : k + 1 == n ? " and " : ", ", host[k]);
	if (n > named)
		mem_append(&text, ja ? "ほか%dホスト" : " and %d more", n - named);
	if (ja)
		mem_append(&text, "%s", still ? "では引き続き失敗" : "で失敗");
	else
		mem_append(&text, "%s fail%s", still ? " still" : "", n > 1 ? "" : "s");
	return text;
}

char *notification_hosts_failing(const struct alert *alert, enum notification_language language)
{
	if (alert->kind != ALERT_DOWN && alert->kind != ALERT_ADDRESSES)
		return NULL;
	json_t *observed = json_block_load(&alert->observed);
	char *text =
		join_failing(host_findings(observed), false, language == NOTIFICATION_JAPANESE);

	json_decref(observed);
	return text;
}

char *notification_hosts_still_failing(
	const struct alert *alert, enum notification_language language)
{
	json_t *recovery = json_block_load(&alert->recovery);
	char *text = join_failing(
		json_object_get(recovery, "addresses"), true, language == NOTIFICATION_JAPANESE);

	json_decref(recovery);
	return text;
}

void notification_hosts_copy(json_t *entry, const json_t *document)
{
	static const char *const members[] = {"host", "family", "verdict", NULL};
	json_t *all = json_array(), *one;
	size_t i;

	json_array_foreach (host_findings(json_object_get(document, "observed")), i, one)
		json_array_append_new(all, json_pick(one, members));
	if (json_array_size(all) > 0)
		json_object_set_new(entry, "observed", json_pack("{s:O}", "addresses", all));
	json_decref(all);
	if ((all = json_object_get(json_object_get(document, "recovery"), "addresses")))
		json_object_set_new(entry, "recovery", json_pack("{s:O}", "addresses", all));
}
