// SPDX-License-Identifier: MIT
#include "coordinator/verdicts/thresholds/failed_hosts.h"

#include "coordinator/explain/host_findings.h"
#include "coordinator/verdicts/compact_result.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

/* A host is reported again only after it has worked for this long, or it would flood a chat. */
#define REPORT_AGAIN_MS (60 * MINUTE_MS)
/* This also limits the messages about a name whose addresses keep changing. */
#define REPORTED_MAX ADDRESSES_MAX

/* The failed hosts of which the recipients of the open alert know. */
struct reported_hosts {
	struct reported_host {
		uint64_t name;        /* a hash */
		int64_t failed_at_ms; /* the newest failure; 0: the entry is unused */
	} item[REPORTED_MAX];
};

static const char *name_of(const struct family_finding *one)
{
	return one->host ? one->host : one->address ? one->address : "";
}

static const struct family_finding *find_host(const struct result *r, const char *name)
{
	const struct family_finding *one = r->addresses.item;

	for (size_t i = 0; i < r->addresses.n; i++)
		if (text_same(name_of(&one[i]), name))
			return &one[i];
	return nullptr;
}

static const struct alert *find_alert(const struct watched_monitor *wd, enum alert_kind kind)
{
	const struct alerts *a = wd->v->c->alerts;
	const char *case_id = wd->w->slot[kind].open ? alerts_case(a, kind, &wd->id) : nullptr;

	return case_id ? alerts_get(a, case_id) : nullptr;
}

/* ---- further failures */

static bool is_recent(const struct reported_host *one)
{
	return one->failed_at_ms != 0 && clock_now_ms() - one->failed_at_ms < REPORT_AGAIN_MS;
}

/* Returns the recent entry of NAME, or else one that can be reused; NULL: there is neither. */
static struct reported_host *find_entry(struct reported_hosts *all, const char *name)
{
	struct reported_host *unused = nullptr;

	for (struct reported_host *one = all->item; one < all->item + REPORTED_MAX; one++)
		if (!is_recent(one))
			unused = one;
		else if (one->name == hash_text(name))
			return one;
	return unused;
}

static struct reported_hosts *hosts_named_by(const struct alert *alert)
{
	struct reported_hosts *all = mem_alloc(sizeof(*all));
	json_t *observed = json_block_load(&alert->observed), *one;
	size_t i;

	json_array_foreach (json_object_get(observed, "addresses"), i, one)
		if (host_verdict(one) == VERDICT_DOWN && i < REPORTED_MAX)
			all->item[i] = (struct reported_host){
				hash_text(host_name_of(one)), clock_now_ms()};
	json_decref(observed);
	return all;
}

/* Down votes count only in a confirmed outage, since a blip must send no message. */
static bool has_quorum(const struct watched_monitor *wd, const char *name)
{
	const struct watch *w = wd->w;
	enum fate fates[VOTERS_MAX];
	struct tally tally;
	uint64_t seats = 0;

	(void)watch_explain(w, clock_now_ms(), fates, &tally);
	for (int i = 0; i < w->n_voters; i++) {
		struct expanded_result newest;
		if (fates[i] != FATE_COUNTED || !wd->evidence[i].compact ||
			(w->voter[i].scheduled.verdict == VERDICT_DOWN && !w->down))
			continue;
		compact_result_read(wd->evidence[i].compact, &wd->id, &newest);
		const struct family_finding *one = find_host(&newest.result, name);
		if (one && one->verdict == VERDICT_DOWN)
			seats |= UINT64_C(1) << w->voter[i].seat;
		expanded_result_clear(&newest);
	}
	return __builtin_popcountll(seats) >= w->rule.quorum.down;
}

/* Returns whether R confirms the failure of a host that was not reported. */
static bool add_failures(struct watched_monitor *wd, const struct result *r)
{
	const struct family_finding *one = r->addresses.item;
	bool has_new = false;

	for (size_t i = 0; i < r->addresses.n; i++) {
		const char *name = name_of(&one[i]);
		struct reported_host *entry = one[i].verdict == VERDICT_DOWN
						      ? find_entry(wd->reported_hosts, name)
						      : nullptr;
		if (!entry || (!is_recent(entry) && !has_quorum(wd, name)))
			continue;
		has_new |= !is_recent(entry);
		*entry = (struct reported_host){hash_text(name), clock_now_ms()};
	}
	return has_new;
}

/* Returns whether VOTER finds other hosts failing than in its previous result. */
static bool record_failed_hosts(struct watched_monitor *wd, int voter, const struct result *r)
{
	struct evidence *newest = &wd->evidence[voter];
	const struct family_finding *one = r->addresses.item;
	uint16_t before = newest->failed_hosts;

	newest->failed_hosts = 0;
	for (size_t i = 0; i < r->addresses.n; i++)
		if (one[i].verdict != VERDICT_UP)
			newest->failed_hosts += (uint16_t)(hash_text(name_of(&one[i])) *
							   (unsigned)(one[i].verdict + 1));
	return newest->failed_hosts != before;
}

void failed_hosts_report(struct watched_monitor *wd, int voter, const struct result *r)
{
	const struct alert *alert = find_alert(wd, ALERT_ADDRESSES);
	bool has_changed = record_failed_hosts(wd, voter, r);

	if (!alert)
		return;
	if (!wd->reported_hosts)
		wd->reported_hosts = hosts_named_by(alert);
	/* The down alert and its recovery name the hosts of an outage. */
	if ((wd->w->down || r->verdict != VERDICT_DOWN) && add_failures(wd, r) && !wd->w->down)
		carry_out_report_hosts(wd);
	else if (has_changed)
		carry_out_refresh_hosts(wd);
}

/* ---- alerts about one host */

static bool lacks_host_of(const struct alert *alert, const struct result *r)
{
	json_t *observed = json_block_load(&alert->observed), *about;
	bool lacks = false;
	size_t i;

	json_array_foreach (json_object_get(observed, "addresses"), i, about) {
		const struct family_finding *one = find_host(r, host_name_of(about));
		if (one && text_same(member_text(about, "reason"), alert->reason.code))
			lacks |= one->verdict == VERDICT_DOWN || one->verdict == VERDICT_NONE;
	}
	json_decref(observed);
	return lacks;
}

unsigned failed_hosts_unchecked_alerts(const struct watched_monitor *wd, const struct result *r)
{
	unsigned thresholds = 0;

	/* An outage of the whole monitor has its own rules, see outage.h. */
	if (r->addresses.n == 0 || r->verdict == VERDICT_DOWN)
		return 0;
	for (enum threshold t = 0; t < THRESHOLD_COUNT; t++) {
		const struct alert *alert = find_alert(wd, (enum alert_kind)(ALERT_SLOW + t));
		if (alert && r->severity[t] == SEVERITY_NONE && lacks_host_of(alert, r))
			thresholds |= 1U << t;
	}
	return thresholds;
}
