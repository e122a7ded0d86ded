// SPDX-License-Identifier: MIT
/* The texts that the reader of lists recognizes in cells and headings. */
#include "coordinator/lists/list_internal.h"

#include "proto/base/mem.h"
#include "proto/base/pattern.h"

#include <stdlib.h>
#include <string.h>

#define OF_HOST "[^/\\s\u00a0\u3000]"
#define LABELS  "([\\p{L}\\p{M}\\p{N}_-]+\\.)+"

/* clang-format off */
static const char *const expressions[FORM_COUNT] = {
	[FORM_HTTP] = "(?i)^https?://" OF_HOST,
	[FORM_WEBSOCKET] = "(?i)^wss?://" OF_HOST,
	[FORM_TYPED] = "(?i)^(tcp|tls|udp|grpcs?|ntp|dns|ping)://" OF_HOST "+/?$",
	[FORM_HOST_PORT] = "(?i)^(\\[[0-9a-f:]+\\]|[a-z0-9_.-]+):\\d{1,5}$",
	[FORM_IP] = "(?i)^(\\d{1,3}\\.){3}\\d{1,3}$|^[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*$",
	[FORM_HOST] = "(?i)^(?=[^/]*[a-z])([a-z0-9_-]+\\.)+[a-z0-9-]{2,}(/|$)",
	/* Before a final dot, capitals indicate an abbreviation such as "Tel.No."; HOST:22/tcp has
	 * no path. */
	[FORM_RARE_HOST] = "^(?!.*:\\d+/(?i:tcp|udp)$)(" LABELS "(\\p{L}[\\p{L}\\p{M}\\p{N}-]+|[\\p{Ll}\\p{Lo}][\\p{L}\\p{M}\\p{N}-]+\\.)(:\\d{1,5})?(/|$)|"
		"(\\[[0-9a-fA-F:]+\\]|(\\d{1,3}\\.){3}\\d{1,3}):\\d{1,5}/)",
	[FORM_NUMBER] = "^[\\d０-９][\\d０-９,]*([.．][\\d０-９]+)?$",
	[FORM_TOTAL] = "(?i)^((grand |sub-?)?totals?|sum|count|summe|gesamt|合計|小計|総計|計|件数)"
		"( (sites|rows|monitors|urls|hosts))?[ :：]*(\\d.*)?$",
	[FORM_TRUE] = "(?i)^(true|yes|on|はい|有効|○)$",
	[FORM_FALSE] = "(?i)^(false|no|off|いいえ|無効|×)$",
	[FORM_NOTHING] = "(?i)^(-|–|—|n/a|なし)$",
	[HEADING_URL] = "(?i)^(urls?|url ?(/|or) ?(ip|host)( ?(address|name))?|(ip|host) ?(/|or) ?url)$",
	[HEADING_CHECKED_URL] = "(?i)^((web ?)?site|web|page|monitor(ing|ed)?|(health[ _-]?)?check|health|target|endpoint|"
		"監視(対象)?|対象|サイト)[ _-]?urls?$",
	[HEADING_OTHER_URL] = "(?i)[^a-z]urls?$",
	[HEADING_TARGET] = "(?i)^(uri|target|endpoint|link|web ?site|監視対象|対象)$",
	[HEADING_HOST] = "(?i)^(host ?(name)?|domain|(host(name)? ?/ ?ip|ip ?/ ?host(name)?)|ホスト名?|ドメイン名?)$",
	[HEADING_ADDRESS] = "(?i)^(ip|(ip ?)?(address|アドレス))$",
	[HEADING_SITE] = "(?i)^(site|サイト)$",
	[HEADING_WEB] = "(?i)^(domains|domain[ _-]?names?|fqdn|(web|(web ?)?site|internet)[ _-]?address|(home|web) ?page|ホームページ)$",
	[HEADING_REFERENCE] = "(?i)runbook|wiki|\\bdoc(s|ument)|manual|ticket|admin|console|\\b(ilo|idrac|ipmi|bmc)\\b|"
		"dashboard|vendor|note|comment|description|備考|手順|管理",
	[HEADING_NAME] = "(?i)^((monitor|site|display|friendly) )?name$|^(monitor|title|名前|名称|モニター名|サイト名)$",
	[HEADING_CUSTOMER] = "(?i)^(customer|client|company|site|顧客名?|会社名?|サイト)$",
	[HEADING_OF_NAMES] = "(?i)^(customer|client|company|site|service|server|label|description|(.*[ _-])?name|顧客|会社|サイト|サービス|.*名)$",
	[HEADING_COUNTER] = "(?i)^(#|№|(.* )?id|n[or]\\.?|number|row|index|番号|項番)$",
};
/* clang-format on */

struct forms {
	struct pattern *pattern[FORM_COUNT];
};

struct forms *forms_new(void)
{
	struct forms *f = mem_alloc(sizeof(*f));
	char why[PATTERN_WHY_SIZE];

	for (int i = 0; i < FORM_COUNT; i++) {
		f->pattern[i] = pattern_new(expressions[i], why);
		ensure(f->pattern[i] != NULL);
	}
	return f;
}

void forms_free(struct forms *f)
{
	for (int i = 0; i < FORM_COUNT; i++)
		pattern_free(f->pattern[i]);
	free(f);
}

/* A longer cell is no target and no heading, and its beginning is enough to bound the time of a
 * search. */
#define SEARCHED_MAX_BYTES 4096

bool forms_match(const struct forms *f, enum form form, const char *text)
{
	int64_t left_us = PATTERN_BUDGET_US;

	return *text && pattern_find(f->pattern[form], text, strnlen(text, SEARCHED_MAX_BYTES),
				&left_us, NULL, 0) == PATTERN_FOUND;
}
