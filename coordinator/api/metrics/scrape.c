// SPDX-License-Identifier: MIT
/*
 * GET /metrics in Prometheus' text format 0.0.4. A scrape needs a key like every other reader
 * (`authorization:` in Prometheus' scrape configuration). Metrics that mean the same as the
 * blackbox exporter's have its names, with the labels monitor, probe and region; the others are
 * called quorate_….
 *
 * The monitors are an incremental task, so that the scrape of a large installation does not delay votes.
 */
#include "coordinator/api/metrics/scrape.h"
#include "coordinator/api/http/packed.h"
#include "coordinator/api/http/parts.h"
#include "coordinator/api/http/server.h"

#include "proto/base/clock.h"
#include "proto/base/gzip.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/version.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PART_BYTES     ((size_t)1024 * 1024)
#define STEP_BYTES     ((size_t)64 * 1024) /* written in less than a millisecond */
#define STRIDE         16                  /* monitors in a step */
#define READER_WAIT_MS 2

static const char content_type[] = "text/plain; version=0.0.4; charset=utf-8";

/* ---- the coordinator itself */

static void head(struct scrape *s, const char *name)
{
	metrics_put_head(s, coordinator_metric(name));
}

static void single(struct scrape *s, const char *name, int64_t value)
{
	head(s, name);
	metrics_put(s, "%s %" PRId64 "\n", name, value);
}

static void verdict_metrics(struct scrape *s, struct coordinator *c)
{
	struct verdict_counts n;

	verdicts_counts(c->verdicts, &n);
	head(s, "quorate_monitors");
	for (int state = 0; state <= STATE_MAINTENANCE; state++)
		metrics_put(s, "quorate_monitors{state=\"%s\"} %" PRId64 "\n",
			monitor_state_names[state], n.by_state[state]);
	head(s, "quorate_monitors_margin");
	metrics_put(s,
		"quorate_monitors_margin{margin=\"blind\"} %" PRId64 "\n"
		"quorate_monitors_margin{margin=\"0\"} %" PRId64 "\n"
		"quorate_monitors_margin{margin=\"1\"} %" PRId64 "\n"
		"quorate_monitors_margin{margin=\"more\"} %" PRId64 "\n",
		n.blind, n.margin_0, n.margin_1, n.margin_more);
	single(s, "quorate_sight_lost", n.sight_lost);
	single(s, "quorate_votes_total", n.votes);
	single(s, "quorate_bursts_total", n.bursts);
	single(s, "quorate_bursts_denied_total", n.bursts_denied);
	single(s, "quorate_second_opinions_total", n.opinions);
	single(s, "quorate_second_opinions_overruling_total", n.overruling_opinions);
	single(s, "quorate_transitions_total", n.transitions);
	single(s, "quorate_hold", n.held);
	single(s, "quorate_mass_flip", n.mass_flip);
	single(s, "quorate_alerts_open", (int64_t)alerts_count_open(c->alerts));
	head(s, "quorate_loop_lag_seconds");
	metrics_put(s, "quorate_loop_lag_seconds %.6f\n", (double)n.lag_us / 1e6);
}

static void probe_metrics(struct scrape *s, struct coordinator *c)
{
	struct fleet_facts facts;

	head(s, "quorate_probe_voting");
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		metrics_put(s, "quorate_probe_voting{probe=\"%s\",region=\"%s\"} %d\n", p->name,
			p->region, facts.standing == STANDING_VOTING);
	}
	head(s, "quorate_probe_spooled_results");
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		metrics_put(s,
			"quorate_probe_spooled_results{probe=\"%s\",region=\"%s\"} %" PRId64 "\n",
			p->name, p->region, facts.spooled);
	}
}

static void limit_metrics(struct scrape *s, struct coordinator *c)
{
	struct fleet_facts facts;

	head(s, "quorate_probe_held_back_seconds_total");
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		metrics_put(s,
			"quorate_probe_held_back_seconds_total{probe=\"%s\",region=\"%s\"} %.3f\n",
			p->name, p->region, (double)facts.held_ms / 1000);
	}
	head(s, "quorate_probe_refused_messages_total");
	for (struct probe *p = NULL; (p = registry_next_probe(c->registry, p));) {
		fleet_facts(c->fleet, p, &facts);
		metrics_put(s,
			"quorate_probe_refused_messages_total{probe=\"%s\",region=\"%s\"} %" PRId64
			"\n",
			p->name, p->region, facts.refused);
	}
}

static void link_metrics(struct scrape *s, struct coordinator *c)
{
	struct fleet_counts n;

	fleet_counts(c->fleet, &n);
	single(s, "quorate_link_sessions", n.sessions);
	single(s, "quorate_link_messages_total", n.messages);
	single(s, "quorate_link_invalid_messages_total", n.invalid_messages);
	single(s, "quorate_results_total", n.results);
	single(s, "quorate_results_duplicate_total", n.duplicate_results);
	single(s, "quorate_results_late_total", n.late_results);
	single(s, "quorate_results_foreign_total", n.foreign_results);
	single(s, "quorate_link_silent_sessions_total", n.silent_sessions);
	single(s, "quorate_results_unstored_total", n.unstored_results);
}

static void door_metrics(struct scrape *s, struct coordinator *c)
{
	struct door_counts n;

	if (!c->door)
		return;
	door_counts(c->door, &n);
	head(s, "quorate_door_connections");
	metrics_put(s,
		"quorate_door_connections{kind=\"stranger\"} %zu\n"
		"quorate_door_connections{kind=\"link\"} %zu\n"
		"quorate_door_connections{kind=\"api\"} %zu\n",
		n.strangers, n.links, n.api);
	single(s, "quorate_door_accepted_total", n.accepted);
	head(s, "quorate_door_ended_total");
	for (int i = 0; i < DOOR_END_COUNT; i++)
		metrics_put(s, "quorate_door_ended_total{why=\"%s\"} %" PRId64 "\n",
			door_end_names[i], n.ended[i]);
}

static void channel_metric(void *arg, const struct channel_facts *facts)
{
	struct scrape *s = arg;

	metrics_put(
		s, "quorate_channel_working{channel=\"%s\"} %d\n", facts->name, !facts->trouble);
}

static void store_metrics(struct scrape *s, struct coordinator *c)
{
	struct notify_counts n;

	head(s, "quorate_store_ok");
	metrics_put(s,
		"quorate_store_ok{what=\"state\"} %d\nquorate_store_ok{what=\"results\"} %d\n",
		!c->store_problem[STORE_PART_STATE], !c->store_problem[STORE_PART_RESULTS]);
	struct disk_space disk = store_disk(c->store);
	single(s, "quorate_store_disk_free_bytes", disk.free_bytes);
	single(s, "quorate_store_disk_bytes", disk.total_bytes);
	single(s, "quorate_store_results_queued", store_results_queued(c->store));
	single(s, "quorate_store_backlog_bytes", store_backlog_bytes(c->store));
	single(s, "quorate_backup_ok", !c->backup_problem);
	single(s, "quorate_standby_ok", !c->standby_problem);
	single(s, "quorate_from_memory", c->tells_from_memory);
	notify_counts(c->notify, &n);
	single(s, "quorate_outbox_pending", n.pending);
	single(s, "quorate_outbox_sent_total", n.sent);
	single(s, "quorate_outbox_failed_attempts_total", n.failed_attempts);
	single(s, "quorate_outbox_dead", n.dead);
	head(s, "quorate_channel_working");
	notify_each_channel(c->notify, channel_metric, s);
}

static void api_metrics(struct scrape *s, const struct api *api)
{
	struct api_counts n;

	if (!api)
		return;
	api_counts(api, &n);
	single(s, "quorate_api_requests_total", n.requests);
	head(s, "quorate_api_answers_total");
	for (int class = 2; class <= 5; class ++)
		metrics_put(s, "quorate_api_answers_total{class=\"%dxx\"} %" PRId64 "\n", class,
			n.answers[class]);
	single(s, "quorate_api_unauthorized_total", n.unauthorized);
	single(s, "quorate_api_connections", (int64_t)n.connections);
	single(s, "quorate_api_cut_total", n.cut);
	single(s, "quorate_api_streams", (int64_t)n.streams);
	single(s, "quorate_api_streams_dropped_total", n.streams_dropped);
}

/* ---- a scrape, turn by turn: first the monitors are looked at, then the text is written and sent */

static void scrape_free(void *arg)
{
	struct scrape *s = arg;

	task_stop(&s->task);
	timer_clear(&s->wait);
	buf_clear(&s->out);
	gzip_free(s->gzip);
	buf_clear(&s->labels);
	for (int f = 0; f < FAMILY_COUNT; f++)
		buf_clear(&s->samples[f]);
	free(s);
}

/* What only the operator sees. */
static void add_coordinator(struct scrape *s, struct coordinator *c)
{
	head(s, "quorate_info");
	metrics_put(s, "quorate_info{version=\"%s\"} 1\n", version_of_build);
	verdict_metrics(s, c);
	probe_metrics(s, c);
	limit_metrics(s, c);
	link_metrics(s, c);
	door_metrics(s, c);
	store_metrics(s, c);
	api_metrics(s, c->api);
}

/* Returns the bytes that are ready to be sent. */
static struct buf *encode(struct scrape *s)
{
	if (!s->gzip)
		return &s->out;
	gzip_add(s->gzip, buf_text(&s->out), s->out.size_bytes);
	buf_reset(&s->out);
	return gzip_output(s->gzip);
}

/* What is short is sent at once, with its length. */
static void send_rest(struct scrape *s)
{
	struct api_request *r = s->r;

	if (s->gzip) {
		(void)encode(s);
		buf_clear(&s->out);
		gzip_end(s->gzip, &s->out);
		s->gzip = NULL;
	}
	if (s->in_parts) {
		api_reply_part(r, content_type, &s->out);
		api_reply_last(r); /* frees S */
	} else {
		struct buf text = s->out;
		memset(&s->out, 0, sizeof(s->out));
		api_reply_parts(r, 200, content_type, &text, 1);
	}
}

static bool write_step(void *arg)
{
	struct scrape *s = arg;
	enum api_reader reader = api_reply_reader(s->r);

	if (reader == READER_SLOW) {
		timer_set(&s->wait, READER_WAIT_MS);
		return false;
	}
	if (reader == READER_GONE || !metrics_write_samples(s, s->out.size_bytes + STEP_BYTES)) {
		send_rest(s);
		return false;
	}
	struct buf *ready = encode(s);
	if (ready->size_bytes < PART_BYTES)
		return true;
	api_reply_part(s->r, content_type, ready);
	buf_expect(ready, PART_BYTES);
	s->in_parts = true;
	return true;
}

static void write_on(void *arg)
{
	struct scrape *s = arg;

	api_start_task(s->r, &s->task, write_step, s);
}

static void collected(struct scrape *s)
{
	if (s->overflow) {
		api_problem(s->r, 500, "too-large",
			"the labels of the monitors, or the samples of one metric, are larger than "
			"512 MiB",
			NULL);
		return;
	}
	single(s, "quorate_metrics_reduced_monitors", s->reduced);
	if (!s->r->scope)
		add_coordinator(s, s->r->coordinator);
	api_set_header(s->r, "Vary", "Accept-Encoding");
	if (packed_is_accepted(s->r)) {
		api_set_header(s->r, "Content-Encoding", "gzip");
		s->gzip = gzip_new_fast();
	}
	timer_set(&s->wait, 0); /* write_on() */
}

static bool scrape_step(void *arg)
{
	struct scrape *s = arg;
	struct registry *registry = s->r->coordinator->registry;
	struct registered *m = registry_next_monitor_in(registry, s->r->scope, &s->last);

	if (!m || s->overflow) {
		collected(s);
		return false;
	}
	for (int i = 0; m && i < STRIDE;
		i++, m = registry_follow_monitor_in(registry, s->r->scope, m)) {
		if (registry_sees(s->r->scope, m->m.organization))
			metrics_add_monitor(s, &m->m);
		s->last = m->m.id;
	}
	return true;
}

static void handle_metrics(struct api_request *r)
{
	struct scrape *s = mem_alloc(sizeof(*s));

	s->r = r;
	timer_init(&s->wait, r->coordinator->loop, write_on, s);
	buf_init(&s->out, FAMILY_MAX_BYTES);
	buf_init(&s->labels, FAMILY_MAX_BYTES);
	for (int f = 0; f < FAMILY_COUNT; f++)
		buf_init(&s->samples[f], FAMILY_MAX_BYTES);
	r->context = s;
	r->context_free = scrape_free;
	api_start_task(r, &s->task, scrape_step, s);
}

static const struct route routes[] = {
	{"GET", "/metrics", "getMetrics", ROLE_VIEWER, handle_metrics, .by_organization = true,
		.gives = "text", .statuses = "500", .summary = "Metrics for Prometheus."},
	{0},
};
const struct api_resource metrics_resource = {"coordinator", routes};
