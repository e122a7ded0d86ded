// SPDX-License-Identifier: MIT
/* Rules for the steps of a journey: which values they may use, and which of their fields exclude
 * each other. */
#include "proto/monitor/journey.h"

#include "proto/base/i18n.h"
#include "proto/base/nearest.h"
#include "proto/base/date_text.h"
#include "proto/base/mem.h"
#include "proto/base/slot.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/monitor/url_secrets.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- single fields */

int saved_name_check(const void *value, const char **why)
{
	const char *name = *(char *const *)value;

	*why = "a name of letters, digits, '_' and '-' that is not one of a date: " DATE_TEXT_NAMES;
	for (const char *c = name; *c != '\0'; c++)
		if (!isalnum((unsigned char)*c) && strchr("_-", *c) == NULL)
			return -1;
	return journey_is_date(name) ? -1 : 0;
}

/* Returns URL with "x" for each placeholder. The caller frees it. */
static char *without_slots(const char *url)
{
	char *out = mem_strdup(url);
	struct slot slot;

	while (slot_next(out, &slot)) {
		char *shorter = mem_printf("%.*sx%s", (int)(slot.from - out), out, slot.to);
		free(out);
		out = shorter;
	}
	return out;
}

static bool has_slot_in_host(const char *url)
{
	struct slot slot;

	return url_has_scheme(url) && slot_next(url, &slot) && slot.from > url &&
	       slot.from < url_split(url).path.at;
}

int step_url_check(const void *value, const char **why)
{
	const char *url = *(char *const *)value, *ignored;
	char *plain = browser_hide_fragment(without_slots(url)), *whole;
	int result;

	*why = "an absolute http:// or https:// URL, or a path such as /cart, without "
	       "user, password or spaces; a saved value may be the whole URL "
	       "or follow the host";
	whole = url_has_scheme(plain) ? mem_strdup(plain)
				      : mem_printf("http://a%s%s",
						strchr("/?", *plain) != NULL ? "" : "/", plain);
	result = has_slot_in_host(url) || strncmp(plain, "//", 2) == 0
			 ? -1
			 : url_check(&whole, &ignored);
	free(whole);
	free(plain);
	return result;
}

/* ---- one saved value, one step */

void saved_value_check(const void *object, const char *path, struct problems *problems)
{
	const struct saved_value *v = object;
	int places = (v->json != NULL) + (v->header != NULL) + (v->cookie != NULL);

	if (places > 1)
		problems_add(problems, path, "accepted: one of json, header and cookie");
	if (places == 0 && v->regex == NULL)
		problems_add(problems, path,
			"the source of the value is missing; accepted: json, header, cookie, or "
			"regex for a part of the body");
}

static bool given(const struct credential *c)
{
	return c->value != NULL || c->secret != NULL;
}

static void check_step_body(
	const struct journey_step *s, const char *path, struct problems *problems)
{
	const char *name = s->json != NULL   ? "json"
			   : s->form.n > 0   ? "form"
			   : given(&s->body) ? "body"
					     : NULL;
	int method = journey_method(s);

	if ((s->json != NULL) + (s->form.n > 0) + given(&s->body) > 1)
		problems_add_at(problems, path, name, "accepted: one of form, json and body");
	else if (name != NULL && (method == METHOD_GET || method == METHOD_HEAD))
		problems_add_at(problems, path, name,
			"a %s request has no body; accepted with: POST, PUT, DELETE or OPTIONS",
			http_method_names[method]);
}

static bool reads_body(const struct journey_step *s)
{
	const struct expect *e = &s->expect;
	const struct saved_value *saved = s->save.item;

	for (size_t i = 0; i < s->save.n; i++)
		if (saved[i].header == NULL && saved[i].cookie == NULL)
			return true;
	return e->body_contains.n > 0 || e->body_not_contains.n > 0 || e->body_regex.n > 0 ||
	       e->body_not_regex.n > 0 || e->json.n > 0;
}

void journey_step_check(const void *object, const char *path, struct problems *problems)
{
	const struct journey_step *s = object;
	const struct saved_value *saved = s->save.item;

	check_step_body(s, path, problems);
	if (s->method == METHOD_HEAD && reads_body(s))
		problems_add_at(problems, path, "method",
			"the response to a HEAD request has no body; use method GET");
	for (size_t i = 0; i < s->save.n; i++)
		for (size_t k = 0; k < i; k++)
			if (strcmp(saved[i].name, saved[k].name) == 0)
				problems_add_at(problems, path, "save",
					"'%s' is saved twice; accepted: different names",
					saved[i].name);
}

/* ---- all steps: a value must be saved before it is used */

struct known {
	const char *name[JOURNEY_VALUES_MAX];
	size_t n;
};

static bool is_known(const struct known *known, const char *name)
{
	for (size_t i = 0; i < known->n; i++)
		if (strcmp(known->name[i], name) == 0)
			return true;
	return journey_is_date(name);
}

struct use {
	const struct known *known;
	const char *path; /* of the step */
	struct problems *problems;
};

static void check_text(const struct use *use, const char *field, const char *text)
{
	char hint[HINT_SIZE];
	struct slot slot;

	while (text != NULL && slot_next(text, &slot)) {
		if (!is_known(use->known, slot.name) && !url_secrets_is_slot(field, slot.name))
			problems_add_at(use->problems, use->path, field,
				"no step before this one saves '%s'%s", slot.name,
				nearest_hint(
					nearest_name(slot.name, use->known->name, use->known->n),
					hint));
		text = slot.to;
	}
}

static void check_pairs(const struct use *use, const char *field, const struct pairs *pairs)
{
	char inner[NAME_MAX_BYTES + 16];

	for (size_t i = 0; i < pairs->n; i++) {
		snprintf(inner, sizeof(inner), "%s.%s", field, pairs->item[i].name);
		if (pairs->item[i].secret == NULL)
			check_text(use, inner, pairs->item[i].value);
	}
}

static void check_uses(const struct use *use, const struct journey_step *s)
{
	check_text(use, "url", s->url);
	check_pairs(use, "headers", &s->headers);
	check_pairs(use, "form", &s->form);
	check_text(use, "json", s->json);
	if (s->body.secret == NULL)
		check_text(use, "body", s->body.value);
}

static void add_saved_names(struct known *known, const struct journey_step *s, const char *path,
	struct problems *problems)
{
	const struct saved_value *saved = s->save.item;

	for (size_t i = 0; i < s->save.n; i++) {
		if (is_known(known, saved[i].name))
			continue;
		if (known->n == JOURNEY_VALUES_MAX) {
			problems_add_at(problems, path, "save",
				"the journey saves more than %d values", JOURNEY_VALUES_MAX);
			return;
		}
		known->name[known->n++] = saved[i].name;
	}
}

void journey_check_name(
	const struct monitor *m, size_t i, const char *at, struct problems *problems)
{
	const struct journey_step *steps = m->steps.item;

	for (size_t k = 0; k < i; k++)
		if (strcmp(steps[k].name, steps[i].name) == 0)
			problems_add_at(problems, at, "name",
				"another step is called '%s', too; accepted: different "
				"names",
				steps[i].name);
}

void journey_check(const struct monitor *m, const char *path, struct problems *problems)
{
	const struct journey_step *steps = m->steps.item;
	struct known known = {.n = 0};

	if (m->steps.n == 0)
		problems_add_at(problems, path, "steps",
			"are missing; accepted: 1 to %d requests, each with a name",
			JOURNEY_STEPS_MAX);
	for (size_t i = 0; i < m->steps.n; i++) {
		char at[160];
		const struct use use = {.known = &known, .path = at, .problems = problems};
		snprintf(at, sizeof(at), "%s%ssteps[%zu]", path, *path != '\0' ? "." : "", i);
		if (steps[i].url != NULL && strchr(steps[i].url, '#') != NULL)
			problems_add_at(problems, at, "url",
				"has a #fragment, which is never sent to a server");
		check_uses(&use, &steps[i]);
		add_saved_names(&known, &steps[i], at, problems);
		journey_check_name(m, i, at, problems);
	}
}

/* ---- messages */

void journey_name_problems(struct problems *problems, size_t from, const json_t *in)
{
	const json_t *steps = json_object_get(in, "steps");

	for (size_t i = from; i < problems->n; i++) {
		struct problem *p = &problems->item[i];
		const char *at = strstr(p->path, "steps[");
		const json_t *step =
			at != NULL ? json_array_get(steps, strtoul(at + 6, NULL, 10)) : NULL;
		const char *name = json_string_value(json_object_get(step, "name"));
		size_t n = strlen(p->message);
		if (name == NULL || utf8_has_control(name))
			continue;
		tr_format(p->message + n, sizeof(p->message) - n, " (step '%.*s')",
			JOURNEY_NAME_MAX_BYTES, name);
	}
}
