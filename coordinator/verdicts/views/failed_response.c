// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/views/failed_response.h"

#include "coordinator/explain/page_title.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

void failed_response_keep(
	struct watched_monitor *wd, struct evidence *newest, const struct result *r)
{
	bool has_ended = newest->has_failed && r->verdict != VERDICT_DOWN;

	newest->has_failed = r->verdict == VERDICT_DOWN;
	if (!has_ended)
		return;
	free(wd->last_failure);
	wd->last_failure = newest->compact;
	newest->compact = NULL;
}

/* The number of addresses of the name that has led to ENDPOINT; 0: RESULT does not list them. */
static size_t count_addresses(const json_t *result, const char *endpoint)
{
	char used[URL_HOST_SIZE], one[URL_HOST_SIZE];
	const json_t *name, *address;
	size_t i, k;

	url_host(endpoint, used);
	json_array_foreach (json_object_get(result, "resolved"), i, name)
		json_array_foreach (json_object_get(name, "addresses"), k, address) {
			url_host(json_is_string(address) ? json_string_value(address) : "", one);
			if (strcmp(one, used) == 0)
				return json_array_size(json_object_get(name, "addresses"));
		}
	return 0;
}

static void add_title(const json_t *result, json_t *observed)
{
	const char *excerpt = member_text(result, "body_excerpt");
	int64_t status = value_int(result, "status", UNSET);
	char *title = excerpt && status != UNSET ? page_title_find(excerpt, status) : NULL;

	if (title)
		json_object_set_new(observed, "title", json_string(title));
	free(title);
}

void failed_response_describe(
	const struct watched_monitor *wd, const json_t *result, json_t *observed)
{
	const struct monitor *m = &wd->entry->m;
	const char *address = member_text(result, "address");

	/* An earlier revision may have sent credentials, or used a proxy. */
	if (value_int(result, "monitor_revision", UNSET) != m->revision)
		return;
	bool is_public = member_text(result, "body_excerpt") && !monitor_may_send_credentials(m);

	/* The mark is on the public ones, so that an excerpt of unknown origin stays private. */
	if (is_public)
		json_object_set_new(observed, "excerpt_public", json_true());
	if (!text_same(member_text(result, "verdict"), verdict_names[VERDICT_DOWN]))
		return;
	if (is_public)
		add_title(result, observed);
	if (m->request->proxy || !address || !text_same(address, member_text(observed, "address")))
		return;
	size_t n = count_addresses(result, address);

	if (n > 1)
		json_object_set_new(observed, "address_count", json_integer((json_int_t)n));
}
