// SPDX-License-Identifier: MIT
/* The addresses of pages, and the lifetime of what is made of a page. */
#include "coordinator/statuspages/internal.h"

#include "coordinator/coordinator.h"
#include "coordinator/statuspages/mailing.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/url.h"

#include <stdlib.h>
#include <string.h>

/* A private page is called NAME-ADDRESS. Whoever guesses learns nothing, not even that there is a
 * page. */
const struct status_page *statuspages_at(struct statuspages *s, const char *key)
{
	const struct status_page *page =
		objects_named(s->coordinator->registry, &status_page_type, key);
	const char *dash = strrchr(key, '-');
	char *name;

	if (page && !page->hidden)
		return page;
	if (!dash || strlen(dash + 1) != 2 * (size_t)STATUS_ADDRESS_BYTES)
		return NULL;
	name = mem_strndup(key, (size_t)(dash - key));
	page = objects_named(s->coordinator->registry, &status_page_type, name);
	free(name);
	return page && page->hidden && page->address &&
			       bytes_equal(
				       page->address, dash + 1, 2 * (size_t)STATUS_ADDRESS_BYTES)
		       ? page
		       : NULL;
}

static char *key_of(const struct status_page *page)
{
	return page->hidden ? mem_printf("%s-%s", page->name, page->address)
			    : mem_strdup(page->name);
}

char *statuspages_url(struct statuspages *s, const struct status_page *page)
{
	char *key = key_of(page), *url;

	if (!page->host)
		url = mem_printf("%s/s/%s/", s->coordinator->conf.url, key);
	else if (page->hidden)
		url = mem_printf("https://%s/%s/", page->host, key);
	else
		url = mem_printf("https://%s/", page->host);
	free(key);
	return url;
}

static const struct status_page *page_of_host(struct statuspages *s, const char *host)
{
	char name[URL_HOST_SIZE];

	url_host(host, name);
	OBJECTS_FOREACH (
		s->coordinator->registry, &status_page_type, const struct status_page, page)
		if (page->host && host_same(page->host, name))
			return page;
	return NULL;
}

char *statuspages_mount(struct statuspages *s, const char *host, const char *path)
{
	const struct status_page *page = s && host ? page_of_host(s, host) : NULL;
	char *key, *out;
	size_t n;

	if (!page)
		return NULL;
	if (strncmp(path, SUBSCRIPTION_PREFIX, strlen(SUBSCRIPTION_PREFIX)) == 0)
		return mem_strdup(path);
	if (!page->hidden)
		return mem_printf("/s/%s%s", page->name, *path ? path : "/");
	key = key_of(page);
	n = strlen(key);
	out = path[0] == '/' && strncmp(path + 1, key, n) == 0 && strchr("/", path[1 + n])
		      ? mem_printf("/s%s", path)
		      : mem_strdup("/s/");
	free(key);
	return out;
}

/* ---- what is made of a page */

struct shown *shown_of(struct statuspages *s, const struct status_page *page)
{
	struct shown *shown;

	HASH_FIND_PTR(s->pages, &page, shown);
	if (!shown) {
		shown = mem_alloc(sizeof(*shown));
		shown->page = page;
		shown->all = s;
		HASH_ADD_PTR(s->pages, page, shown);
	}
	return shown;
}

static void reset(struct shown *shown)
{
	survey_leave(shown);
	past_free(shown->past);
	shown->past = NULL;
	files_forget(shown);
}

static void forget(struct statuspages *s, struct shown *shown)
{
	HASH_DEL(s->pages, shown);
	reset(shown);
	waits_call(shown);
	free(shown);
}

/* ---- previews */

const struct status_page *statuspages_add_preview(
	struct statuspages *s, const struct status_page *draft)
{
	struct status_page **slot = &s->preview[s->next_preview++ % PREVIEWS_MAX], *old = *slot;

	*slot = object_copy(&status_page_type, draft);
	(*slot)->id = id_new();
	if (old) {
		forget(s, shown_of(s, old));
		object_free(&status_page_type, old);
	}
	return *slot;
}

const struct status_page *statuspages_preview(struct statuspages *s, const struct id *id)
{
	for (size_t i = 0; i < PREVIEWS_MAX; i++)
		if (s->preview[i] && memcmp(&s->preview[i]->id, id, sizeof(*id)) == 0)
			return s->preview[i];
	return NULL;
}

/* ---- all pages */

/* Visitors who wait for a page that has changed go on waiting. */
static void on_registry(void *arg, enum registry_change change, void *page)
{
	struct statuspages *s = arg;
	struct shown *shown;

	if (change != CHANGED_STATUS_PAGE && change != REMOVED_STATUS_PAGE)
		return;
	struct mailing *mailing = mailing_find(s, page);
	if (mailing)
		mailing_sweep(s, mailing);
	HASH_FIND_PTR(s->pages, &page, shown);
	if (shown && change == CHANGED_STATUS_PAGE && shown->waits) {
		reset(shown);
		survey_start(shown);
	} else if (shown) {
		forget(s, shown);
	}
}

struct statuspages *statuspages_open(struct coordinator *coordinator)
{
	struct statuspages *s = mem_alloc(sizeof(*s));

	s->coordinator = coordinator;
	if (mailings_open(s) == -1) {
		log_error("statuspage.open error=\"the subscribers cannot be read\"");
		statuspages_close(s);
		return NULL;
	}
	registry_listen(coordinator->registry, on_registry, s);
	return s;
}

void statuspages_close(struct statuspages *s)
{
	struct shown *shown, *next;

	if (!s)
		return;
	HASH_ITER (hh, s->pages, shown, next) {
		while (shown->waits)
			status_wait_stop(shown->waits);
		forget(s, shown);
	}
	while (s->surveys) /* the store will not complete them any more */
		survey_free(s->surveys);
	for (size_t i = 0; i < PREVIEWS_MAX && s->preview[i]; i++)
		object_free(&status_page_type, s->preview[i]);
	mailings_close(s);
	free(s);
}
