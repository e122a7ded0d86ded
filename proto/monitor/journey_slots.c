// SPDX-License-Identifier: MIT
/*
 * Where {{NAME}} may appear in a journey, besides the URL and the values that a step sends
 * (journey_rules.c has those).
 *
 * In these fields, a name that no step saves is plain text: an expectation may search for a
 * template that was not rendered. Release 0.1 took all names there as text, so stored monitors are
 * not held to the rules of this file.
 */
#include "proto/monitor/journey.h"

#include "proto/base/date_text.h"
#include "proto/base/slot.h"
#include "proto/monitor/monitor_internal.h"
#include "proto/monitor/url_secrets.h"

#include <stdio.h>
#include <string.h>

/* ---- the fields */

struct visit {
	journey_text_fn fn;
	void *arg;
};

static void visit(const struct visit *v, const char *field, char **text, enum journey_syntax syntax)
{
	if (*text != NULL)
		v->fn(v->arg, field, text, syntax);
}

static void visit_all(const struct visit *v, const char *field, const struct strings *texts,
	enum journey_syntax syntax)
{
	for (size_t i = 0; i < texts->n; i++)
		visit(v, field, &texts->item[i], syntax);
}

static void visit_expect(const struct visit *v, const struct expect *e)
{
	struct json_rule *json = e->json.item;
	struct header_rule *headers = e->headers.item;

	visit_all(v, "expect.body_contains", &e->body_contains, SYNTAX_TEXT);
	visit_all(v, "expect.body_not_contains", &e->body_not_contains, SYNTAX_TEXT);
	visit_all(v, "expect.body_regex", &e->body_regex, SYNTAX_REGEX);
	visit_all(v, "expect.body_not_regex", &e->body_not_regex, SYNTAX_REGEX);
	for (size_t i = 0; i < e->json.n; i++) {
		visit(v, "expect.json", &json[i].pointer, SYNTAX_POINTER);
		visit(v, "expect.json", &json[i].equals, SYNTAX_SCALAR);
		visit(v, "expect.json", &json[i].not_equals, SYNTAX_SCALAR);
		visit(v, "expect.json", &json[i].matches, SYNTAX_REGEX);
	}
	for (size_t i = 0; i < e->headers.n; i++) {
		visit(v, "expect.headers", &headers[i].equals, SYNTAX_TEXT);
		visit(v, "expect.headers", &headers[i].matches, SYNTAX_REGEX);
	}
}

void journey_each_text(const struct journey_step *step, journey_text_fn fn, void *arg)
{
	const struct visit v = {fn, arg};
	struct saved_value *saved = step->save.item;

	visit_expect(&v, &step->expect);
	for (size_t i = 0; i < step->save.n; i++) {
		visit(&v, "save", &saved[i].json, SYNTAX_POINTER);
		visit(&v, "save", &saved[i].regex, SYNTAX_REGEX);
	}
	for (size_t i = 0; i < step->form.n; i++)
		visit(&v, "form", &step->form.item[i].name, SYNTAX_TEXT);
}

/* ---- the names */

size_t journey_saver(const struct monitor *m, const char *name)
{
	const struct journey_step *steps = m->steps.item;

	for (size_t i = 0; i < m->steps.n; i++)
		for (size_t k = 0; k < steps[i].save.n; k++) {
			const char *saved =
				((const struct saved_value *)steps[i].save.item)[k].name;
			if (saved != NULL && strcmp(saved, name) == 0)
				return i;
		}
	return m->steps.n;
}

bool journey_is_date(const char *name)
{
	char text[SLOT_NAME_MAX_BYTES + 5];

	snprintf(text, sizeof(text), "{{%s}}", name);
	return date_text_problem(text) == NULL;
}

/* A search through the texts of one step, or of the monitor itself. */
struct search {
	const struct monitor *m;
	size_t step;
	char path[160];
	struct problems *problems;
};

static bool is_saved(const struct search *s, const char *name)
{
	return journey_saver(s->m, name) < s->m->steps.n;
}

/* Calls FN for the texts of all steps, and for those of the monitor that the steps use. */
static void search_all(struct search *s, const char *path, journey_text_fn fn)
{
	const struct monitor *m = s->m;
	const struct journey_step *steps = m->steps.item;
	const struct visit v = {fn, s};
	struct value_rule value = m->expect->value;

	for (s->step = 0; s->step < m->steps.n; s->step++) {
		snprintf(s->path, sizeof(s->path), "%s%ssteps[%zu]", path, *path != '\0' ? "." : "",
			s->step);
		journey_each_text(&steps[s->step], fn, s);
	}
	snprintf(s->path, sizeof(s->path), "%s", path);
	s->step = m->steps.n - 1;
	visit(&v, "expect.value.json", &value.json, SYNTAX_POINTER);
	visit(&v, "expect.value.regex", &value.regex, SYNTAX_REGEX);
	for (size_t i = 0; i < m->request->headers.n; i++)
		if (m->request->headers.item[i].secret == NULL)
			visit(&v, "request.headers", &m->request->headers.item[i].value,
				SYNTAX_TEXT);
}

/* ---- errors and warnings */

static void reject_use_before_save(
	void *arg, const char *field, char **text, enum journey_syntax syntax UNUSED)
{
	struct search *s = arg;
	const char *rest = *text;

	for (struct slot slot; slot_next(rest, &slot); rest = slot.to)
		if (is_saved(s, slot.name) && journey_saver(s->m, slot.name) >= s->step)
			problems_add_at(s->problems, s->path, field,
				"no step before this one saves '%s'", slot.name);
}

static void reject_saved_value(struct search *s, const char *field, const char *text)
{
	for (struct slot slot; text != NULL && slot_next(text, &slot); text = slot.to)
		if (is_saved(s, slot.name))
			problems_add_at(s->problems, s->path, field,
				"is needed before a step has saved '%s'; accepted: saved values in steps, request.headers and expect.value",
				slot.name);
}

void journey_check_slots(const struct monitor *m, const char *path, struct problems *problems)
{
	const struct auth *a = &m->request->auth;
	struct search s = {.m = m, .problems = problems};

	if (m->steps.n == 0)
		return;
	search_all(&s, path, reject_use_before_save);
	reject_saved_value(&s, "target", m->target);
	reject_saved_value(&s, "request.auth.user", a->user);
	reject_saved_value(&s, "request.auth.password", a->password.value);
	reject_saved_value(&s, "request.auth.token", a->token.value);
	reject_saved_value(&s, "request.auth.token_url", a->token_url);
	reject_saved_value(&s, "request.auth.scope", a->scope);
	reject_saved_value(&s, "request.auth.audience", a->audience);
	reject_saved_value(&s, "request.auth.resource", a->resource);
}

static void warn_of_text(
	void *arg, const char *field, char **text, enum journey_syntax syntax UNUSED)
{
	struct search *s = arg;
	const char *rest = *text;

	for (struct slot slot; slot_next(rest, &slot); rest = slot.to) {
		bool date = journey_is_date(slot.name);
		if (s->m->type != CHECK_JOURNEY && date)
			problems_add_at(s->problems, s->path, field,
				"{{%s}} is plain text here; dates are replaced in the target and in journeys",
				slot.name);
		else if (s->m->type == CHECK_JOURNEY && !date && !is_saved(s, slot.name) &&
			 !url_secrets_is_slot(field, slot.name))
			problems_add_at(s->problems, s->path, field,
				"{{%s}} is plain text here, since no step saves it", slot.name);
	}
}

void journey_warn_of_slots(const struct monitor *m, const char *path, struct problems *warnings)
{
	struct search s = {.m = m, .problems = warnings};
	const struct visit v = {warn_of_text, &s};
	struct credential body = m->request->body;

	search_all(&s, path, warn_of_text);
	visit_expect(&v, m->expect);
	if (body.secret == NULL)
		visit(&v, "request.body", &body.value, SYNTAX_TEXT);
}
