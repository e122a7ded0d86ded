// SPDX-License-Identifier: MIT
#include "coordinator/alerts/causes.h"

#include "coordinator/alerts/acknowledge.h"
#include "coordinator/alerts/provider.h"
#include "coordinator/messages/cause.h"
#include "coordinator/registry/access/secret_urls.h"
#include "coordinator/registry/registry.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/monitor.h"

#include <stdlib.h>

#define COVER_URL_KIND "cover"
/* Claims per cover. This bounds the stored record; older claims are dropped. */
#define CLAIMS_MAX 16

/* ---- the index */

static const struct monitor *monitor_of_alert(
	const struct alerts *a, const struct open_alert *alert)
{
	const struct registered *entry =
		a->registry ? registry_monitor(a->registry, &alert->subject) : NULL;

	return entry ? &entry->m : NULL;
}

static void set_ring(
	struct alerts *a, struct open_alert *alert, enum cause_ring ring, const char *key)
{
	cause_index_set(&a->causes[ring], &alert->member[ring], alert, key);
}

/* Like set_ring(), among the alerts of one organization. */
static void set_organization_ring(
	struct alerts *a, struct open_alert *alert, enum cause_ring ring, const char *name)
{
	const char *organization = alert->doc.organization;
	char *key = *name && organization ? mem_printf("%s\n%s", organization, name) : NULL;

	set_ring(a, alert, ring, key);
	free(key);
}

void causes_index_by_host(struct alerts *a, struct open_alert *alert)
{
	char host[URL_HOST_SIZE], domain[URL_HOST_SIZE];

	cause_host(&alert->doc, monitor_of_alert(a, alert), host);
	cause_unresolved_domain(&alert->doc, domain);
	set_ring(a, alert, RING_HOST, host);
	set_organization_ring(a, alert, RING_OWN_HOST, host);
	set_organization_ring(a, alert, RING_OWN_DOMAIN, domain);
}

void causes_index_by_root(struct alerts *a, struct open_alert *alert, const struct id *root)
{
	char id[ID_TEXT_SIZE];

	if (!id_equal(&alert->root, root))
		set_ring(a, alert, RING_PARENT, id_format(root, id));
	alert->root = *root;
}

void causes_unindex(struct alerts *a, struct open_alert *alert)
{
	for (enum cause_ring ring = 0; ring < RING_COUNT; ring++)
		set_ring(a, alert, ring, NULL);
}

const char *causes_host(const struct open_alert *alert)
{
	return cause_index_key(&alert->member[RING_HOST]);
}

static enum cause_ring first_shared_ring(const struct open_alert *x, const struct open_alert *y)
{
	enum cause_ring ring = 0;

	while (ring < RING_COUNT &&
		(!x->member[ring].cause || x->member[ring].cause != y->member[ring].cause))
		ring++;
	return ring;
}

size_t causes_list_related_alerts(
	const struct open_alert *alert, struct open_alert **out, size_t max)
{
	size_t n = 0;

	for (enum cause_ring ring = 0; ring < RING_COUNT; ring++) {
		const struct cause_member *own = &alert->member[ring];
		for (const struct cause_member *m = own->next; m && m != own && n < max;
			m = m->next)
			if (first_shared_ring(alert, m->owner) == ring)
				out[n++] = m->owner;
	}
	return n;
}

/* ---- acknowledging a cause */

/* Acknowledgements and their covers never span organizations. */
static const char *scope_of(const struct alert *doc)
{
	return doc->organization;
}

struct causes causes_of(struct alerts *a, const struct open_alert *alert)
{
	const struct alert *doc = &alert->doc;
	const struct alert_traits *traits = alert_traits(alert->kind);
	char id[ID_TEXT_SIZE];
	struct causes c = {0};

	if (traits->subject != SUBJECT_MONITOR || !doc->organization || !doc->monitor.type)
		return c;
	const struct monitor *m = monitor_of_alert(a, alert);
	const char *reason = m ? cause_reason(doc) : doc->reason.code;
	if (*causes_host(alert) && reason)
		c.key[CAUSE_BY_ADDRESS] =
			mem_printf("%s\naddress %s\n%s", scope_of(doc), causes_host(alert), reason);

	const struct id *parent =
		a->condition ? a->condition(a->condition_arg, &alert->subject).parent : NULL;
	c.is_own_parent = !parent && (alert_carries_outage(a, alert) || traits->stands_for_down);
	if (parent || c.is_own_parent)
		c.key[CAUSE_BY_PARENT] = mem_printf("%s\nparent %s", scope_of(doc),
			id_format(parent ? parent : &alert->subject, id));
	return c;
}

void causes_clear(struct causes *c)
{
	for (int type = 0; type < CAUSE_TYPES; type++)
		free(c->key[type]);
}

/* ---- claims */

/*
 * Whether ONE has been paged, or is among the first recipients that its route will page. If WAKES
 * is false, the same test applies to being informed.
 */
static bool is_in_current_step(
	const struct planner_history *h, const struct planner_recipient *one, bool wakes)
{
	int64_t wall_ms = wakes ? one->wakes_wall_ms : one->at_wall_ms;

	for (size_t i = 0; i < h->n_recipients && wall_ms > h->run_wall_ms; i++) {
		const struct planner_recipient *other = &h->recipients[i];
		int64_t other_wall_ms = wakes ? other->wakes_wall_ms : other->at_wall_ms;
		if (other_wall_ms != 0 && other_wall_ms < wall_ms &&
			text_same(other->route, one->route))
			return false;
	}
	return wall_ms != 0;
}

/*
 * The key in a claim for a recipient that has not been paged yet. It includes the route, because
 * the same channel may be the first step of another team's route. The caller frees the key.
 */
static char *planned_recipient_key(const struct planner_recipient *one)
{
	return mem_printf("%s\n%s", one->channel, one->route ? one->route : "");
}

/*
 * A dry run of the planner without the customer's acknowledgement, so that a claim does not depend
 * on which alerts the customer has acknowledged.
 */
static void plan_ignoring_customer_ack(
	struct alerts *a, const struct open_alert *alert, struct planner_history *h)
{
	struct open_alert copy = *alert;

	copy.doc = provider_view(&alert->doc);
	alert_plan_dry_run(a, &copy, 0, h);
}

void causes_extend_claim(struct alerts *a, const struct open_alert *alert, json_t *claim)
{
	struct planner_history h;

	plan_ignoring_customer_ack(a, alert, &h);
	for (size_t i = 0; i < h.n_recipients; i++) {
		const struct planner_recipient *one = &h.recipients[i];
		char *name = one->notified && !one->unwoken ? mem_strdup(one->channel)
							    : planned_recipient_key(one);
		if (is_in_current_step(&h, one, one->wakes_wall_ms != 0))
			json_object_set_new(
				json_object_get(claim, "recipients"), name, json_true());
		free(name);
	}
	routing_clear_history(&h);
}

bool causes_claim_includes(struct alerts *a, const struct open_alert *alert, const json_t *claim)
{
	const json_t *names = json_object_get(claim, "recipients");
	struct planner_history h;
	bool wakes = false;

	if (!names)
		return true;
	plan_ignoring_customer_ack(a, alert, &h);
	for (size_t i = 0; i < h.n_recipients; i++)
		if (h.recipients[i].wakes_wall_ms != 0)
			wakes = true;
	bool claimed = h.n_recipients > 0;
	for (size_t i = 0; i < h.n_recipients && claimed; i++) {
		const struct planner_recipient *one = &h.recipients[i];
		char *planned = planned_recipient_key(one);
		claimed = !is_in_current_step(&h, one, wakes) ||
			  json_object_get(names, one->channel) || json_object_get(names, planned);
		free(planned);
	}
	routing_clear_history(&h);
	return claimed;
}

/* ---- covers */

static struct secret_urls *cover_table(const struct alerts *a)
{
	return a->registry ? registry_links(a->registry) : NULL;
}

/* An outage is critical even while its severity is unknown. */
static enum severity cover_severity(const struct open_alert *alert)
{
	return alert_traits(alert->kind)->relation == RELATION_OUTAGE ? SEVERITY_CRITICAL
								      : alert->doc.severity;
}

/*
 * A cause has one cover per severity, so that acknowledging a warning does not replace the cover of
 * an outage. The caller frees the key.
 */
static char *cover_key(const char *key, int severity)
{
	return mem_printf("%s\n%s", key, severity_names[severity]);
}

/*
 * Returns the unexpired claim before CLAIM, or NULL. Several teams may acknowledge one cause, so a
 * cover is a chain of claims, newest first.
 */
static json_t *earlier_claim(const json_t *claim)
{
	json_t *earlier = json_object_get(claim, "earlier");

	return value_int(earlier, "until", 0) > clock_wall_ms() ? earlier : NULL;
}

/*
 * Covers have their own quota, so that they do not use up the quota for URLs in notifications. The
 * caller frees the result.
 */
static char *cover_quota_owner(const struct alert *doc)
{
	return mem_printf("%s/" COVER_URL_KIND, scope_of(doc));
}

static bool has_covers(const struct alerts *a, const struct alert *doc)
{
	if (!cover_table(a) || !doc->organization)
		return false;
	char *owner = cover_quota_owner(doc);
	bool has_any = secret_urls_count(cover_table(a), owner) > 0;

	free(owner);
	return has_any;
}

static void put_cover(struct alerts *a, const struct alert *doc, const char *name, json_t *claim)
{
	struct store_batch *b = store_batch_new(a->store);
	char *owner = cover_quota_owner(doc);
	json_t *details = json_copy(claim), *last = details;
	const struct secret_url_use use = {
		COVER_URL_KIND, details, clock_wall_ms() + CAUSE_COVER_MS, owner};

	json_object_set_new(details, "until", json_integer(use.until_wall_ms));
	json_object_set_new(
		details, "earlier", secret_urls_find(cover_table(a), COVER_URL_KIND, name));
	for (int n = 1; n < CLAIMS_MAX && earlier_claim(last); n++)
		last = earlier_claim(last);
	json_object_del(last, "earlier");
	secret_urls_remove_secret(cover_table(a), b, name);
	if (secret_urls_count(cover_table(a), owner) < SECRET_URLS_PER_OWNER_MAX)
		secret_urls_note(cover_table(a), b, &use, name);
	store_submit_later(a->store, b);
	json_decref(details);
	free(owner);
}

/*
 * No parent cover is stored for the alert's own monitor: while it is down, the alerts of its
 * children are suppressed anyway.
 */
void causes_add_covers(struct alerts *a, const struct open_alert *alert, const struct causes *c,
	json_t *claim, json_t *seen)
{
	for (int type = 0; type < CAUSE_TYPES && cover_table(a); type++) {
		if (!c->key[type] || (type == CAUSE_BY_PARENT && c->is_own_parent))
			continue;
		char *name = cover_key(c->key[type], (int)cover_severity(alert));
		if (!json_object_get(seen, name))
			put_cover(a, &alert->doc, name, claim);
		json_object_set_new_nocheck(seen, name, json_true());
		free(name);
	}
}

static void find_cover(struct alerts *a, const struct open_alert *alert, const char *key,
	struct inherited_ack *ack)
{
	for (int severity = SEVERITY_CRITICAL; severity >= (int)cover_severity(alert); severity--) {
		char *name = cover_key(key, severity);
		json_t *details = secret_urls_find(cover_table(a), COVER_URL_KIND, name);
		for (const json_t *claim = details; claim; claim = earlier_claim(claim)) {
			bool by_customer = json_is_true(json_object_get(claim, "customer"));
			if ((ack->by && (by_customer || !ack->by_customer)) ||
				!causes_claim_includes(a, alert, claim))
				continue;
			free(ack->by);
			*ack = (struct inherited_ack){
				.by = mem_strdup(value_text(claim, "by", NULL)),
				.by_customer = by_customer};
		}
		json_decref(details);
		free(name);
	}
}

void causes_find_cover(struct alerts *a, const struct open_alert *alert, struct inherited_ack *ack)
{
	if (!has_covers(a, &alert->doc))
		return;
	struct causes c = causes_of(a, alert);
	for (int type = 0; type < CAUSE_TYPES; type++)
		if (c.key[type])
			find_cover(a, alert, c.key[type], ack);
	causes_clear(&c);
}

bool causes_has_reported_outage(const struct open_alert *alert)
{
	return cause_is_outage(&alert->doc) &&
	       alert->doc.changed_wall_ms >= alert->doc.down_since_wall_ms;
}

static bool waits_to_report_outage(const struct open_alert *alert, const struct outage *o)
{
	return alert->kind == o->view && o->clock.failing_at_ms != 0 &&
	       !causes_has_reported_outage(alert);
}

bool causes_report_outages_while_covered(
	struct alerts *a, const struct open_alert *alert, const struct outage *o)
{
	struct open_alert *members[CAUSE_VISITS_MAX];

	if (!a->invite || !waits_to_report_outage(alert, o) || !has_covers(a, &alert->doc))
		return false;
	size_t n = causes_list_related_alerts(alert, members, CAUSE_VISITS_MAX);
	for (size_t i = 0; i < n; i++) {
		const struct alert *doc = &members[i]->doc;
		if (doc->acknowledged.wall_ms > clock_wall_ms() - CAUSE_COVER_MS &&
			text_same(scope_of(doc), scope_of(&alert->doc))) {
			a->invite(a->condition_arg, &members[i]->subject, false);
			return true;
		}
	}
	return false;
}

void causes_remove_covers(struct alerts *a, const struct open_alert *alert)
{
	if (!cover_table(a))
		return;
	struct store_batch *b = store_batch_new(a->store);
	struct causes c = causes_of(a, alert);

	for (int type = 0; type < CAUSE_TYPES; type++)
		for (int severity = 0; c.key[type] && severity <= SEVERITY_CRITICAL; severity++) {
			char *name = cover_key(c.key[type], severity);
			secret_urls_remove_secret(cover_table(a), b, name);
			free(name);
		}
	causes_clear(&c);
	store_submit_later(a->store, b);
}

void causes_forget_person(struct alerts *a, const char *by)
{
	if (!cover_table(a))
		return;
	struct store_batch *b = store_batch_new(a->store);
	json_t *covers = secret_urls_all(cover_table(a), COVER_URL_KIND), *details;
	size_t i;

	json_array_foreach (covers, i, details)
		for (const json_t *claim = details; claim; claim = earlier_claim(claim))
			if (text_same(value_text(claim, "by", NULL), by))
				secret_urls_remove(cover_table(a), b, COVER_URL_KIND, details);
	json_decref(covers);
	store_submit_later(a->store, b);
}
