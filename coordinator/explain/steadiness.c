// SPDX-License-Identifier: MIT
#include "coordinator/explain/steadiness.h"

#include "quorate/duration.h"
#include "quorate/minmax.h"
#include "quorate/monitor.h"

#include <string.h>

#define HOURS        4095 /* the values of changed_hour other than 0 */
#define DECAY_PERIOD 16   /* results, after which each maximum loses a fifth */

/* ---- hashes */

static uint64_t mix(uint64_t hash, uint64_t word)
{
	hash = (hash ^ word) * UINT64_C(0x9e3779b97f4a7c15);
	return hash ^ hash >> 32;
}

/* Hashes TEXT, which may be NULL, up to the first of the characters in STOPS. */
static uint64_t mix_text(uint64_t hash, const char *text, const char *stops)
{
	size_t left = !text ? 0 : *stops ? strcspn(text, stops) : strlen(text);

	for (uint64_t word; left >= sizeof(word); text += sizeof(word), left -= sizeof(word)) {
		memcpy(&word, text, sizeof(word));
		hash = mix(hash, word);
	}
	uint64_t rest = left;

	while (left-- > 0)
		rest = rest << 8 | (unsigned char)text[left];
	return mix(hash, rest);
}

/* The expiry tells apart two certificates for the same name. */
static void hash_facts(const struct result *r, uint64_t hash[STEADY_FACT_COUNT])
{
	const struct hop *hop = r->hops.item;

	hash[STEADY_FIRST_ADDRESS] = mix_text(0, r->hops.n > 0 ? hop->address : r->address, "");
	hash[STEADY_LATER_ADDRESSES] = hash[STEADY_REDIRECTS] = 0;
	hash[STEADY_CERTIFICATES] = mix_text(
		mix(0, (uint64_t)r->certificate.not_after_wall_ms), r->certificate.subject, "");
	for (size_t i = 0; i < r->hops.n; i++) {
		if (i > 0)
			hash[STEADY_LATER_ADDRESSES] =
				mix_text(hash[STEADY_LATER_ADDRESSES], hop[i].address, "");
		hash[STEADY_CERTIFICATES] =
			mix_text(hash[STEADY_CERTIFICATES], hop[i].certificate_subject, "");
		hash[STEADY_REDIRECTS] = mix_text(hash[STEADY_REDIRECTS], hop[i].location, "?#");
	}
}

/* ---- facts */

static unsigned hour_of(int64_t now_ms)
{
	return (unsigned)(now_ms / HOUR_MS % HOURS) + 1;
}

static bool has_changed_lately(const struct steady_value *v, int64_t now_ms)
{
	return v->changed_hour != 0 && (hour_of(now_ms) + HOURS - v->changed_hour) % HOURS <= 24;
}

static void add_value(struct steady_value *v, uint16_t hash, bool is_scheduled, int64_t now_ms)
{
	if (v->results > 0 && v->hash != hash)
		v->changed_hour = hour_of(now_ms) & HOURS;
	else if (!has_changed_lately(v, now_ms))
		v->changed_hour = 0;
	if (v->results == 0 || v->hash != hash)
		v->results = 1;
	v->hash = hash;
	if (is_scheduled && v->results <= STEADY_RESULTS)
		v->results++;
}

static bool is_steady(const struct steady_value *v, int64_t now_ms)
{
	return v->results > STEADY_RESULTS && !has_changed_lately(v, now_ms);
}

bool steadiness_holds(const struct steadiness *s, enum steady_fact fact, int64_t now_ms)
{
	return is_steady(&s->fact[fact], now_ms);
}

/* ---- the pool of the first hop */

static uint8_t pool_member(uint64_t hash)
{
	return (uint8_t)((uint16_t)hash % UINT8_MAX + 1);
}

/* The first results show the members of a pool, so only a later new address is a change. */
static void grow_pool(struct steadiness *s, uint8_t member, int64_t now_ms)
{
	uint8_t *unused = memchr(s->pool, 0, sizeof(s->pool));

	if (!unused || s->pool_age.results > STEADY_RESULTS)
		s->pool_age.changed_hour = hour_of(now_ms) & HOURS;
	if (!unused)
		unused = memset(s->pool, 0, sizeof(s->pool));
	*unused = member;
	s->pool_age.results = s->pool_age.hash = 0;
}

/* An address that has only followed another one may belong to a long rotation, so it is no pool. */
static void add_to_pool(struct steadiness *s, uint64_t hash, bool is_scheduled, int64_t now_ms)
{
	if (!memchr(s->pool, pool_member(hash), sizeof(s->pool)))
		grow_pool(s, pool_member(hash), now_ms);
	else if (s->fact[STEADY_FIRST_ADDRESS].hash != (uint16_t)hash)
		s->pool_age.hash = 1;
	add_value(&s->pool_age, s->pool_age.hash, is_scheduled, now_ms);
}

bool steadiness_is_outside_pool(const struct steadiness *s, const char *endpoint, int64_t now_ms)
{
	return s->pool_age.hash == 1 && is_steady(&s->pool_age, now_ms) &&
	       !memchr(s->pool, pool_member(mix_text(0, endpoint, "")), sizeof(s->pool));
}

/* ---- times */

int64_t steadiness_phase_us(const struct phases *p, enum timed_phase phase)
{
	const int64_t us[TIMED_PHASE_COUNT] = {
		p->resolve_us, p->connect_us, p->tls_us, p->first_byte_us, p->transfer_us};

	return max_i64(us[phase], 0);
}

static void add_times(struct steadiness *s, const struct phases *p)
{
	s->timed_results = s->timed_results == UINT8_MAX ? DECAY_PERIOD : s->timed_results + 1;
	for (enum timed_phase phase = 0; phase < TIMED_PHASE_COUNT; phase++) {
		int64_t longest_ms = s->longest_ms[phase],
			ms = (steadiness_phase_us(p, phase) + 999) / 1000;
		if (s->timed_results % DECAY_PERIOD == 0)
			longest_ms -= longest_ms / 5;
		s->longest_ms[phase] = (uint16_t)min_i64(max_i64(longest_ms, ms), UINT16_MAX);
	}
}

int64_t steadiness_longest_ms(const struct steadiness *s, enum timed_phase phase)
{
	return s->timed_results < STEADY_RESULTS ? UNSET : max_i64(s->longest_ms[phase], 1);
}

/* ---- results */

void steadiness_add(struct steadiness *s, const struct result *r, bool is_fast, int64_t now_ms)
{
	uint64_t hash[STEADY_FACT_COUNT];

	hash_facts(r, hash);
	add_to_pool(s, hash[STEADY_FIRST_ADDRESS], r->round == 0, now_ms);
	for (enum steady_fact fact = 0; fact < STEADY_FACT_COUNT; fact++)
		add_value(&s->fact[fact], (uint16_t)hash[fact], r->round == 0, now_ms);
	if (is_fast && r->round == 0)
		add_times(s, &r->phases);
}

void steadiness_restart(struct steadiness *s)
{
	for (enum steady_fact fact = 0; fact < STEADY_FACT_COUNT; fact++)
		s->fact[fact].results = 0;
	memset(s->longest_ms, 0, sizeof(s->longest_ms));
	s->timed_results = 0;
	memset(s->pool, 0, sizeof(s->pool));
	s->pool_age.results = 0;
}

void steadiness_restart_changed(struct steadiness *s, const struct result *r)
{
	uint64_t hash[STEADY_FACT_COUNT];

	hash_facts(r, hash);
	for (enum steady_fact fact = 0; fact < STEADY_FACT_COUNT; fact++)
		if (s->fact[fact].hash != (uint16_t)hash[fact])
			s->fact[fact].results = 0;
}
