// SPDX-License-Identifier: MIT
/*
 * A monitor's credentials: which fields they are, which secrets they name, and which ones should
 * name one.
 */
#include "proto/base/date_text.h"
#include "proto/base/mem.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/journey.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/monitor/monitor_keys.h"
#include "proto/monitor/url_secrets.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

void monitor_each_credential(const struct monitor *m, const char *path, credential_fn fn, void *arg)
{
	schema_each_credential(&monitor_schema, (void *)(uintptr_t)m, path, fn, arg);
}

struct search {
	const char *name;
	bool found;
};

static void match_secret_name(void *arg, const struct credential_place *at)
{
	struct search *search = arg;

	search->found |= at->secret != NULL && strcmp(secret_name_short(at->secret),
						       secret_name_short(search->name)) == 0;
}

bool monitor_uses_secret(const struct monitor *m, const char *name)
{
	struct search search = {.name = name};

	monitor_each_credential(m, "", match_secret_name, &search);
	return search.found;
}

/* Any other header, and any body, can be an API key or a password. */
static void note_credential(void *found, const struct credential_place *at)
{
	static const char *const public_headers[] = {"Accept", "Accept-Language", "Accept-Encoding",
		"User-Agent", "Cache-Control", "Pragma", "Content-Type", "Referer", "Origin",
		"Host"};
	bool is_public = false;

	for (size_t i = 0; at->member && !at->secret && i < ARRAY_LEN(public_headers); i++)
		is_public |= strcasecmp(at->member, public_headers[i]) == 0;
	*(bool *)found |= !is_public;
}

static bool query_may_have_credentials(const char *url)
{
	static const char *const words[] = {"key", "token", "secret", "pass", "auth", "sig"};
	const char *query = url ? strchr(url, '?') : NULL;

	for (size_t i = 0; query && i < ARRAY_LEN(words); i++)
		if (strcasestr(query, words[i]))
			return true;
	return false;
}

bool monitor_may_send_credentials(const struct monitor *m)
{
	const struct journey_step *steps = m->steps.item;
	bool found = m->request->auth.user || monitor_has_url_keys(m) ||
		     query_may_have_credentials(m->target);

	for (size_t i = 0; i < m->steps.n; i++)
		found |= steps[i].json || query_may_have_credentials(steps[i].url);
	monitor_each_credential(m, "", note_credential, &found);
	return found;
}

static void warn(void *arg, const struct credential_place *at)
{
	const char *const *name = at->field->sensitive;

	bool whole = (at->field->flags & FIELD_SECRET) != 0;

	if (at->secret != NULL || (at->member == NULL && !whole))
		return;
	while (!whole && name != NULL && *name != NULL && strcasecmp(*name, at->member) != 0)
		name++;
	if (whole || (name != NULL && *name != NULL))
		problems_add(arg, at->path,
			"this credential is in plain text; store it with 'quorate secret set "
			"NAME', and write {secret: NAME} here");
}

static void warn_of_url_key(
	const char *url, const char *path, const char *member, struct problems *warnings)
{
	if (url_keys_has_named(url))
		problems_add_at(warnings, path, member,
			"this URL has a credential in plain text; store it with 'quorate secret set NAME', and write {{secret:NAME}} in its place");
}

void monitor_warn(const struct monitor *m, const char *path, struct problems *warnings)
{
	bool is_url = m->target && check_traits(m->type)->target == TARGET_URL;
	char *url = is_url ? url_secrets_fill(m, m->target, mem_strdup) : NULL;
	const char *problem = url ? date_text_problem(url) : NULL;

	monitor_each_credential(m, path, warn, warnings);
	journey_warn_of_slots(m, path, warnings);
	if (problem)
		problems_add_at(warnings, path, "target", "%s", problem);
	warn_of_url_key(is_url ? m->target : NULL, path, "target", warnings);
	for (size_t i = 0; i < m->steps.n; i++)
		warn_of_url_key(((const struct journey_step *)m->steps.item)[i].url, path, "steps",
			warnings);
	free(url);
}
