// SPDX-License-Identifier: MIT
#include "proto/alert_former.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>

/* The name of a step, which may have these words too, precedes the finding. */
static int64_t status_in(const char *text)
{
	int64_t status = 0;

	while ((text = strstr(text, "status "))) {
		text += strlen("status ");
		if (strspn(text, "0123456789") != 3)
			continue;
		status = strtol(text, nullptr, 10);
		if (strncmp(text + 3, " from ", strlen(" from ")) == 0)
			break;
	}
	return status;
}

static void complete_reason(struct alert_reason *r, enum alert_kind kind)
{
	if (r->text && r->status == 0 && text_same(r->code, "http.status"))
		r->status = status_in(r->text);
	if (r->text && kind == ALERT_FAILURES && !r->packet_loss)
		r->packet_loss = strstr(r->text, SAY_PACKETS);
}

void alert_former_complete(struct alert *a)
{
	char *rest;

	complete_reason(&a->reason, a->kind);
	if (a->reason.status == 0 && text_same(a->reason.code, "http.status")) {
		/* The sentence of a regional alert only names its regions. */
		json_t *observed = json_block_load(&a->observed);

		a->reason.status = value_int(observed, "status", 0);
		json_decref(observed);
	}
	complete_reason(&a->opening.reason, a->opening.kind);
	if (!a->reason.text || a->probe.total != 0 || !text_same(a->reason.code, "probe.sight"))
		return;
	a->probe.silent = strtol(a->reason.text, &rest, 10);
	a->probe.total = strncmp(rest, " of ", 4) == 0 ? strtol(rest + 4, nullptr, 10) : 0;
}

char *alert_former_router(const char *detail)
{
	static const char marker[] = ", reported by ";
	const char *at = detail ? strstr(detail, marker) : nullptr;

	if (!at)
		return nullptr;
	at += strlen(marker);
	return mem_strndup(at, strspn(at, "0123456789abcdef.:"));
}
