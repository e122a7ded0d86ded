// SPDX-License-Identifier: MIT
/*
 * Only the accepted value is stored here. The new one is in the document of the alert `changed`,
 * and a person accepts it by closing that alert. So the acceptance is committed with the close, and
 * no crash can separate them.
 */
#include "coordinator/verdicts/thresholds/agreements.h"

#include "coordinator/alerts/cause_end.h"
#include "coordinator/explain/agreement_words.h"
#include "coordinator/registry/shown.h"
#include "proto/alert_closing.h"
#include "proto/base/clock.h"
#include "proto/base/dump.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"
#include "proto/seen.h"
#include "quorate/minmax.h"
#include "quorate/sentence.h"

#include <stdlib.h>
#include <string.h>

static struct comparison *find_comparison(const struct verdicts *v, const struct id *monitor)
{
	struct comparison *c;

	HASH_FIND(hh, v->comparisons, monitor, sizeof(*monitor), c);
	return c;
}

static void replace_json(json_t **slot, json_t *value)
{
	json_incref(value);
	json_decref(*slot);
	*slot = value;
}

enum agreement_alert agreements_alert_state(
	const struct verdicts *v, enum alert_kind kind, const struct id *monitor)
{
	if (alerts_case(v->c->alerts, kind, monitor))
		return AGREEMENT_OPEN;
	return alerts_dismissed_case(v->c->alerts, kind, monitor) ? AGREEMENT_DISMISSED
								  : AGREEMENT_NO_ALERT;
}

/* ---- the accepted value */

static void remove_stored(struct verdicts *v, const struct id *monitor)
{
	struct store_batch *b = store_batch_new(v->c->store);

	store_remove(b, STORE_ACCEPTED, monitor);
	store_submit(v->c->store, b, STORE_EVENTUALLY, NULL, NULL);
}

static void store_accepted(struct verdicts *v, const struct comparison *c)
{
	struct store_batch *b = store_batch_new(v->c->store);
	json_t *document =
		json_pack("{s:I, s:O}", "revision", (json_int_t)c->revision, "value", c->accepted);

	store_put(b, STORE_ACCEPTED, &c->id, NULL, document);
	store_submit(v->c->store, b, STORE_EVENTUALLY, NULL, NULL);
	json_decref(document);
}

static void accept_value(struct verdicts *v, struct comparison *c, json_t *value)
{
	replace_json(&c->accepted, value);
	c->a.accepted = seen_hash_in(value);
	store_accepted(v, c);
	log_info("monitor.accepted name=%s hash=%s",
		log_quote(shown_monitor(&registry_monitor(v->c->registry, &c->id)->m)->name),
		member_text(value, "hash"));
}

static void forget_accepted(struct verdicts *v, struct comparison *c)
{
	if (c->accepted)
		remove_stored(v, &c->id);
	replace_json(&c->accepted, NULL);
	c->a.accepted = (struct seen_hash){{0}};
}

static void load_accepted(void *arg, const struct id *id, const json_t *document)
{
	struct comparison *c = find_comparison(arg, id);
	const json_t *value = json_object_get(document, "value");
	struct seen_hash hash = seen_hash_in(value);

	/*
	 * Drop a value that no longer applies. One remains if the coordinator stopped after
	 * committing a change of the monitor, but before removing the value.
	 */
	if (!c || !c->rule.changed || !seen_hash_is_set(&hash) ||
		c->revision != json_integer_value(json_object_get(document, "revision"))) {
		remove_stored(arg, id);
		return;
	}
	c->accepted = json_deep_copy(value);
	c->a.accepted = hash;
}

void agreements_load(struct verdicts *v)
{
	if (store_each(v->c->store, STORE_ACCEPTED, load_accepted, v) == -1)
		log_error(
			"agreements.load detail=\"the accepted values cannot be read, and the next agreed ones replace them\"");
}

void agreements_restore(struct verdicts *v, const struct alert *alert)
{
	const struct id monitor = alert->monitor.id;
	struct comparison *c = find_comparison(v, &monitor);
	json_t *observed = json_block_load(&alert->observed),
	       *value = json_object_get(observed, "seen");

	if (!c || (alert->kind == ALERT_CHANGED && (!c->accepted || !value))) {
		alerts_withdraw(v->c->alerts, alert->kind, &monitor, CLOSED_MONITOR_CHANGED);
	} else if (alert->kind == ALERT_CHANGED) {
		c->announced = json_incref(value);
		c->a.announced = seen_hash_in(value);
	}
	json_decref(observed);
}

/* ---- adding, changing and removing monitors */

static void forget_voters(struct comparison *c)
{
	free(c->a.voter);
	c->a = (struct agreement){.accepted = c->a.accepted,
		.announced = c->a.announced,
		.alternating = c->a.alternating};
	replace_json(&c->seen, NULL);
}

static void comparison_free(struct verdicts *v, struct comparison *c)
{
	HASH_DEL(v->comparisons, c);
	forget_voters(c);
	json_decref(c->accepted);
	json_decref(c->announced);
	free(c);
}

void agreements_remove(struct verdicts *v, const struct id *monitor)
{
	struct comparison *c = find_comparison(v, monitor);

	if (!c)
		return;
	forget_accepted(v, c);
	comparison_free(v, c);
}

/*
 * Hashes the request of M and the part of the response that it compares. The schedule, regions and
 * thresholds are omitted.
 */
static void hash_value_options(const struct monitor *m, uint8_t hash[SHA256_DIGEST_LENGTH])
{
	static const char *const paths[] = {
		"type", "target", "request", "steps", "expect.same", "expect.follow"};
	json_t *all = schema_encode(&monitor_schema, SCHEMA_WIRE | SCHEMA_FULL, m),
	       *source = json_object();

	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		json_object_set_new(source, paths[i], json_deep_copy(value_at(all, paths[i])));
	char *text = dump_json(source, JSON_COMPACT | JSON_SORT_KEYS);
	ensure(text);
	SHA256((const unsigned char *)text, strlen(text), hash);
	free(text);
	json_decref(source);
	json_decref(all);
}

/* Updates C to the revision of M. Returns false if that revision compares a different value. */
static bool try_update_revision(struct verdicts *v, struct comparison *c, const struct monitor *m)
{
	uint8_t source[SHA256_DIGEST_LENGTH];

	if (c->revision == m->revision)
		return true;
	hash_value_options(m, source);
	if (memcmp(source, c->source, sizeof(source)) != 0)
		return false;
	c->revision = m->revision;
	c->a.differs = (struct damper){0};
	if (c->accepted)
		store_accepted(v, c);
	return true;
}

void agreements_update_monitor(struct verdicts *v, const struct registered *entry)
{
	const struct monitor *m = &entry->m;
	struct comparison *c = find_comparison(v, &m->id);
	bool starts_over = c && !try_update_revision(v, c, m);

	if (c && (starts_over || !m->alert.changed)) {
		alerts_withdraw(v->c->alerts, ALERT_CHANGED, &m->id, CLOSED_MONITOR_CHANGED);
		forget_accepted(v, c);
	}
	if (starts_over) {
		alerts_withdraw(v->c->alerts, ALERT_DIFFERS, &m->id, CLOSED_MONITOR_CHANGED);
		comparison_free(v, c);
		c = NULL;
	}
	if (!same_rule_is_set(&m->expect->same))
		return;
	if (!c) {
		c = mem_alloc(sizeof(*c));
		c->id = m->id;
		c->revision = m->revision;
		hash_value_options(m, c->source);
		HASH_ADD(hh, v->comparisons, id, sizeof(c->id), c);
	}
	c->rule = (struct agreement_rule){.changed = m->alert.changed,
		.differs_after_ms = m->alert.differs_after_ms != UNSET ? m->alert.differs_after_ms
								       : DIFFERS_AFTER_DEFAULT_MS};
	if (registry_is_checked(entry))
		return;
	forget_voters(c);
	if (c->announced && agreements_alert_state(v, ALERT_CHANGED, &m->id) == AGREEMENT_DISMISSED)
		accept_value(v, c, c->announced);
}

void agreements_clear(struct verdicts *v)
{
	struct comparison *c, *next;

	HASH_ITER (hh, v->comparisons, c, next)
		comparison_free(v, c);
}

/* ---- voters and their values */

static void update_voters(struct comparison *c, const struct watch *w)
{
	struct agreement old = c->a;
	json_t *seen = json_array();

	agreement_set_voters(
		&c->a, w, mem_array((size_t)w->n_voters + 1, sizeof(*old.voter)), clock_now_ms());
	for (int i = 0; i < w->n_voters; i++)
		json_array_append_new(seen, json_null());
	for (int k = 0; k < old.n_voters; k++) {
		int i = watch_find(w, old.voter[k].key);
		if (i >= 0)
			json_array_set(seen, (size_t)i, json_array_get(c->seen, (size_t)k));
	}
	free(old.voter);
	json_decref(c->seen);
	c->seen = seen;
}

struct comparison *agreements_get_comparison(const struct watched_monitor *wd)
{
	struct comparison *c = find_comparison(wd->v, &wd->id);

	if (c && !agreement_has_same_voters(&c->a, wd->w))
		update_voters(c, wd->w);
	return c;
}

void agreements_record_value(struct watched_monitor *wd, uint32_t key, const struct vote *vote,
	const struct seen_value *seen)
{
	struct comparison *c = agreements_get_comparison(wd);
	int i = c ? watch_find(wd->w, key) : -1;

	/*
	 * Ignore a result that is not the voter's newest, such as a late one of a confirmation
	 * round.
	 */
	if (i < 0 || wd->w->voter[i].scheduled.started_at_ms != vote->started_at_ms)
		return;
	if (agreement_record_value(&c->a, wd->w, i, seen, clock_now_ms()))
		json_array_set_new(c->seen, (size_t)i, seen_encode(seen));
}

/* ---- alerts */

struct comparison_outcome {
	struct watched_monitor *wd;
	struct comparison *c;
	struct agreement_actions actions;
	json_t *agreed; /* borrowed; NULL: no value has a majority */
	int64_t now_ms;
};

/*
 * Returns the votes, and marks those that support an alert of KIND. Notifications list these under
 * "Seen from".
 */
static json_t *marked_votes(const struct comparison_outcome *o, enum alert_kind kind)
{
	json_t *votes = evidence_votes(o->wd, 0, o->now_ms);
	struct seen_hash agreed =
		kind == ALERT_CHANGED ? o->c->a.announced : seen_hash_in(o->agreed);

	for (int i = 0; i < o->c->a.n_voters; i++) {
		json_t *vote = json_array_get(votes, (size_t)i);
		if (o->actions.view.counts[i] && seen_hash_equal(&o->c->a.voter[i].value,
							 &agreed) == (kind == ALERT_CHANGED))
			json_object_update_missing_new(
				vote, json_pack("{s:{s:s}}", "crossed", alert_kind_names[kind],
					      severity_names[SEVERITY_WARNING]));
	}
	return votes;
}

/*
 * Completes F, and opens, changes or closes the alert according to STEP. Releases TEXT and the JSON
 * in F.
 */
static void apply_alert_step(const struct comparison_outcome *o, enum alert_step step,
	struct alert_facts *f, json_t *text)
{
	const struct monitor *m = &o->wd->entry->m;
	struct alerts *alerts = o->wd->v->c->alerts;

	f->severity = SEVERITY_WARNING;
	f->subject = m->id;
	f->organization = m->organization;
	f->monitor = carry_out_monitor_json(m);
	f->labels = carry_out_labels_json(m);
	f->quorum = json_null();
	f->votes = step == ALERT_STEP_CLOSE ? evidence_votes(o->wd, 0, o->now_ms)
					    : marked_votes(o, f->kind);
	f->reason_text = json_string_value(text);
	if (step == ALERT_STEP_CLOSE)
		revised_withdraw_if_edited(o->wd, f->kind, o->now_ms);
	if (step == ALERT_STEP_OPEN)
		(void)alerts_raise(alerts, f);
	else if (step == ALERT_STEP_CHANGE)
		alerts_change(alerts, f);
	else
		alerts_resolve(alerts, f);
	json_decref(f->monitor);
	json_decref(f->labels);
	json_decref(f->votes);
	json_decref(f->observed);
	json_decref(text);
}

static void publish_differs(const struct comparison_outcome *o)
{
	json_t *seats = agreement_evidence_seats(o->wd, o->c, &o->actions.view);
	bool opens = o->actions.differs == ALERT_STEP_OPEN;
	struct alert_facts facts = {.kind = ALERT_DIFFERS,
		.reason_code = "same.differs",
		.started_wall_ms = opens ? clock_to_wall_ms(o->actions.differs_since_ms) : UNSET,
		.ended_wall_ms = clock_to_wall_ms(o->c->a.differs.fell_at_ms)};

	apply_alert_step(o, o->actions.differs, &facts,
		agreement_sentence(seats, o->wd->w->rule.quorum.seats));
	json_decref(seats);
}

static void publish_changed(const struct comparison_outcome *o)
{
	struct comparison *c = o->c;
	json_t *value = o->actions.same_value ? c->announced : o->agreed;
	char *new = agreement_quote(value), *old = agreement_quote(c->accepted);
	bool opens = o->actions.changed == ALERT_STEP_OPEN;
	struct alert_facts facts = {.kind = ALERT_CHANGED,
		.reason_code = "same.changed",
		.started_wall_ms = opens ? clock_to_wall_ms(c->a.candidate_since_ms) : UNSET,
		/* The null fields are required in every "observed". */
		.observed = json_pack("{s:n, s:n, s:n, s:n, s:n, s:n, s:n, s:O, s:O}", "status",
			"value", "body_excerpt", "certificate", "ping", "dns", "hops", "seen",
			value, "accepted", c->accepted)};

	replace_json(&c->announced, value);
	apply_alert_step(o, o->actions.changed, &facts,
		c->a.alternating ? json_sprintf(SAY_ALTERNATES, new, old)
				 : json_sprintf(SAY_VALUE_CHANGED, o->actions.view.agreeing,
					   o->wd->w->rule.quorum.seats, new, old));
	free(new);
	free(old);
}

/*
 * Whether two seats have different values now. A missing value, as after a restart, is no
 * difference.
 */
static bool sees_difference(const struct comparison_outcome *o)
{
	const struct seen_hash *first = NULL;

	for (int seat = 0; seat < o->wd->w->rule.quorum.seats; seat++) {
		int i = o->actions.view.speaker[seat];
		if (i < 0)
			continue;
		if (!first)
			first = &o->c->a.voter[i].value;
		if (!seen_hash_equal(first, &o->c->a.voter[i].value))
			return true;
	}
	return false;
}

json_t *agreements_describe_difference(struct watched_monitor *wd, json_t **votes)
{
	struct comparison_outcome o = {
		.wd = wd, .c = agreements_get_comparison(wd), .now_ms = clock_now_ms()};

	if (!o.c)
		return NULL;
	agreement_get_view(&o.c->a, wd->w, o.now_ms, &o.actions.view);
	if (!sees_difference(&o))
		return NULL;
	if (o.actions.view.agreed >= 0)
		o.agreed = json_array_get(o.c->seen, (size_t)o.actions.view.agreed);
	json_t *seats = agreement_evidence_seats(wd, o.c, &o.actions.view),
	       *text = agreement_sentence(seats, wd->w->rule.quorum.seats);
	*votes = marked_votes(&o, ALERT_DIFFERS);
	json_decref(seats);
	return text;
}

int64_t agreements_evaluate(struct watched_monitor *wd, int64_t now_ms, int64_t next_ms)
{
	struct comparison *c = agreements_get_comparison(wd);
	struct verdicts *v = wd->v;

	if (!c)
		return next_ms;
	struct comparison_outcome o = {.wd = wd, .c = c, .now_ms = now_ms};
	int64_t due_ms = agreement_tick(&c->a, &c->rule, wd->w,
		agreements_alert_state(v, ALERT_DIFFERS, &c->id),
		agreements_alert_state(v, ALERT_CHANGED, &c->id), now_ms, &o.actions);
	if (o.actions.view.agreed >= 0)
		o.agreed = json_array_get(c->seen, (size_t)o.actions.view.agreed);
	if (o.actions.accepted_announced || o.actions.accepted_agreed)
		accept_value(v, c, o.actions.accepted_agreed ? o.agreed : c->announced);
	if (o.actions.differs != ALERT_STEP_NONE)
		publish_differs(&o);
	if (c->a.differs.holds || sees_difference(&o))
		alerts_note_cause_end(v->c->alerts, ALERT_DIFFERS, &c->id,
			c->a.differs.holds ? c->a.differs.fell_at_ms : 0);
	if (o.actions.changed == ALERT_STEP_CLOSE && o.actions.accepted_agreed)
		alerts_withdraw(
			v->c->alerts, ALERT_CHANGED, &c->id, CLOSED_ACCEPTED_IN_MAINTENANCE);
	else if (o.actions.changed != ALERT_STEP_NONE)
		publish_changed(&o);
	return min_i64(due_ms, next_ms);
}
