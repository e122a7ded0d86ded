// SPDX-License-Identifier: MIT
/* Checks each anchor once, in the same way as the probe, and reports whether there are enough of
 * them to assess this machine's network. */
#include "probe/commands/doctor_internal.h"

#include "probe/selftest/anchor.h"
#include "probe/conf/bounds.h"
#include "proto/base/mem.h"

#include <stdlib.h>

struct doctor_anchor {
	struct doctor *d;
	const struct anchor *conf;
	char name[MONITOR_HOST_SIZE];
	struct seen_anchor seen;
	char *what; /* what was found */
	bool over;
};

struct doctor_anchors {
	struct policy policy;
	struct engine *engine;
	struct doctor_anchor anchor[ANCHORS_MAX];
	int n;
};

static void on_done(void *arg, struct job *job, struct result *r)
{
	struct doctor_anchor *a = arg;
	(void)job;
	a->seen.seen = self_test_classify(r, a->seen.name != NULL);
	a->what = a->seen.seen == SEEN_ANSWER
			  ? mem_printf("responds in %lld ms", (long long)r->duration_ms)
			  : mem_strdup(r->detail ? r->detail : reason_text_en(r->reason));
	a->over = true;
	doctor_done(a->d);
}

void doctor_anchors_begin(struct doctor *d)
{
	const struct anchor *conf = d->conf.anchors.item;
	if (!d->readable || !d->conf.anchors.n)
		return;
	struct doctor_anchors *all = d->anchors = mem_alloc(sizeof *all);
	struct engine_limits limits = bounds_limits(&d->conf);
	bounds_policy(&d->conf, &all->policy);
	all->engine = engine_new(d->loop, &all->policy, &limits);
	if (!all->engine)
		return;
	resolver_set_servers(engine_resolver(all->engine), &d->conf.name_servers);
	engine_set_proxies(all->engine, &d->conf.proxies);
	for (size_t i = 0; i < d->conf.anchors.n; i++) {
		struct doctor_anchor *a = &all->anchor[all->n++];
		a->d = d;
		a->conf = &conf[i];
		bool is_name = anchor_name(a->conf, a->name);
		a->seen = (struct seen_anchor){
			.family = anchor_family(a->conf), .name = is_name ? a->name : NULL};
		struct job *job = anchor_job(a->conf, ANCHOR_TIMEOUT_MS * 4);
		d->pending++;
		engine_run(all->engine, job, 0, on_done, a);
		job_unref(job);
	}
}

static void report_anchor(struct doctor *d, const struct doctor_anchor *a)
{
	bool ok = a->over && a->seen.seen == SEEN_ANSWER;
	doctor_add_finding(d, ok ? MARK_OK : MARK_WARN, "anchor", "%s (%s): %s",
		anchor_target(a->conf), self_part_names[a->seen.family],
		a->over ? a->what : "no answer");
	if (!ok)
		doctor_advise(d,
			"an anchor should always respond: choose another one in anchors:, unless this probe's network is faulty");
}

static void report_anchor_family(
	struct doctor *d, const struct seen_anchor *seen, int n, int family)
{
	int anchors = 0, answer = 0;
	for (int i = 0; i < n; i++) {
		anchors += seen[i].family == family;
		answer += seen[i].family == family && seen[i].seen == SEEN_ANSWER;
	}
	if (!self_test_has_enough_anchors(family, seen, n)) {
		doctor_add_finding(d, MARK_NOTE, "anchors",
			"%d for %s: the self-test does not run with fewer than %d", anchors,
			self_part_names[family], ANCHORS_MIN);
	} else if (3 * answer >= 2 * anchors) {
		doctor_add_finding(d, MARK_OK, "anchors", "%d of %d for %s respond", answer,
			anchors, self_part_names[family]);
	} else {
		doctor_add_finding(d, MARK_FAIL, "anchors",
			"%d of %d for %s respond: fewer than two thirds, so its votes do not count",
			answer, anchors, self_part_names[family]);
		doctor_advise(d, "repair this machine's network, or choose anchors that respond");
	}
}

void doctor_anchors_report(struct doctor *d)
{
	const struct doctor_anchors *all = d->anchors;
	struct seen_anchor seen[ANCHORS_MAX];
	if (!d->readable)
		return;
	if (!all) {
		doctor_add_finding(d, MARK_NOTE, "anchors",
			"not configured: the self-test relies on control queries, and does not run in a closed network (anchors: in the file)");
		return;
	}
	for (int i = 0; i < all->n; i++) {
		report_anchor(d, &all->anchor[i]);
		seen[i] = all->anchor[i].seen;
	}
	report_anchor_family(d, seen, all->n, SELF_TEST_IPV4);
	report_anchor_family(d, seen, all->n, SELF_TEST_IPV6);
	if (!self_test_has_enough_anchors(SELF_TEST_RESOLVER, seen, all->n))
		doctor_add_finding(d, MARK_NOTE, "anchors",
			"the resolver is not tested with fewer than %d names among them",
			NAMES_MIN);
}

void doctor_anchors_free(struct doctor *d)
{
	struct doctor_anchors *all = d->anchors;
	if (!all)
		return;
	engine_free(all->engine);
	policy_clear(&all->policy);
	for (int i = 0; i < all->n; i++)
		free(all->anchor[i].what);
	free(all);
}
