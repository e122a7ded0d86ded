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

/* The list in BODY, which the caller frees; or NULL and WHY. */
static char *text_of(const json_t *body, char why[MESSAGE_SIZE])
{
	const char *text = member_text(body, "text"), *encoded = member_text(body, "base64url"),
		   *charset = encoded ? member_text(body, "charset") : NULL;

	tr_format(why, MESSAGE_SIZE,
		"accepted: either {\"text\": a string} or {\"base64url\": the bytes of a file, "
		"without padding, \"charset\": optionally the name of their character set}");
	if (json_object_size(body) != (charset ? 2 : 1) || (!text && !encoded))
		return NULL;
	if (text)
		return list_decode(text, strlen(text), NULL, why);
	char *bytes = mem_alloc(strlen(encoded) + 1);
	ssize_t n = base64url_decode(bytes, encoded, strlen(encoded));
	char *decoded = n != -1 ? list_decode(bytes, (size_t)n, charset, why) : NULL;

	free(bytes);
	return decoded;
}

static void handle_parse(struct api_request *r)
{
	static const struct list_name_rules rules = {name_form, name_has_invisible};
	struct problems problems = {0};
	char why[MESSAGE_SIZE], *text = text_of(r->body, why);

	if (!text) {
		problems_add(&problems, "", "%s", why);
		reply_invalid(r, &problems);
		return;
	}
	struct parsing *p = api_keep(r, mem_alloc(sizeof(*p)), parsing_free);

	p->request = r;
	p->reader = list_reader_new(text, &rules);
	free(text);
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
