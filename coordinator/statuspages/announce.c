// SPDX-License-Identifier: MIT
/* Decides when subscribers get a mail. The announced state is committed with the mails, so a
 * restart neither repeats nor loses news. */
#include "coordinator/statuspages/mailing.h"

#include "coordinator/alerts/alerts.h"
#include "coordinator/coordinator.h"
#include "coordinator/notify/direct.h"
#include "coordinator/registry/maintenance.h"
#include "coordinator/statuspages/brand.h"
#include "coordinator/statuspages/markdown.h"
#include "coordinator/statuspages/markup.h"
#include "coordinator/statuspages/news.h"
#include "coordinator/verdicts/verdicts.h"
#include "proto/base/clock.h"
#include "proto/base/leaky_bucket.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/tick.h"
#include "quorate/duration.h"

#include <stdlib.h>
#include <string.h>

#define MAIL_BURST       6
#define MAIL_INTERVAL_MS (10 * MINUTE_MS)

static char *fill(const char *format, const char *first, const char *second)
{
	struct buf out;

	buf_init(&out, 8192);
	markup_fill(&out, format, first, second);
	return buf_take(&out);
}

static char *as_html(const char *text)
{
	struct buf out;

	buf_init(&out, MARKDOWN_HTML_MAX_BYTES(strlen(text)));
	markdown_put_plain(&out, text);
	return buf_take(&out);
}

/* The frame is added at delivery, so the outbox does not store a logo for each subscriber. Mail
 * programs keep only inline styles. */
static void add_frame(const struct view *v, struct direct_recipient *to)
{
	const char *color = v->page->color ? v->page->color : "#ffffff";
	char *footer = as_html(to->footer);
	struct buf out;

	buf_init(&out, 16384);
	markup_put(&out,
		"<!doctype html><html lang=\"%s\"><head><meta charset=\"utf-8\">"
		"<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">",
		words_of(v)->language);
	markup_between(&out, "<title>", v->title, "</title></head>");
	markup_put(&out,
		"<body style=\"margin:0;padding:12px;background:#f3f4f6\"><div role=\"main\" style=\"max-width:600px;margin:auto;"
		"background:#fff;color:#1b1f24;font:16px/1.5 system-ui,sans-serif;overflow-wrap:anywhere\">"
		"<h1 style=\"margin:0;padding:16px 20px;font-size:18px;border-bottom:1px solid #d9dce1;background:%.7s;color:%s\">",
		color, brand_text_color(color));
	if (v->page->logo)
		markup_put(&out,
			"<img src=\"cid:" DIRECT_IMAGE "\" alt=\"\" height=\"32\" "
			"style=\"max-width:100%%;vertical-align:middle;margin-right:12px\">");
	markup_between(&out, "", v->title, "</h1><div style=\"padding:4px 20px\">");
	to->html_header = buf_take(&out);
	to->html_footer = mem_printf(
		"<p style=\"border-top:1px solid #d9dce1;padding-top:16px;font-size:14px\">%s</p></div></div></body></html>\n",
		footer);
	to->image = mem_strdup(v->page->logo);
	free(footer);
}

/* The link does not contain the address of the page, which may change. */
static char *link_of(
	struct statuspages *s, const struct status_page *page, const struct subscriber *one)
{
	if (page->host)
		return mem_printf("https://%s" SUBSCRIPTION_PREFIX "%s", page->host, one->token);
	return mem_printf("%s" SUBSCRIPTION_PREFIX "%s", s->coordinator->conf.url, one->token);
}

static bool resolve(void *arg, const struct id *id, bool unconfirmed, struct direct_recipient *out)
{
	const struct subscriber *one = subscriber_find(arg, id);
	struct view v;

	if (!one || one->confirmed == unconfirmed ||
		subscriber_lacks_access(one, mailing_page(arg, one->mailing)))
		return false;
	view_begin(arg, mailing_page(arg, one->mailing), &v);
	char *link = link_of(arg, v.page, one);
	out->address = mem_strdup(one->address);
	out->footer = fill(
		unconfirmed ? words_of(&v)->confirm_footer : words_of(&v)->news_footer, link, NULL);
	add_frame(&v, out);
	out->unsubscribe_url = unconfirmed ? NULL : mem_strdup(link);
	free(link);
	view_clear(&v);
	return true;
}

static void submit(struct statuspages *s, struct store_batch *b, const struct view *v,
	const struct direct_mail *mail, const struct id *to, size_t n)
{
	char *channel = mailing_channel(v->page);

	direct_submit(s->coordinator->notify, b, channel, mail, to, n);
	free(channel);
}

void announce_confirmation(
	struct statuspages *s, const struct subscriber *one, struct store_batch *b)
{
	struct view v;

	view_begin(s, mailing_page(s, one->mailing), &v);
	char *subject = fill(words_of(&v)->confirm_subject, v.title, NULL),
	     *text = fill(words_of(&v)->confirm_text, v.title, NULL);
	char *words = as_html(text), *html = mem_printf("<p>%s</p>", words);
	submit(s, b, &v, &(struct direct_mail){v.title, subject, text, true, html}, &one->id, 1);
	free(words);
	free(html);
	free(subject);
	free(text);
	view_clear(&v);
}

/* ---- news */

static void send_news(struct statuspages *s, const struct mailing *m, const struct view *v,
	const struct news *news, struct store_batch *b)
{
	const struct direct_mail mail = {
		v->title, buf_text(&news->subject), buf_text(&news->text), false, news->html.data};
	struct id *to = mem_array(m->n_confirmed, sizeof(*to));
	size_t n = 0;

	for (const struct subscriber *one = m->subscribers; one; one = one->next)
		if (one->confirmed && !subscriber_lacks_access(one, v->page))
			to[n++] = one->id;
	log_info("statuspage.announced page=%s changes=%zu subscribers=%zu",
		log_quote(v->page->name), news->n, n);
	submit(s, b, v, &mail, to, n);
	free(to);
}

/* A whole view may have to wait for the store, so the announced state names the series. */
void announce_series(struct statuspages *s, const struct subscriber *one, struct store_batch *b)
{
	json_t *series = json_object_get(one->mailing->announced, "series"), *known;
	const char *key;
	struct news news;
	struct view v;

	view_begin(s, mailing_page(s, one->mailing), &v);
	v.series = mem_array(json_object_size(series) + 1, sizeof(const struct maintenance *));
	json_object_foreach (series, key, known) {
		struct id id;
		if (id_parse(key, &id) == -1)
			continue;
		const struct maintenance *mt =
			objects_get(s->coordinator->registry, &maintenance_type, &id);
		if (mt && mt->announce && mt->more && mt->every.n > 0)
			v.series[v.n_series++] = mt;
	}
	news_recall_series(&v, one->mailing->announced, &news);
	const struct direct_mail mail = {
		v.title, buf_text(&news.subject), buf_text(&news.text), false, news.html.data};
	if (news.n > 0 && v.page->email_channel)
		submit(s, b, &v, &mail, &one->id, 1);
	else
		store_submit_later(s->coordinator->store, b);
	news_clear(&news);
	view_clear(&v);
}

/* News waits for one more tick, since components often fail together. */
static bool is_due(struct mailing *m)
{
	bool gathered = m->gathering;

	m->gathering = true;
	return gathered && leaky_bucket_admit(&m->mail_debt_wall_ms, clock_wall_ms(), MAIL_BURST,
				   MAIL_INTERVAL_MS);
}

int64_t announce_held_until(const struct mailing *m)
{
	int64_t until_wall_ms = m->mail_debt_wall_ms - (MAIL_BURST - 1) * MAIL_INTERVAL_MS;

	return until_wall_ms > clock_wall_ms() ? until_wall_ms : 0;
}

/* A bit for each component. */
struct outages {
	uint32_t lasting; /* its outage is long enough, alone or with those before it */
	/* It may be between two outages of a crash loop, or fail some requests. */
	uint32_t resuming;
};

/* Routes, mutes and acknowledgements concern only the team. */
static struct outages find_outages(struct coordinator *c, const struct view *v)
{
	int64_t now_ms = clock_now_ms();
	struct outages out = {0};

	for (size_t i = 0; i < v->past->n_members; i++) {
		const struct page_member *member = &v->past->member[i];
		const struct registered *found = registry_monitor(c->registry, &member->id);
		int64_t since_wall_ms = UNSET;

		if (!found)
			continue;
		const struct outage o = alerts_outage(c->alerts, &member->id);
		int64_t wait_ms = news_wait_ms(&found->m, c->conf.wake_after_ms);
		if (outage_may_resume(&o, wait_ms, now_ms) || o.is_partial || o.partial_at_ms != 0)
			out.resuming |= member->components;
		if (verdicts_public_state(c->verdicts, &member->id, &since_wall_ms) != STATE_DOWN)
			continue;
		bool known = since_wall_ms != UNSET && since_wall_ms < v->now_wall_ms;
		if ((known ? v->now_wall_ms - since_wall_ms : 0) >= wait_ms ||
			outage_has_added_up(&o, wait_ms, now_ms))
			out.lasting |= member->components;
	}
	return out;
}

static void announce(struct statuspages *s, struct mailing *m, struct view *v)
{
	/* An outage that cannot be sent must not count as announced, or it would get a recovery. */
	const struct outages outages =
		v->page->email_channel ? find_outages(s->coordinator, v) : (struct outages){0};
	struct news news;

	/* An unknown condition neither begins an outage nor ends one. */
	for (size_t i = 0; i < v->n; i++)
		if (outages.resuming >> i & 1 && v->component[i].condition <= SLOW)
			v->component[i].condition = UNKNOWN;
	news_collect(v, outages.lasting, m->announced, &news);
	bool sends = news.n > 0 && v->page->email_channel;
	if (!sends)
		m->gathering = false;
	if (sends ? is_due(m) : !json_equal(news.announced, m->announced)) {
		struct store_batch *b = store_batch_new(s->coordinator->store);
		json_decref(m->announced);
		m->announced = json_incref(news.announced);
		m->gathering = false;
		mailing_store(m, b);
		if (sends)
			send_news(s, m, v, &news, b);
		else
			store_submit(s->coordinator->store, b, STORE_EVENTUALLY, NULL, NULL);
	}
	news_clear(&news);
}

static bool step(void *arg)
{
	struct statuspages *s = arg;
	struct mailing *m = s->mailings->next;
	struct view v;

	if (!m) {
		tick_set(&s->mailings->tick, MAILING_TICK_MS);
		return false;
	}
	s->mailings->next = m->hh.next;
	const struct status_page *page = mailing_page(s, m);
	mailing_sweep(s, m);
	if (page && m->n_confirmed > 0 && shown_refresh(shown_of(s, page))) {
		view_take(shown_of(s, page), &v);
		announce(s, m, &v);
		view_clear(&v);
	}
	return true;
}

static void tick_cb(void *arg)
{
	struct statuspages *s = arg;

	s->mailings->next = s->mailings->by_page;
	task_start(&s->mailings->task, s->coordinator->loop, step, s);
}

void announce_start(struct statuspages *s)
{
	timer_init(&s->mailings->tick, s->coordinator->loop, tick_cb, s);
	tick_set(&s->mailings->tick, MAILING_TICK_MS);
	if (s->coordinator->notify)
		direct_set_resolver(s->coordinator->notify, resolve, s);
}
