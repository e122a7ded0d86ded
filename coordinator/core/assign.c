// SPDX-License-Identifier: MIT
/*
 * Rendezvous hashing: each domain, and each probe in it, has a weight for the monitor, and the
 * heaviest ones win. They are picked one after the other, those with an available probe first. With
 * at most SEATS_MAX winners this needs neither sorting nor memory.
 */
#include "coordinator/core/assign.h"

/* The finalizer of splitmix64: each bit of the input affects all bits of the output. */
static uint64_t mix(uint64_t x)
{
	x += 0x9e3779b97f4a7c15U;
	x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9U;
	x = (x ^ (x >> 27)) * 0x94d049bb133111ebU;
	return x ^ (x >> 31);
}

static uint64_t weigh(uint64_t monitor_hash, uint64_t what)
{
	return mix(monitor_hash ^ mix(what));
}

/* For equal weights, which in practice means equal hashes, the number itself decides. */
bool assign_is_heavier(uint64_t monitor_hash, uint64_t a, uint64_t b)
{
	uint64_t weight_a = weigh(monitor_hash, a), weight_b = weigh(monitor_hash, b);

	return weight_a != weight_b ? weight_a > weight_b : a > b;
}

int assign_domains(const struct candidate *c, size_t n)
{
	int domains = 0;

	for (size_t i = 0; i < n; i++) {
		size_t j = 0;
		while (c[j].domain != c[i].domain)
			j++;
		domains += j == i;
	}
	return domains;
}

/* ---- which domains get a seat */

struct chosen {
	const struct candidate *first[SEATS_MAX]; /* the first voter of each domain */
	int n;
};

static int chosen_find(const struct chosen *chosen, uint64_t domain)
{
	for (int i = 0; i < chosen->n; i++)
		if (chosen->first[i]->domain == domain)
			return i;
	return -1;
}

/*
 * A region can have probes at several providers, so spreading the seats is a bipartite matching of
 * domains and providers. It is found by augmenting paths, with a limit of seats per provider that
 * rises only when no domain fits any more.
 */
struct search {
	uint64_t monitor_hash;
	const struct candidate *c;
	size_t n;
	struct chosen *chosen;
	bool available; /* only available probes are considered, and the limit applies */
	int limit;
	/* The providers at their limit that were tried. Each has a seat, so the room suffices. */
	uint64_t full[SEATS_MAX];
	int n_full;
};

static bool is_considered(const struct search *s, const struct candidate *c)
{
	for (int i = 0; i < s->n_full; i++)
		if (s->full[i] == c->provider)
			return false;
	return c->available || !s->available;
}

/* The heaviest probe in the heaviest domain that is not chosen yet; NULL: none is left. */
static const struct candidate *best_domain(const struct search *s)
{
	const struct candidate *best = NULL;

	for (const struct candidate *c = s->c; s->n > 0 && c < s->c + s->n; c++) {
		if (!is_considered(s, c) || chosen_find(s->chosen, c->domain) >= 0)
			continue;
		if (!best || (c->domain == best->domain ? assign_is_heavier(s->monitor_hash,
								  c->hash, best->hash)
							: assign_is_heavier(s->monitor_hash,
								  c->domain, best->domain)))
			best = c;
	}
	return best;
}

static const struct candidate *best_probe(const struct search *s, uint64_t domain)
{
	const struct candidate *best = NULL;

	for (const struct candidate *c = s->c; c < s->c + s->n; c++)
		if (c->domain == domain && is_considered(s, c) &&
			(!best || assign_is_heavier(s->monitor_hash, c->hash, best->hash)))
			best = c;
	return best;
}

/* Whether PROVIDER can take one more seat, if necessary after one of its domains has changed to a
 * probe at another provider. If not, it is noted as full. */
static bool make_room(struct search *s, uint64_t provider)
{
	const struct candidate **first = s->chosen->first, *other;
	int seats = 0;

	for (int i = 0; i < s->chosen->n; i++)
		seats += first[i]->provider == provider;
	if (provider == 0 || !s->available || seats < s->limit)
		return true;
	s->full[s->n_full++] = provider;
	for (int i = 0; i < s->chosen->n; i++) {
		while (first[i]->provider == provider &&
			(other = best_probe(s, first[i]->domain))) {
			if (make_room(s, other->provider)) {
				first[i] = other;
				return true;
			}
		}
	}
	return false;
}

/* Adds domains up to SEATS. Returns whether the limit has kept one out. */
static bool add_domains(struct search *s, int seats)
{
	const struct candidate *best;

	s->n_full = 0;
	while (s->chosen->n < seats && (best = best_domain(s))) {
		int n_full = s->n_full;
		if (!make_room(s, best->provider))
			continue;
		s->n_full = n_full; /* those on the path may be able to make room again */
		s->chosen->first[s->chosen->n++] = best;
	}
	return s->chosen->n < seats && s->n_full > 0;
}

static void choose_domains(uint64_t monitor_hash, const struct candidate *c, size_t n, int seats,
	struct chosen *chosen)
{
	struct search s = {.monitor_hash = monitor_hash,
		.c = c,
		.n = n,
		.chosen = chosen,
		.available = true,
		.limit = 1};

	chosen->n = 0;
	while (add_domains(&s, seats))
		s.limit++;
	s.available = false;
	add_domains(&s, seats);
}

/* ---- which seat each domain gets */

static const struct candidate *find_key(const struct candidate *c, size_t n, uint32_t key)
{
	for (size_t i = 0; i < n; i++)
		if (c[i].key == key)
			return &c[i];
	return NULL;
}

/* Orders CHOSEN by seat: a domain that had a seat keeps its number, and the others fill the gaps,
 * the heaviest first. */
static void number_seats(const struct candidate *c, size_t n, const struct assigned *previous,
	int n_previous, struct chosen *chosen)
{
	const struct candidate *at[SEATS_MAX];
	bool taken[SEATS_MAX] = {false}, placed[SEATS_MAX] = {false};

	for (int i = 0; i < n_previous; i++) {
		const struct candidate *was = find_key(c, n, previous[i].key);
		int which = was ? chosen_find(chosen, was->domain) : -1;
		int seat = previous[i].seat;
		if (which < 0 || placed[which] || seat < 0 || seat >= chosen->n || taken[seat])
			continue;
		at[seat] = chosen->first[which];
		taken[seat] = placed[which] = true;
	}
	int seat = 0;
	for (int i = 0; i < chosen->n; i++) {
		if (placed[i])
			continue;
		while (taken[seat])
			seat++;
		at[seat++] = chosen->first[i];
	}
	for (int i = 0; i < chosen->n; i++)
		chosen->first[i] = at[i];
}

/* ---- which probes vote for a seat */

static bool has_key(const struct assigned *out, int n, uint32_t key)
{
	for (int i = 0; i < n; i++)
		if (out[i].key == key)
			return true;
	return false;
}

static int fill_seat(uint64_t monitor_hash, const struct candidate *c, size_t n,
	const struct candidate *first, int per_seat, struct assigned *out)
{
	int filled = 0;

	out[filled++] = (struct assigned){.key = first->key};
	while (filled < per_seat) {
		const struct candidate *best = NULL;
		for (size_t i = 0; i < n; i++) {
			if (c[i].domain != first->domain || has_key(out, filled, c[i].key))
				continue;
			if (!best || c[i].available > best->available ||
				(c[i].available == best->available &&
					assign_is_heavier(monitor_hash, c[i].hash, best->hash)))
				best = &c[i];
		}
		if (!best)
			break;
		out[filled++] = (struct assigned){.key = best->key};
	}
	return filled;
}

int assign_seats(uint64_t monitor_hash, const struct candidate *c, size_t n, int seats,
	int per_seat, const struct assigned *previous, int n_previous, struct assigned *out,
	int *n_seats)
{
	struct chosen chosen;
	int voters = 0;

	choose_domains(monitor_hash, c, n, seats < SEATS_MAX ? seats : SEATS_MAX, &chosen);
	number_seats(c, n, previous, previous ? n_previous : 0, &chosen);
	for (int seat = 0; seat < chosen.n; seat++) {
		int filled =
			fill_seat(monitor_hash, c, n, chosen.first[seat], per_seat, out + voters);
		for (int i = 0; i < filled; i++)
			out[voters + i].seat = seat;
		voters += filled;
	}
	*n_seats = chosen.n;
	return voters;
}

/* ---- which seats are given to other probes */

int assign_replace(uint64_t monitor_hash, struct candidate *c, size_t n_candidates, int per_seat,
	const bool *replaced, struct assigned *out, int n, int n_seats)
{
	struct assigned by_right[VOTERS_MAX];
	bool any = false;

	for (int i = 0; i < n; i++) {
		by_right[i] = out[i];
		any |= replaced[i];
		for (size_t k = 0; replaced[i] && k < n_candidates; k++)
			if (c[k].key == out[i].key)
				c[k].available = false;
	}
	if (!any)
		return n;
	for (size_t k = 0; k < n_candidates; k++)
		if (c[k].barred && !has_key(by_right, n, c[k].key))
			c[k].available = false;
	int voters = assign_seats(
		monitor_hash, c, n_candidates, n_seats, per_seat, by_right, n, out, &n_seats);
	int all = voters;
	for (int i = 0; i < n; i++)
		if (replaced[i] && !has_key(out, voters, by_right[i].key))
			out[all++] = (struct assigned){
				.seat = by_right[i].seat, .key = by_right[i].key, .shadow = true};
	return all;
}

/* ---- when a probe checks */

int64_t assign_phase_ms(uint64_t monitor_hash, int seat, int n_seats, int64_t interval_ms)
{
	uint64_t base = mix(monitor_hash) % (uint64_t)interval_ms;
	int64_t offset = n_seats > 0 ? interval_ms * seat / n_seats : 0;

	return ((int64_t)base + offset) % interval_ms;
}

int64_t assign_next_in_ms(int64_t phase_ms, int64_t interval_ms, int64_t wall_ms)
{
	int64_t in_ms = (phase_ms - wall_ms) % interval_ms;

	return in_ms < 0 ? in_ms + interval_ms : in_ms;
}
