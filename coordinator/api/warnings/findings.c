// SPDX-License-Identifier: MIT
/* Collects the findings of a review, and turns those with the same text into one warning. */
#include "coordinator/api/warnings/internal.h"

#include "proto/base/i18n.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

struct finding {
	UT_hash_handle hh;
	char *text, *path, *type;
	json_t *result;         /* of an apply, at which the warning is given; NULL: none */
	struct id monitor;      /* at which the warning is given; zero: none */
	bool is_at_subject;     /* the place of the warning names its first subject */
	struct name_list names; /* of the subjects */
};

void name_list_add(struct name_list *list, const char *name)
{
	if (list->n++ == 0)
		list->first = mem_printf("'%.64s'", name);
	else if (list->n <= WARNING_NAMES_MAX)
		mem_append(&list->first, ", '%.64s'", name);
	else if (list->n == WARNING_NAMES_MAX + 1)
		mem_append(&list->first, ", ...");
}

/* How well RESULT suits a warning about SUBJECT. Its cause may be another item of the receivers, or
 * one of the provider's. 0: not at all. */
static int suitability(const json_t *result, const struct warning_subject *subject)
{
	static const char *const causes[] = {
		"sender", "person", "group", "rota", "channel", "route"};
	const char *type = member_text(result, "type");
	bool is_own = text_same(member_text(result, "organization"), subject->organization);
	int rank = 0;

	if (text_same(member_text(result, "kind"), plan_kind_names[PLAN_UNCHANGED]))
		return 0;
	if (is_own && text_same(type, subject->type) &&
		text_same(member_text(result, "name"), subject->name))
		return INT16_MAX;
	for (size_t i = 0; i < ARRAY_LEN(causes); i++)
		rank = text_same(type, causes[i]) ? (int)i + 1 : rank;
	return rank > 0 && is_own ? rank + (int)ARRAY_LEN(causes) : rank;
}

static void choose_place(
	const struct review *v, struct finding *f, const struct warning_subject *subject)
{
	json_t *result;
	int best = 0;
	size_t i;

	if (subject->monitor) {
		f->monitor = *subject->monitor;
		f->is_at_subject = true;
		return;
	}
	json_array_foreach (v->results, i, result) {
		int rank = suitability(result, subject);

		f->result = rank > best ? result : f->result;
		best = rank > best ? rank : best;
	}
	f->is_at_subject = best == INT16_MAX;
}

void findings_add(
	struct review *v, const struct warning_subject *subject, const char *path, const char *text)
{
	struct finding *f;

	HASH_FIND_STR(v->findings, text, f);
	if (!f) {
		f = mem_alloc(sizeof(*f));
		f->text = mem_strdup(text);
		f->path = mem_strdup(path);
		f->type = mem_strdup(subject->type);
		choose_place(v, f, subject);
		HASH_ADD_KEYPTR(hh, v->findings, f->text, strlen(f->text), f);
	}
	if (!subject->name)
		return;
	if (f->names.n > WARNING_NAMES_MAX || !scope_is_wide(v->r->scope) ||
		text_same(subject->organization, ORGANIZATION_DEFAULT)) {
		name_list_add(&f->names, subject->name);
		return;
	}
	char *name = mem_printf("%s/%s", subject->organization, subject->name);
	name_list_add(&f->names, name);
	free(name);
}

void findings_addf(struct review *v, const struct warning_subject *subject, const char *path,
	const char *format, ...)
{
	char text[WARNING_TEXT_SIZE];
	va_list args;

	va_start(args, format);
	tr_vformat(text, sizeof(text), format, args);
	va_end(args);
	findings_add(v, subject, path, text);
}

static json_t *message_of(const struct finding *f)
{
	char text[2 * WARNING_TEXT_SIZE];

	if (f->names.n == 0 || (f->names.n == 1 && f->is_at_subject))
		return json_string(f->text);
	if (text_same(f->type, "monitor"))
		tr_format(text, sizeof(text), "%s. Monitors (%zu): %s", f->text, f->names.n,
			f->names.first);
	else if (text_same(f->type, "route"))
		tr_format(text, sizeof(text), "%s. Routes (%zu): %s", f->text, f->names.n,
			f->names.first);
	else if (text_same(f->type, "rota"))
		tr_format(text, sizeof(text), "%s. Rotas (%zu): %s", f->text, f->names.n,
			f->names.first);
	else
		tr_format(text, sizeof(text), "%s. Channels (%zu): %s", f->text, f->names.n,
			f->names.first);
	return json_string(text);
}

void findings_write(struct review *v, json_t *out)
{
	char id[ID_TEXT_SIZE];

	for (const struct finding *f = v->findings; f; f = f->hh.next) {
		json_t *at = f->result ? f->result : out;

		if (v->is_apply && !id_is_zero(&f->monitor))
			at = member_or_add(v->by_monitor, id_format(&f->monitor, id), json_object);
		if (at)
			json_add_warning(at, f->path, message_of(f));
	}
}

void findings_clear(struct review *v)
{
	struct finding *f, *next;

	HASH_ITER (hh, v->findings, f, next) {
		HASH_DEL(v->findings, f);
		free(f->text);
		free(f->path);
		free(f->type);
		free(f->names.first);
		free(f);
	}
	json_object_clear(v->by_monitor);
}
