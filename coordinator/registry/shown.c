// SPDX-License-Identifier: MIT
#include "coordinator/registry/shown.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url_keys.h"
#include "proto/monitor/monitor_keys.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t ID_SUFFIX_BYTES = 8;

/* ---- texts */

struct keys {
	const struct monitor *m; /* NULL: it was removed */
	const char *target;      /* perhaps redacted, or NULL */
	struct needles in_writing, in_results;
};

/* A key that was moved into a secret may have stayed in the name or the memo. */
static void add_keys(struct needles *needles, struct registry *r, const struct monitor *m,
	enum key_search search)
{
	const struct pairs *secrets = &m->request->url_secrets;

	monitor_add_url_keys(needles, m, search);
	for (size_t i = 0; r && i < secrets->n; i++) {
		const struct secret *secret = registry_secret(r, secrets->item[i].secret);
		if (secret)
			monitor_add_url_key(
				needles, secret->value, strlen(secret->value), 0, search);
	}
}

static struct keys keys_of(struct registry *r, const struct monitor *m)
{
	struct keys keys = {.m = m, .target = m ? m->target : nullptr};

	if (m) {
		add_keys(&keys.in_writing, r, m, KEYS_IN_WRITING);
		add_keys(&keys.in_results, r, m, KEYS_IN_RESULTS);
	}
	return keys;
}

static void keys_clear(struct keys *keys)
{
	needles_clear(&keys->in_writing);
	needles_clear(&keys->in_results);
}

/* Takes FIRST and SECOND, the results of two steps, and returns the last that is not NULL. */
static char *latest(char *first, char *second)
{
	if (second)
		free(first);
	return second ? second : first;
}

static char *hide_in_writing(const struct keys *keys, const char *text)
{
	char *out = keys->target ? url_keys_redact_queries_of(text, keys->target) : nullptr;

	return latest(out, needles_hide(&keys->in_writing, out ? out : text));
}

/* The values come first: the end of a URL is only guessed, and may be in the middle of a key. */
static char *hide_in_finding(const struct keys *keys, const char *text)
{
	char *out = needles_hide(&keys->in_results, text);

	return latest(out, url_keys_redact_queries(out ? out : text));
}

/* A name without spaces may be a URL that the monitor once had. */
static char *hide_in_name(const struct keys *keys, const char *name)
{
	char *out = hide_in_writing(keys, name);

	return strchr(name, ' ') ? out : latest(out, url_keys_redact_queries(out ? out : name));
}

char *shown_writing(struct registry *r, const struct monitor *m, const char *text)
{
	struct keys keys = keys_of(r, m);
	char *out = hide_in_writing(&keys, text);

	keys_clear(&keys);
	return out;
}

char *shown_finding(struct registry *r, const struct monitor *m, const char *text)
{
	struct keys keys = keys_of(r, m);
	char *out = hide_in_finding(&keys, text);

	keys_clear(&keys);
	return out;
}

char *shown_former_name(const char *name)
{
	const char *path = strchr(name, ' ') ? nullptr : strpbrk(url_after_scheme(name), "/?");
	char *rest = path ? url_keys_redact(path) : nullptr;
	char *out = rest ? mem_printf("%.*s%s", (int)(path - name), name, rest) : nullptr;

	free(rest);
	return latest(out, url_keys_redact_queries(out ? out : name));
}

/* ---- monitors */

/* Takes HIDDEN, which is NULL if TEXT has no key. */
static char *or_copy(char *hidden, const char *text, bool *differs)
{
	*differs |= hidden != nullptr;
	return hidden ? hidden : mem_strdup(text);
}

static char *copy_writing(const struct keys *keys, const char *text, bool *differs)
{
	return or_copy(text ? hide_in_writing(keys, text) : nullptr, text, differs);
}

static void free_shown(struct monitor *shown)
{
	for (size_t i = 0; i < shown->labels.n; i++)
		free(shown->labels.item[i].value);
	free(shown->labels.item);
	free(shown->name);
	free(shown->target);
	free(shown->external_id);
	free(shown->memo);
	free(shown);
}

void shown_attach(struct registry *r, struct monitor *m)
{
	m->shown = nullptr;
	if (!monitor_has_url_keys(m) && m->request->url_secrets.n == 0 && !strchr(m->name, '?'))
		return;
	struct keys keys = keys_of(r, m);
	struct monitor *shown = mem_alloc(sizeof(*shown));
	bool is_url = check_traits(m->type)->target == TARGET_URL, differs = false;
	char *name = hide_in_name(&keys, m->name), id[ID_TEXT_SIZE];
	char *target = is_url ? url_keys_redact(m->target) : nullptr;

	if (name)
		mem_append(
			&name, " (%s)", id_format(&m->id, id) + ID_TEXT_SIZE - 1 - ID_SUFFIX_BYTES);
	*shown = *m;
	shown->name = or_copy(name, m->name, &differs);
	shown->target = or_copy(target, m->target, &differs);
	shown->external_id = copy_writing(&keys, m->external_id, &differs);
	shown->memo = copy_writing(&keys, m->memo, &differs);
	shown->labels.item = mem_array(m->labels.n + 1, sizeof(struct pair));
	for (size_t i = 0; i < m->labels.n; i++)
		shown->labels.item[i] = (struct pair){.name = m->labels.item[i].name,
			.value = copy_writing(&keys, m->labels.item[i].value, &differs)};
	keys_clear(&keys);
	if (differs)
		m->shown = shown;
	else
		free_shown(shown);
}

void shown_detach(struct monitor *m)
{
	if (m->shown)
		free_shown(m->shown);
	m->shown = nullptr;
}

/* ---- documents */

enum origin : uint8_t {
	UNRELATED, /* outside of any alert */
	FOUND,     /* by a check or by the coordinator */
	WRITTEN,   /* by a person */
	KEPT       /* programs depend on its exact value */
};

struct walk {
	struct registry *registry;
	const struct keys *keys;
	bool keeps_identity;
};

static enum origin origin_of(
	const struct walk *w, const char *member, const json_t *value, enum origin outer)
{
	static const char *const written[] = {"memo", "labels", "comments", "comment",
		"external_id", "service", "pause", "maintenance", "mute", nullptr};
	static const char *const identity[] = {"monitor", "labels", "superseded", nullptr};
	/* A key can be an ordinary word, and a message with an unknown kind would be lost. */
	static const char *const vocabulary[] = {"kind", "severity", "state", "type", "verdict",
		"fate", "code", "class", "case", "organization", "time_zone", "closed_because",
		nullptr};

	if (outer == UNRELATED && strcmp(member, "changes") == 0) /* those of a digest */
		return FOUND;
	if (outer != FOUND)
		return outer;
	if ((w->keeps_identity && name_index(identity, member, -1) != -1) ||
		(json_is_string(value) && name_index(vocabulary, member, -1) != -1))
		return KEPT;
	return name_index(written, member, -1) != -1 ? WRITTEN : FOUND;
}

static bool is_id_or_time(const char *text)
{
	struct id id;
	int64_t wall_ms;

	return id_parse(text, &id) == 0 || time_parse(text, &wall_ms) == 0;
}

/* The name or the target of M as it is shown, if the string VALUE of MEMBER is that; else NULL. */
static json_t *shown_member(const struct monitor *m, const char *member, const json_t *value)
{
	const char *text = json_string_value(value);

	if (!m || !m->shown || !text)
		return nullptr;
	if (text_same(member, "name") && text_same(text, m->name))
		return json_string(m->shown->name);
	return text_same(member, "target") && text_same(text, m->target)
		       ? json_string(m->shown->target)
		       : nullptr;
}

static json_t *hide_in_string(const struct keys *keys, const char *text, enum origin origin)
{
	char *hidden =
		origin == WRITTEN ? hide_in_writing(keys, text) : hide_in_finding(keys, text);
	json_t *out = hidden && (origin == WRITTEN || !is_id_or_time(text)) ? json_string(hidden)
									    : nullptr;

	free(hidden);
	return out;
}

/* Each of these returns a new value in place of VALUE, or NULL if that has no key. The recursion is
 * bounded because the coordinator has built VALUE. */
static json_t *hide_in_value(const struct walk *w, json_t *value, enum origin origin);

static json_t *hide_in_members(const struct walk *w, json_t *value, enum origin origin)
{
	json_t *out = nullptr, *inner, *hidden;
	const char *name;
	size_t i;

	json_array_foreach (value, i, inner)
		if ((hidden = hide_in_value(w, inner, origin)))
			json_array_set_new(out = out ? out : json_copy(value), i, hidden);
	json_object_foreach (value, name, inner)
		if ((hidden = shown_member(w->keys->m, name, inner)) ||
			(hidden = hide_in_value(w, inner, origin_of(w, name, inner, origin))))
			json_object_set_new(out = out ? out : json_copy(value), name, hidden);
	return out;
}

static json_t *hide_in_alert(const struct walk *outer, json_t *alert)
{
	struct id id;
	const struct registered *entry =
		outer->registry && id_parse(value_text(alert, "monitor.id", ""), &id) == 0
			? registry_monitor(outer->registry, &id)
			: nullptr;
	struct keys keys = keys_of(outer->registry, entry ? &entry->m : nullptr);
	const struct walk w = {outer->registry, &keys, outer->keeps_identity};

	keys.target = value_text(alert, "monitor.target", keys.target);
	json_t *out = hide_in_members(&w, alert, FOUND);

	keys_clear(&keys);
	return out;
}

static json_t *hide_in_value(const struct walk *w, json_t *value, enum origin origin)
{
	if (origin == KEPT)
		return nullptr;
	if (json_is_string(value))
		return origin == UNRELATED
			       ? nullptr
			       : hide_in_string(w->keys, json_string_value(value), origin);
	if (origin == UNRELATED && json_object_get(value, "case") && json_object_get(value, "kind"))
		return hide_in_alert(w, value);
	return hide_in_members(w, value, origin);
}

static json_t *replace(json_t *take, json_t *hidden)
{
	if (hidden)
		json_decref(take);
	return hidden ? hidden : take;
}

json_t *shown_document(struct registry *r, const struct monitor *m, json_t *take)
{
	struct keys keys = keys_of(r, m);

	take = replace(take, hide_in_value(&(struct walk){r, &keys, false}, take, FOUND));
	keys_clear(&keys);
	return take;
}

json_t *shown_alerts(struct registry *r, json_t *take, bool keeps_identity)
{
	return replace(take, hide_in_value(&(struct walk){r, &(struct keys){}, keeps_identity},
				     take, UNRELATED));
}
