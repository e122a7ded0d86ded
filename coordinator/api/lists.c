// SPDX-License-Identifier: MIT
/* Converts a spreadsheet's rows to monitors, so that a list means the same in all clients. Nothing
 * is stored or looked up. */
#include "coordinator/api/handlers.h"

#include "coordinator/lists/list.h"
#include "proto/base/task.h"
#include "proto/base/encoding.h"
#include "proto/base/i18n.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "quorate/limits.h"

#include <stdlib.h>

struct parsing {
	struct api_request *request;
	struct list_reader *reader;
	struct task task;
};

static void parsing_free(void *arg)
{
	struct parsing *p = arg;

	task_stop(&p->task);
	list_reader_free(p->reader);
	free(p);
}

static bool parsing_step(void *arg)
{
	struct parsing *p = arg;

	if (list_reader_step(p->reader))
		return true;
	api_reply_json(p->request, 200, json_incref(list_reader_result(p->reader)));
	return false;
}

/* Returns NULL and a static sentence in *WHY if BODY has no list. */
static struct list_reader *reader_of(const json_t *body, const char **why)
{
	static const struct list_name_rules rules = {name_form, name_has_invisible};
	const char *text = member_text(body, "text"), *encoded = member_text(body, "base64url");
	struct list_reader *reader = NULL;

	*why = tr("accepted: either {\"text\": a string} or {\"base64url\": the bytes of a file, "
		  "without padding}");
	if (json_object_size(body) != 1 || (!text && !encoded))
		return NULL;
	if (text)
		return list_reader_new(text, strlen(text), &rules, why);
	char *bytes = mem_alloc(strlen(encoded) + 1);
	ssize_t n = base64url_decode(bytes, encoded, strlen(encoded));

	if (n != -1)
		reader = list_reader_new(bytes, (size_t)n, &rules, why);
	free(bytes);
	return reader;
}

static void handle_parse(struct api_request *r)
{
	struct problems problems = {0};
	const char *why;
	struct list_reader *reader = reader_of(r->body, &why);

	if (!reader) {
		problems_add(&problems, "", "%s", why);
		reply_invalid(r, &problems);
		return;
	}
	struct parsing *p = api_keep(r, mem_alloc(sizeof(*p)), parsing_free);

	p->request = r;
	p->reader = reader;
	api_start_task(r, &p->task, parsing_step, p);
}

static const struct route routes[] = {
	{"POST", API_V1 "/lists/parse", "parseList", ROLE_EDITOR, handle_parse,
		.by_organization = true, .takes = "list_input",
		.body_max_bytes = API_BODY_MAX_BYTES, .gives = "parsed_list", .statuses = "422",
		.summary = "Converts the rows of a spreadsheet to monitors. Nothing is stored."},
	{0},
};
const struct api_resource lists_resource = {"monitors", routes};
