// SPDX-License-Identifier: MIT
/* The functions for the table of reasons in quorate/reason.h. */
#include "quorate/reason.h"
#include "proto/base/mem.h"

#include <string.h>

static const struct {
	const char *code;
	enum reason_class class;
	const char *en, *ja;
} table[] = {
#define REASON_ROW(e, code, class, en, ja) {code, REASON_CLASS_##class, en, ja},
	REASON_TABLE(REASON_ROW)
#undef REASON_ROW
};

const char *const reason_class_names[] = {"ok", "down", "warning", "internal", NULL};

static void check_range(enum reason reason)
{
	ensure((unsigned)reason < REASON_COUNT);
}

const char *reason_code(enum reason reason)
{
	check_range(reason);
	return table[reason].code;
}

enum reason_class reason_class(enum reason reason)
{
	check_range(reason);
	return table[reason].class;
}

bool reason_lacks_response(enum reason reason)
{
	switch (reason) {
	/* Connections */
	case REASON_DNS_UNREACHABLE:
	case REASON_L3_NO_ROUTE:
	case REASON_L3_HOST_UNREACHABLE:
	case REASON_L3_PROHIBITED:
	case REASON_L3_TTL_EXCEEDED:
	case REASON_L3_FRAGMENTATION_NEEDED:
	case REASON_L3_NO_REPLY:
	case REASON_TCP_REFUSED:
	case REASON_TCP_RESET:
	case REASON_TCP_CLOSED_EARLY:
	case REASON_TCP_FAILED:
	case REASON_UDP_REFUSED:
	case REASON_TLS_CLOSED_EARLY:
	case REASON_HTTP_NO_RESPONSE:
	/* Timeouts */
	case REASON_DNS_TIMEOUT:
	case REASON_TCP_TIMEOUT:
	case REASON_UDP_NO_ANSWER:
	case REASON_TLS_TIMEOUT:
	case REASON_HTTP_TIMEOUT:
	case REASON_BROWSER_TIMEOUT:
	case REASON_CONTENT_TIMEOUT:
	case REASON_PROGRAM_TIMEOUT:
		return true;
	default:
		return false;
	}
}

const char *reason_text_en(enum reason reason)
{
	check_range(reason);
	return table[reason].en;
}

const char *reason_text_ja(enum reason reason)
{
	check_range(reason);
	return table[reason].ja;
}

enum reason reason_find(const char *code)
{
	int i = 0;

	while (i < REASON_COUNT && strcmp(table[i].code, code) != 0)
		i++;
	return (enum reason)i;
}
