// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/shared_certificates.h"

#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static int by_identity(const struct digest_facts *a, const struct digest_facts *b)
{
	if (a->expires_wall_ms != b->expires_wall_ms)
		return a->expires_wall_ms < b->expires_wall_ms ? -1 : 1;
	return strcmp(a->fingerprint, b->fingerprint);
}

static int by_identity_confirmed_first(const void *a, const void *b)
{
	const struct digest_facts *x = ((const struct digest_item *)a)->last,
				  *y = ((const struct digest_item *)b)->last;
	int order = by_identity(x, y);

	return order != 0 ? order : x->unconfirmed - y->unconfirmed;
}

static json_t *describe(const struct digest_item *item, size_t alerts)
{
	json_t *body = json_loads(item->body, 0, NULL);
	json_t *out = json_pack("{s:o, s:I}", "certificate",
		shared_certificates_pick(json_object_get(body, "data")), "alerts",
		(json_int_t)alerts);

	json_decref(body);
	return out;
}

json_t *shared_certificates_pick(const json_t *alert)
{
	static const char *const members[] = {"fingerprint", "name", "expires_at", "region", NULL};
	json_t *certificate = json_object_get(alert, "certificate");

	return certificate ? json_pick(certificate, members) : NULL;
}

/* Appends the certificates of the N SORTED items that are UNCONFIRMED, or are not. Returns the
 * number without room. */
static size_t append(json_t *list, const struct digest_item *sorted, size_t n, bool unconfirmed)
{
	size_t more = 0;

	for (size_t first = 0, end = 0; first < n; first = end) {
		while (end < n && by_identity(sorted[first].last, sorted[end].last) == 0)
			end++;
		if (sorted[first].last->unconfirmed != unconfirmed)
			continue;
		if (json_array_size(list) < SHARED_CERTIFICATES_MAX)
			json_array_append_new(list, describe(&sorted[first], end - first));
		else
			more++;
	}
	return more;
}

void shared_certificates_add(json_t *data, const struct digest_item *items, size_t n)
{
	struct digest_item *sorted = mem_array(n + 1, sizeof(*sorted));
	size_t count = 0;

	for (size_t i = 0; i < n; i++)
		if (items[i].last->fingerprint[0])
			sorted[count++] = items[i];
	if (count > 0) {
		json_t *list = json_array();
		qsort(sorted, count, sizeof(*sorted), by_identity_confirmed_first);
		size_t more = append(list, sorted, count, false);
		more += append(list, sorted, count, true);
		json_object_set_new(data, "certificates", list);
		json_object_set_new(data, "more_certificates", json_integer((json_int_t)more));
	}
	free(sorted);
}
