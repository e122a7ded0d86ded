// SPDX-License-Identifier: MIT
#include "proto/monitor/url_secrets.h"

#include "proto/base/mem.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define SECRET_OPENING "{{secret:"
#define SECRET_CLOSING "}}"

/* The NAME of the first placeholder in TEXT; its `at` is NULL if there is none. */
static struct url_part find_secret_name(const char *text)
{
	const char *from = strstr(text, SECRET_OPENING),
		   *to = from ? strstr(from, SECRET_CLOSING) : NULL;

	if (!to)
		return (struct url_part){0};
	from += strlen(SECRET_OPENING);
	return (struct url_part){from, (size_t)(to - from)};
}

static const struct pair *find_url_secret(const struct pairs *secrets, struct url_part name)
{
	for (size_t i = 0; i < secrets->n; i++)
		if (strlen(secrets->item[i].name) == name.n &&
			memcmp(secrets->item[i].name, name.at, name.n) == 0)
			return &secrets->item[i];
	return NULL;
}

/* The export of a viewer has such a URL, which may be NULL. */
static void refuse_redacted_url(
	const char *url, const char *path, const char *member, struct problems *problems)
{
	if (url && strstr(url, URL_KEY_REDACTED))
		problems_add_at(problems, path, member,
			"has [redacted] in place of a key; accepted: the key, or {{secret:NAME}}");
}

/* A secret must not choose the host, and no server gets a fragment. URL may be relative. */
static bool is_in_path_or_query(const char *url, const char *placeholder)
{
	const char *fragment = strchr(url, '#');
	const char *path = url_has_scheme(url)          ? url_split(url).path.at
			   : strncmp(url, "//", 2) == 0 ? url_split(url + 2).path.at
							: url;

	return placeholder > path && (!fragment || placeholder < fragment);
}

static void add_url_secrets(struct pairs *secrets, const char *url, const char *path,
	const char *member, struct problems *problems)
{
	const char *why;

	refuse_redacted_url(url, path, member, problems);
	for (struct url_part name = {url, 0};
		url && (name = find_secret_name(name.at + name.n)).at;) {
		bool is_known = find_url_secret(secrets, name);
		char *text = mem_copy(name.at, name.n);

		if (secret_name_check(&text, &why) == -1 ||
			(!is_known && secrets->n == URL_SECRETS_MAX) ||
			!is_in_path_or_query(url, name.at - strlen(SECRET_OPENING))) {
			problems_add_at(problems, path, member,
				"cannot use the secret '%.64s'; accepted: up to %d of {{secret:NAME}} or {{secret:ORGANIZATION/NAME}}, in the path or the query",
				text, URL_SECRETS_MAX);
		} else if (!is_known) {
			secrets->item =
				mem_resize(secrets->item, secrets->n + 1, sizeof(*secrets->item));
			secrets->item[secrets->n++] =
				(struct pair){.name = mem_strdup(text), .secret = mem_strdup(text)};
		}
		free(text);
	}
}

void url_secrets_derive(struct monitor *m, const char *path, struct problems *problems)
{
	const struct journey_step *steps = m->steps.item;

	if (check_traits(m->type)->target != TARGET_URL)
		return;
	add_url_secrets(&m->request->url_secrets, m->target, path, "target", problems);
	for (size_t i = 0; i < m->steps.n; i++)
		add_url_secrets(&m->request->url_secrets, steps[i].url, path, "steps", problems);
	refuse_redacted_url(m->expect->final_url, path, "expect.final_url", problems);
}

bool url_secrets_is_slot(const char *field, const char *name)
{
	return strcmp(field, "url") == 0 && strncmp(name, "secret:", strlen("secret:")) == 0;
}

char *url_secrets_fill(const struct monitor *m, const char *url, char *(*encode)(const char *value))
{
	char *out = mem_strdup("");

	for (struct url_part name = {url, 0}; (name = find_secret_name(name.at + name.n)).at;) {
		const struct pair *secret = find_url_secret(&m->request->url_secrets, name);

		if (!secret)
			continue;
		char *encoded = encode(secret->value ? secret->value : "");

		mem_append(&out, "%.*s%s", (int)(name.at - strlen(SECRET_OPENING) - url), url,
			encoded);
		mem_free_secret(encoded);
		url = name.at + name.n + strlen(SECRET_CLOSING);
	}
	mem_append(&out, "%s", url);
	return out;
}
