// SPDX-License-Identifier: MIT
/* Of ten thousand scheduled monitors few are checked at a time. The others are kept in a packed
 * form (packed.h). */
#include "probe/engine/check.h"

#include "probe/engine/memory.h"
#include "probe/engine/packed.h"
#include "probe/engine/rate_limit.h"
#include "probe/engine/revocation.h"
#include "probe/engine/unsupported.h"
#include "probe/net/net.h"
#include "proto/base/mem.h"
#include "proto/monitor/host_list.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/monitor_keys.h"

#include <stdlib.h>
#include <string.h>

static void note_credential(void *arg, const struct credential_place *at)
{
	struct job *job = arg;
	job->has_secrets = true;
	job->lacks_secret |= at->secret != NULL && *at->value == NULL;
}

/* A host whose monitor is invalid for this probe gets a job that reports so. */
static struct job *member_new(const struct job *whole, int i)
{
	struct problems problems = {};
	struct monitor one = {};
	char host[MONITOR_HOST_SIZE], *unsupported = NULL;

	if (monitor_copy_at_host(whole->monitor, i, &one, &problems) != 0) {
		json_t *wire = monitor_encode(whole->monitor, SCHEMA_WIRE);

		unsupported = unsupported_words(&problems);
		monitor_clear(&one);
		ensure(unsupported_read(wire, &one) == 0);
		json_decref(wire);
	}
	struct job *job = job_new(&one, whole->assignment);

	monitor_host(whole->monitor, i, host);
	job->destination = place_of_host(host);
	job->unsupported = unsupported;
	job->is_member = true;
	return job;
}

/* This needs the whole monitor, so it cannot wait until job_rest() has stripped it. */
static void add_members(struct job *job)
{
	int n = monitor_count_hosts(job->monitor);

	job->members = mem_array((size_t)n + 1, sizeof(*job->members));
	for (int i = 0; i < n; i++)
		job->members[i] = member_new(job, i);
}

struct job *job_new(struct monitor *take, int64_t assignment)
{
	struct job *job = mem_alloc(sizeof(*job));
	job->refs = 1;
	job->monitor = mem_alloc(sizeof(*job->monitor));
	*job->monitor = *take;
	job->assignment = assignment;
	memset(take, 0, sizeof(*take));
	job->may_repeat = monitor_may_repeat_request(job->monitor);
	job->check_bytes = (uint32_t)memory_of_check(job->monitor);
	monitor_each_credential(job->monitor, "", note_credential, job);
	job->has_secrets |= monitor_has_url_keys(job->monitor);
	if (check_traits(job->monitor->type)->target == TARGET_HOST && job->monitor->target != NULL)
		job->literal = net_literal_new(job->monitor->target);
	if (monitor_has_other_hosts(job->monitor))
		add_members(job);
	return job;
}

static void job_free(struct job *job)
{
	for (int i = 0; job->members != NULL && job->members[i] != NULL; i++)
		job_drop(job->members[i]);
	free(job->members);
	job_unref(job->explains);
	monitor_clear(job->monitor);
	free(job->monitor);
	free(job->packed);
	free(job->average);
	free(job->fallback);
	free(job->destination);
	free(job->literal);
	free(job->unsupported);
	if (job->download != NULL)
		buf_clear(&job->download->body);
	free(job->download);
	mem_free_secret(job->access_token);
	free(job);
}

void job_inherit(struct job *to, struct job *from)
{
	ensure(to->average == NULL);
	to->usual_time = from->usual_time;
	to->average = from->average;
	from->average = NULL;
	to->needs_http2 = from->needs_http2;
	to->fallback = from->fallback;
	from->fallback = NULL;
	for (int i = 0; to->members && from->members && to->members[i] && from->members[i]; i++)
		job_inherit(to->members[i], from->members[i]);
}

/* ---- packing idle jobs */

/* Frees the parts of M that no check reads: names, labels, quorum and alert settings. */
static void strip_unused_fields(struct monitor *m)
{
	struct monitor check = {.id = m->id,
		.revision = m->revision,
		.organization = m->organization,
		.type = m->type,
		.target = m->target,
		.retargeted_wall_ms = UNSET,
		.interval_ms = m->interval_ms,
		.timeout_ms = m->timeout_ms,
		.request = m->request,
		.expect = m->expect,
		.steps = m->steps};
	m->organization = m->target = NULL;
	m->request = NULL;
	m->expect = NULL;
	m->steps = (struct list){0};
	monitor_clear(m);
	*m = check;
}

/* A monitor in one piece, as it is packed. */
struct flat_monitor {
	struct monitor m; /* without `request` and `expect` */
	struct request request;
	struct expect expect;
};

static void flatten(struct monitor *m, struct flat_monitor *out)
{
	strip_unused_fields(m);
	memcpy(&out->m, m, sizeof(*m));
	memcpy(&out->request, m->request, sizeof(out->request));
	memcpy(&out->expect, m->expect, sizeof(out->expect));
	out->m.request = NULL;
	out->m.expect = NULL;
}

/* A monitor with nothing but defaults, which others are compared with to store only the
 * differences. */
static const struct flat_monitor *default_monitor(void)
{
	static struct monitor m;
	static struct flat_monitor flat;
	if (flat.m.target != NULL)
		return &flat;
	struct problems problems = {0};
	json_t *in = json_pack("{ssssss}", "name", "-", "type", "http", "target", "http://a/");
	ensure(monitor_decode(in, SCHEMA_WIRE, "", &m, &problems) == 0);
	json_decref(in);
	flatten(&m, &flat);
	return &flat;
}

static void release_unpacked(struct job *job)
{
	free(job->monitor->request);
	free(job->monitor->expect);
	free(job->monitor);
	job->monitor = NULL;
}

static void unpack_monitor(struct job *job)
{
	struct flat_monitor flat;
	packed_open(job->packed, default_monitor(), sizeof(flat), &flat);
	flat.m.request =
		memcpy(mem_alloc(sizeof(flat.request)), &flat.request, sizeof(flat.request));
	flat.m.expect = memcpy(mem_alloc(sizeof(flat.expect)), &flat.expect, sizeof(flat.expect));
	job->monitor = memcpy(mem_alloc(sizeof(flat.m)), &flat.m, sizeof(flat.m));
}

void job_rest(struct job *job)
{
	struct flat_monitor flat;
	ensure(!job->rests && job->packed == NULL);
	for (int i = 0; job->members != NULL && job->members[i] != NULL; i++)
		job_rest(job->members[i]);
	flatten(job->monitor, &flat);
	job->packed = packed_new(&flat, default_monitor(), sizeof(flat));
	job->rests = true;
	if (job->refs == 1)
		release_unpacked(job);
}

struct job *job_ref(struct job *job)
{
	if (job->refs++ == job->rests)
		unpack_monitor(job);
	return job;
}

void job_unref(struct job *job)
{
	if (job == NULL)
		return;
	ensure(job->refs > job->rests);
	if (--job->refs == 0)
		job_free(job);
	else if (job->refs == job->rests)
		release_unpacked(job);
}

void job_drop(struct job *job)
{
	if (job == NULL)
		return;
	job_ref(job); /* unpacks the monitor, which job_free() clears */
	job->rests = false;
	job->refs--;
	job_unref(job);
}
