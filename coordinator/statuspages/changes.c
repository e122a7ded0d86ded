// SPDX-License-Identifier: MIT
/* What people change: the settings of a page, its address, and its notices. Each change makes a whole new version of the page. */
#include "coordinator/statuspages/internal.h"

#include "coordinator/coordinator.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/fence.h"

#include <stdlib.h>
#include <string.h>

static void refuse_while_changing(struct statuspages *s, const char *name, struct problems *p)
{
	if (page_is_changing(s, name))
		problems_add(p, "name", "'%s' is being changed just now; try again", name);
}

/* A version of PAGE that is the change of its document. The caller clears it, or saves it. */
static struct status_page version(json_t *take_document)
{
	struct problems problems = {0};
	struct status_page out;

	ensure(schema_decode(&status_page_schema, SCHEMA_WIRE, take_document, &out, &problems) ==
		0);
	json_decref(take_document);
	return out;
}

static json_t *document_of(const struct status_page *page)
{
	return schema_encode(&status_page_schema, SCHEMA_WIRE, page);
}

/* ---- settings */

static void check_owner(struct status_page *page, const char *scope, struct problems *p)
{
	char *words;

	if (!page->organization && scope_is_wide(scope) && scope)
		problems_add(p, "organization", "missing; this key is for several organizations");
	else if (!page->organization)
		page->organization = mem_strdup(scope ? scope : ORGANIZATION_DEFAULT);
	if (!page->organization || registry_sees(scope, page->organization))
		return;
	words = scope_words(scope);
	problems_add(p, "organization", "this key is for organization '%s' only", words);
	free(words);
}

/* The host in the URL of the coordinator, or in one of its addresses, is for everything else that it has. */
static bool is_own_host(const struct coordinator *c, const char *host)
{
	const char *own = strstr(c->conf.url, "://");
	size_t n = strlen(host);
	bool found = own && strncmp(own + 3, host, n) == 0 && strchr(":/", own[3 + n]);

	for (size_t i = 0; i < c->conf.door_addresses.n; i++) {
		const char *address = c->conf.door_addresses.item[i];
		found |= strncmp(address, host, n) == 0 && strchr(":", address[n]);
	}
	return found;
}

/* The host decides what everybody gets who asks for it, so it is for those who manage what all organizations share. */
static void check_host(struct statuspages *s, const struct status_page *page,
	const struct status_page *old, const char *scope, struct problems *p)
{
	if (!page->host || (old && old->host && strcmp(old->host, page->host) == 0))
		return;
	if (scope)
		problems_add(p, "host", "only a key for all organizations may set it");
	if (is_own_host(s->coordinator, page->host))
		problems_add(
			p, "host", "'%.200s' is the address of the coordinator itself", page->host);
	for (const struct status_page *other = NULL; (other = statuspages_next(s, other));)
		if (other != old && other->host && strcmp(other->host, page->host) == 0)
			problems_add(
				p, "host", "'%.200s' belongs to another status page", page->host);
}

static void check_number(struct statuspages *s, const char *organization, struct problems *p)
{
	int all = 0, own = 0;

	for (const struct status_page *page = NULL; (page = statuspages_next(s, page)); all++)
		own += strcmp(page->organization, organization) == 0;
	if (own >= STATUS_PAGES_OWN_MAX || all >= STATUS_PAGES_MAX)
		problems_add(p, "", "there are %d status pages already, which is the most",
			own >= STATUS_PAGES_OWN_MAX ? own : all);
}

static void check(struct statuspages *s, struct status_page *page, const struct status_page *old,
	const char *scope, struct problems *p)
{
	struct registry *r = s->coordinator->registry;

	if (!page->organization && old)
		page->organization = mem_strdup(old->organization);
	check_owner(page, scope, p);
	if (p->total)
		return;
	if (registry_next_organization(r, NULL) &&
		!registry_knows_organization(r, page->organization))
		registry_organization_problem(r, "organization", page->organization, p);
	/* The name is in an address, so others may have it. They are not told whose it is. */
	if (old && strcmp(old->organization, page->organization) != 0)
		problems_add(p, "name", "there is a status page '%s' already", page->name);
	if (!old)
		check_number(s, page->organization, p);
	check_host(s, page, old, scope, p);
	status_page_check(r, page, scope, p);
	refuse_while_changing(s, page->name, p);
}

/* What a page keeps when its settings are replaced. */
static void keep(struct status_page *page, const struct status_page *old)
{
	json_t *document, *before = old ? document_of(old) : json_object();

	page->id = old ? old->id : id_new();
	page->created_wall_ms = old ? old->created_wall_ms : clock_wall_ms();
	if (old && old->address) {
		mem_set(&page->address, old->address);
	} else {
		free(page->address);
		page->address = mem_alloc(2 * STATUS_ADDRESS_BYTES + 1);
		rand_hex(page->address, STATUS_ADDRESS_BYTES);
	}
	document = document_of(page);
	if (json_object_get(before, "notices"))
		json_object_set(document, "notices", json_object_get(before, "notices"));
	schema_clear(&status_page_schema, page);
	*page = version(document);
	json_decref(before);
}

int statuspages_set(struct statuspages *s, const json_t *in, const char *scope, struct problems *p,
	registry_done_fn done, void *arg)
{
	const struct status_page *old = NULL;
	struct status_page page;

	if (schema_decode(&status_page_schema, SCHEMA_STRICT, in, &page, p) == 0) {
		old = statuspages_find(s, page.name);
		check(s, &page, old, scope, p);
	}
	if (p->total) {
		schema_clear(&status_page_schema, &page);
		return -1;
	}
	keep(&page, old);
	page_save(s, &page, false, done, arg);
	return 0;
}

int statuspages_move(struct statuspages *s, const struct status_page *page, struct problems *p,
	registry_done_fn done, void *arg)
{
	struct status_page moved;

	if (!page->hidden)
		problems_add(
			p, "private", "only a private page has an address that can be replaced");
	refuse_while_changing(s, page->name, p);
	if (p->total)
		return -1;
	moved = version(document_of(page));
	rand_hex(moved.address, STATUS_ADDRESS_BYTES);
	page_save(s, &moved, false, done, arg);
	return 0;
}

int statuspages_remove(struct statuspages *s, const struct status_page *page, struct problems *p,
	registry_done_fn done, void *arg)
{
	struct status_page last;

	refuse_while_changing(s, page->name, p);
	if (p->total)
		return -1;
	last = version(document_of(page));
	page_save(s, &last, true, done, arg);
	return 0;
}

void statuspages_refuse_removal(struct statuspages *s, const char *organization, struct problems *p)
{
	const struct status_page *page = NULL;

	while (s && (page = statuspages_next(s, page)))
		if (strcmp(page->organization, organization) == 0)
			problems_add(p, "name", "status page '%s' belongs to it; remove it first",
				page->name);
}

/* ---- notices */

/* The notice in NOTICES that is not over and has TITLE; NULL: none. OPEN gets how many are not over. */
static json_t *open_notice(json_t *notices, const char *title, int *open)
{
	json_t *notice, *found = NULL;
	size_t i;

	*open = 0;
	json_array_foreach (notices, i, notice) {
		if (json_object_get(notice, "ended_at"))
			continue;
		++*open;
		if (strcmp(json_string_value(json_object_get(notice, "title")), title) == 0)
			found = notice;
	}
	return found;
}

/* Makes room for another notice: the oldest that is over goes. */
static void make_room(json_t *notices)
{
	json_t *notice;
	size_t i;

	json_array_foreach (notices, i, notice)
		if (json_array_size(notices) >= STATUS_NOTICES_MAX &&
			json_object_get(notice, "ended_at")) {
			json_array_remove(notices, i);
			return;
		}
}

static json_t *begin_notice(json_t *notices, const char *title)
{
	struct id id = id_new();
	char text[ID_TEXT_SIZE];
	json_t *notice =
		json_pack("{s:s, s:s, s:[]}", "id", id_format(&id, text), "title", title, "texts");

	make_room(notices);
	json_array_append_new(notices, notice);
	return notice;
}

/* Adds what NOTE says to the page of DOCUMENT. */
static void add_note(json_t *document, const struct status_note *note, struct problems *p)
{
	json_t *notices = json_object_get(document, "notices"), *notice;
	char at[TIME_TEXT_SIZE];
	int open;

	if (!notices) {
		notices = json_array();
		json_object_set_new(document, "notices", notices);
	}
	notice = open_notice(notices, note->title, &open);
	if (!notice && open >= STATUS_NOTICES_OPEN)
		problems_add(p, "title",
			"there are %d notices that are not over, which is the most; end one first",
			open);
	if (!notice && p->total == 0)
		notice = begin_notice(notices, note->title);
	if (json_array_size(json_object_get(notice, "texts")) >= STATUS_TEXTS_MAX)
		problems_add(p, "text",
			"the notice has %d texts, which is the most; end it, and begin another one",
			STATUS_TEXTS_MAX);
	if (p->total)
		return;
	time_format(clock_wall_ms(), at);
	json_array_append_new(json_object_get(notice, "texts"),
		json_pack("{s:s, s:s}", "at", at, "text", note->text));
	if (note->ended)
		json_object_set_new(notice, "ended_at", json_string(at));
}

/* Saves the page of DOCUMENT, which is taken; or nothing if there are problems. */
static int save_document(struct statuspages *s, json_t *document, struct problems *p,
	registry_done_fn done, void *arg)
{
	struct status_page page;

	if (p->total) {
		json_decref(document);
		return -1;
	}
	page = version(document);
	page_save(s, &page, false, done, arg);
	return 0;
}

int statuspages_note(struct statuspages *s, const struct status_page *page, const json_t *in,
	struct problems *p, registry_done_fn done, void *arg)
{
	json_t *document = document_of(page);
	struct status_note note;

	refuse_while_changing(s, page->name, p);
	if (schema_decode(&status_note_schema, SCHEMA_STRICT, in, &note, p) == 0 && p->total == 0)
		add_note(document, &note, p);
	schema_clear(&status_note_schema, &note);
	return save_document(s, document, p, done, arg);
}

int statuspages_remove_notice(struct statuspages *s, const struct status_page *page,
	const struct id *id, struct problems *p, registry_done_fn done, void *arg)
{
	json_t *document = document_of(page), *notices = json_object_get(document, "notices");
	char text[ID_TEXT_SIZE];
	size_t i = 0;

	id_format(id, text);
	while (i < json_array_size(notices) &&
		strcmp(json_string_value(json_object_get(json_array_get(notices, i), "id")),
			text) != 0)
		i++;
	if (i == json_array_size(notices))
		problems_add(p, "notice", "there is no notice '%s' on the page", text);
	else
		json_array_remove(notices, i);
	refuse_while_changing(s, page->name, p);
	return save_document(s, document, p, done, arg);
}
