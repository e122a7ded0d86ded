// SPDX-License-Identifier: MIT
/*
 * The allowance of an organization for trials. Each quota of checks has a token bucket that holds
 * the checks of one minute, beside the scheduled ones. The buckets are kept in memory only.
 */
#include "coordinator/registry/internal.h"

#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/host_list.h"
#include "quorate/duration.h"
#include "quorate/minmax.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uthash.h>

#define CHARGES_MAX (2 + HOST_LIST_MAX)

/* A full bucket needs no entry. The table is in the order of the last charges. */
struct trial_bucket {
	int64_t full_at_ms;
	UT_hash_handle hh;
	char key[];
};

/* What a trial takes from one bucket. */
struct charge {
	const char *quota;
	int64_t refill_ms;
	char key[2 * URL_HOST_SIZE];
};

/* A trial that exceeds the whole quota takes a full bucket, so that it is possible at all. */
static int64_t refill_ms(int64_t checks, int64_t per_minute)
{
	return checks < per_minute ? (checks * MINUTE_MS + per_minute - 1) / per_minute : MINUTE_MS;
}

/* Returns the number of charges that it has written: 0 if the quota PER_MINUTE is not set. */
static size_t write_charge(struct charge *out, const struct monitor *m, const char *quota,
	const char *host, int64_t checks, int64_t per_minute)
{
	if (per_minute == UNSET)
		return 0;
	out->quota = quota;
	out->refill_ms = refill_ms(checks, per_minute);
	snprintf(out->key, sizeof(out->key), "%s %s %s", m->organization, quota, host);
	return 1;
}

static size_t list_charges(const struct registry *r, const struct monitor *m, int n_probes,
	struct charge out[CHARGES_MAX])
{
	const struct quotas quotas = quotas_of(r, m->organization);
	int64_t each = (int64_t)n_probes * check_rates_weight(m);
	struct limited_hosts hosts;

	if (n_probes == 0 || strcmp(m->organization, ORGANIZATION_DEFAULT) == 0)
		return 0;
	monitor_limited_hosts(m, &hosts);
	size_t n = write_charge(out, m, "checks", "", each * hosts.n, quotas.checks);

	for (int i = 0; i < hosts.n; i++)
		n += write_charge(
			&out[n], m, "checks_of_host", hosts.name[i], each, quotas.checks_of_host);
	if (check_traits(m->type)->needs_browser)
		n += write_charge(&out[n], m, "browser_checks", "", each, quotas.browser_checks);
	return n;
}

static struct trial_bucket *find_bucket(const struct registry *r, const char *key)
{
	struct trial_bucket *bucket;

	HASH_FIND_STR(r->trial_buckets, key, bucket);
	return bucket;
}

int64_t quota_trial_wait_ms(const struct registry *r, const struct monitor *m, int n_probes,
	int64_t now_ms, const char **quota)
{
	struct charge charges[CHARGES_MAX];
	size_t n = list_charges(r, m, n_probes, charges);
	int64_t longest_ms = 0;

	for (size_t i = 0; i < n; i++) {
		const struct trial_bucket *bucket = find_bucket(r, charges[i].key);
		int64_t wait_ms =
			bucket ? bucket->full_at_ms + charges[i].refill_ms - MINUTE_MS - now_ms : 0;

		if (wait_ms > longest_ms) {
			longest_ms = wait_ms;
			*quota = charges[i].quota;
		}
	}
	return longest_ms;
}

void quota_forget_trials(struct registry *r, int64_t now_ms)
{
	struct trial_bucket *bucket, *next;

	HASH_ITER (hh, r->trial_buckets, bucket, next) {
		if (bucket->full_at_ms > now_ms)
			return;
		HASH_DEL(r->trial_buckets, bucket);
		free(bucket);
	}
}

void quota_charge_trial(struct registry *r, const struct monitor *m, int n_probes, int64_t now_ms)
{
	struct charge charges[CHARGES_MAX];
	size_t n = list_charges(r, m, n_probes, charges);

	quota_forget_trials(r, now_ms);
	for (size_t i = 0; i < n; i++) {
		struct trial_bucket *bucket = find_bucket(r, charges[i].key);

		if (bucket) {
			HASH_DEL(r->trial_buckets, bucket);
		} else {
			bucket = mem_alloc(sizeof(*bucket) + strlen(charges[i].key) + 1);
			memcpy(bucket->key, charges[i].key, strlen(charges[i].key));
			bucket->full_at_ms = now_ms;
		}
		bucket->full_at_ms = max_i64(bucket->full_at_ms, now_ms) + charges[i].refill_ms;
		HASH_ADD_STR(r->trial_buckets, key, bucket);
	}
}
