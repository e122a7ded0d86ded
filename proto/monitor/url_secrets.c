// SPDX-License-Identifier: MIT
#include "proto/monitor/url_secrets.h"

#include "proto/base/mem.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/monitor.h"
#include "proto/percent.h"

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
	if (url && strstr(url, "=" URL_KEY_REDACTED))
		problems_add_at(problems, path, member,
			"has [redacted] in place of a key; accepted: the key, or {{secret:NAME}}");
}

void url_secrets_derive(struct monitor *m, const char *path, struct problems *problems)
{
	struct pairs *secrets = &m->request->url_secrets;
	const char *fragment = url_split(m->target).fragment.at, *why;

	if (check_traits(m->type)->target != TARGET_URL)
		return;
	refuse_redacted_url(m->target, path, "target", problems);
	refuse_redacted_url(m->expect->final_url, path, "expect.final_url", problems);
	for (size_t i = 0; i < m->steps.n; i++)
		refuse_redacted_url(((const struct journey_step *)m->steps.item)[i].url, path,
			"steps", problems);
	for (struct url_part name = {m->target, 0};
		(name = find_secret_name(name.at + name.n)).at;) {
		if (find_url_secret(secrets, name))
			continue;
		char *text = mem_copy(name.at, name.n);

		if (secret_name_check(&text, &why) == -1 || secrets->n == URL_SECRETS_MAX ||
			(fragment && name.at > fragment)) {
			problems_add_at(problems, path, "target",
				"cannot use the secret '%.64s'; accepted: up to %d of {{secret:NAME}} or {{secret:ORGANIZATION/NAME}}, in the path or the query",
				text, URL_SECRETS_MAX);
			free(text);
			return;
		}
		secrets->item = mem_resize(secrets->item, secrets->n + 1, sizeof(*secrets->item));
		secrets->item[secrets->n++] =
			(struct pair){.name = text, .secret = mem_strdup(text)};
	}
}

char *url_secrets_fill(const struct monitor *m)
{
	const char *rest = m->target;
	char *out = mem_strdup("");

	for (struct url_part name = {rest, 0}; (name = find_secret_name(name.at + name.n)).at;) {
		const struct pair *secret = find_url_secret(&m->request->url_secrets, name);

		if (!secret)
			continue;
		char *encoded = percent_encode(secret->value ? secret->value : "");

		mem_append(&out, "%.*s%s", (int)(name.at - strlen(SECRET_OPENING) - rest), rest,
			encoded);
		free(encoded);
		rest = name.at + name.n + strlen(SECRET_CLOSING);
	}
	mem_append(&out, "%s", rest);
	return out;
}
