// SPDX-License-Identifier: MIT
#include "coordinator/registry/receivers/people_traces.h"

#include "coordinator/registry/object.h"
#include "coordinator/registry/receivers/receivers_people.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

#define OF_PERSON "people."
#define TRIED     "channel" /* what the audit entry of a test message is about */

// clang-format off
const struct personal_path receivers_personal[] = {
	{"people.name", "name of the person"},
	{"people.formerly", "former name of the person"},
	{"people.title", "title of the person"},
	{"people.email", "email address of the person"},
	{"people.sms", "SMS number of the person"},
	{"people.phone", "phone number of the person"},
	{"channels.email", "recipient of the channel"},
	{"channels.sms", "recipient of the channel"},
	{"channels.phone", "recipient of the channel"},
	{"channels.to", "recipient of the channel"},
	{"channels.reply_to", "reply address of the channel"},
	{"channels.user", "account of the channel"},
	{"senders.reply_to", "reply address of the sender"},
	{"senders.user", "account of the sender"},
	{"channels.from", "sender of the channel"},
	{"channels.from_name", "sender of the channel"},
	{"senders.from", "address of the sender"},
	{"senders.from_name", "name of the sender"},
	{"groups.members", NULL},
	{"routes.to", NULL},
	{"routes.then.to", NULL},
	{"rotas.members", NULL},
	{"rotas.kept_member", NULL},
	{"rotas.exceptions.who", NULL},
	{NULL, NULL},
};
// clang-format on

/* ---- the personal strings of a document */

struct trace {
	const struct personal_path *field;
	const char *text;
	const char *item; /* the name of the person, channel or route that has it */
	/* What surrounds the string in the stored text, and so distinguishes it from an equal word
	 * elsewhere. */
	const char *before, *after;
};

struct walk {
	void (*visit)(struct walk *w, const struct trace *trace);
	const char *person, *somebody, *organization;
	json_t *found; /* a set, whose meaning depends on `visit` */
	json_t *out;
};

static void walk_string(struct walk *w, const char *path, struct trace trace)
{
	for (trace.field = receivers_personal; trace.field->path; trace.field++)
		if (strcmp(trace.field->path, path) == 0)
			w->visit(w, &trace);
}

/* AT has the item and the surroundings of VALUE. */
static void walk_value(struct walk *w, const json_t *value, const char *path, struct trace at)
{
	const char *name, *open = "{";
	json_t *inner;
	size_t i;

	if ((at.text = json_string_value(value)))
		walk_string(w, path, at);
	if (path[0] && !at.item)
		at.item = member_text(value, "name");
	json_array_foreach (value, i, inner) {
		at.before = i == 0 ? "[" : ",";
		at.after = i + 1 == json_array_size(value) ? "]" : ",";
		walk_value(w, inner, path, at);
	}
	json_object_foreach ((json_t *)(uintptr_t)value, name, inner) {
		char *below = mem_printf("%s%s%s", path, path[0] ? "." : "", name),
		     *key = json_quote(open, name, ":");

		walk_value(w, inner, below,
			(struct trace){.item = at.item, .before = key, .after = ""});
		open = ",";
		free(below);
		free(key);
	}
}

/* The path of a change names items in brackets: "people[yuki].email". */
static void walk_change(struct walk *w, const json_t *change)
{
	const char *from = member_text_or_empty(change, "path");
	char *path = mem_alloc(strlen(from) + 1), *to = path, *item = NULL;

	while (*from) {
		size_t n = strcspn(from, "]");

		if (*from != '[' || !from[n]) {
			*to++ = *from++;
			continue;
		}
		if (!item)
			item = mem_strndup(from + 1, n - 1);
		from += n + 1;
	}
	if (item && strncmp(path, "people", strlen("people")) == 0)
		walk_string(w, "people.name", (struct trace){.text = item, .item = item});
	walk_value(w, json_object_get(change, "from"), path,
		(struct trace){.item = item, .before = "\"from\":", .after = ""});
	walk_value(w, json_object_get(change, "to"), path,
		(struct trace){.item = item, .before = "\"to\":", .after = ""});
	free(path);
	free(item);
}

/* The person whose way is the channel NAME, a new text; NULL: it is an ordinary channel. */
static char *owner_of(const char *name)
{
	const char *dot = strrchr(name, '.');
	char *owner = dot ? mem_strndup(name, (size_t)(dot - name)) : NULL;

	if (owner && !way_of(name, owner))
		mem_set(&owner, NULL);
	return owner;
}

/* The entry of a test has a copy of the channel. That of a person ("yuki.sms") has the address
 * under the same key as the person. */
static void walk_tried(struct walk *w, const json_t *entry)
{
	const json_t *change = item_with(json_object_get(entry, "changes"), "path", ""),
		     *channel = json_object_get(change, "to");
	const char *name = member_text_or_empty(entry, "name");
	char *owner = owner_of(name);

	walk_value(w, channel, "channels", (struct trace){0});
	if (!owner)
		return;
	walk_string(w, "people.name",
		(struct trace){.text = name, .item = owner, .before = "\"name\":", .after = ""});
	walk_value(w, channel, "people", (struct trace){.item = owner});
	free(owner);
}

static bool is_about(const json_t *entry, const char *what)
{
	return text_same(member_text(entry, "what"), what);
}

static void walk_entry(struct walk *w, const json_t *entry)
{
	const json_t *change;
	size_t i;

	if (is_about(entry, TRIED))
		walk_tried(w, entry);
	else if (is_about(entry, receivers_type.noun))
		json_array_foreach (json_object_get(entry, "changes"), i, change)
			walk_change(w, change);
}

static void walk_entries(struct walk *w, const json_t *entries)
{
	for (size_t i = 0; i < json_array_size(entries); i++)
		walk_entry(w, json_array_get(entries, i));
}

static bool is_of_person(const struct trace *t)
{
	return strncmp(t->field->path, OF_PERSON, strlen(OF_PERSON)) == 0;
}

/* ---- the present receivers */

/* Finds the names of the people whom the text identifies. */
static void find_people(struct walk *w, const struct trace *t)
{
	if (is_of_person(t) && strcmp(t->text, w->person) == 0)
		json_object_set_new(w->found, t->item, json_true());
}

static void mention(struct walk *w, const struct trace *t)
{
	if (t->field->role && (is_of_person(t) ? json_object_get(w->found, t->item) != NULL
					       : strcmp(t->text, w->person) == 0))
		json_array_append_new(w->out,
			json_pack("{s:s, s:o}", "what", t->field->role, "name",
				json_sprintf("%s/%s: %s", w->organization, t->item, t->text)));
}

void traces_mention(struct registry *r, const char *person, json_t *mentions)
{
	OBJECTS_FOREACH (r, &receivers_type, const struct receivers, rc) {
		json_t *document = schema_encode(&receivers_schema, 0, rc);
		struct walk w = {.visit = find_people,
			.person = person,
			.organization = rc->organization,
			.found = json_object(),
			.out = mentions};

		walk_value(&w, document, "", (struct trace){0});
		w.visit = mention;
		walk_value(&w, document, "", (struct trace){0});
		json_decref(w.found);
		json_decref(document);
	}
}

/* ---- the audit log */

/* Finds the texts to erase. A route that names a channel called PERSON does not make this word
 * personal. */
static void find_texts(struct walk *w, const struct trace *t)
{
	if (t->field->role && (strcmp(t->text, w->person) == 0 ||
				      (is_of_person(t) && (text_same(t->item, w->person) ||
								  way_of(t->text, w->person)))))
		json_object_set_new(w->found, t->text, json_true());
}

/* Adds {FROM: TO} for the stored text around a trace. A reference may name one way of a person:
 * "yuki.phone". */
static void add_replacement(struct walk *w, const struct trace *t)
{
	const struct way *way = t->field->role ? NULL : way_of(t->text, w->person);

	if (!json_object_get(w->found, way ? w->person : t->text))
		return;
	char *from = t->before ? json_quote(t->before, t->text, t->after)
			       : mem_printf("\"people[%s]", t->text),
	     *to = t->before ? json_quote(t->before, w->somebody, t->after)
			     : mem_printf("\"people[%s]", w->somebody);

	json_object_set_new(w->out, from, json_string(to));
	free(from);
	free(to);
}

/* The caller releases `found` and `out`. */
static struct walk begin_replacing(const json_t *entries, const char *person, const char *somebody)
{
	struct walk w = {.visit = find_texts,
		.person = person,
		.somebody = somebody,
		.found = json_object(),
		.out = json_object()};

	walk_entries(&w, entries);
	w.visit = add_replacement;
	return w;
}

void traces_filter(json_t *entries, const char *person)
{
	struct walk w = begin_replacing(entries, person, "");

	for (size_t i = json_array_size(entries); i-- > 0;) {
		const json_t *entry = json_array_get(entries, i);

		json_object_clear(w.out);
		walk_entry(&w, entry);
		if ((is_about(entry, receivers_type.noun) || is_about(entry, TRIED)) &&
			json_object_size(w.out) == 0 &&
			!text_same(member_text(entry, "by"), person))
			json_array_remove(entries, i);
	}
	json_decref(w.found);
	json_decref(w.out);
}

/* Unlike a name or a title, it has one meaning wherever it occurs. */
static bool is_address(const char *text)
{
	return strlen(text) >= strlen("a@b.c") && (text[0] == '+' || strchr(text, '@'));
}

/* Each replacement reads the whole audit log, so only those are made that occur, and those of
 * addresses: ENTRIES lacks the entries that have an address of the person without the name. */
static void erase_in(struct walk *w, const json_t *entries, const char *what, struct store_batch *b)
{
	char *marker = json_quote("\"what\":", what, ""),
	     *somebody = json_quote("", w->somebody, "");
	const char *text;
	json_t *value;
	size_t i;

	json_object_clear(w->out);
	json_array_foreach (entries, i, value)
		if (is_about(value, what))
			walk_entry(w, value);
	json_object_foreach (w->found, text, value) {
		char *quoted = json_quote("", text, "");

		if (is_address(text))
			json_object_set_new(w->out, quoted, json_string(somebody));
		free(quoted);
	}
	json_object_foreach (w->out, text, value)
		store_replace_in_audit(b, marker, text, json_string_value(value));
	free(marker);
	free(somebody);
}

void traces_erase(
	const json_t *entries, const char *person, const char *somebody, struct store_batch *b)
{
	struct walk w = begin_replacing(entries, person, somebody);

	erase_in(&w, entries, receivers_type.noun, b);
	erase_in(&w, entries, TRIED, b);
	json_decref(w.found);
	json_decref(w.out);
}
