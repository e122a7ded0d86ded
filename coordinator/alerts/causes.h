// SPDX-License-Identifier: MIT
/*
 * Indexes the open alerts by cause (messages/cause.h): the host, the domain that does not resolve,
 * or the parent that is down. A parent that is up is not a cause, since its children fail
 * independently.
 *
 * Acknowledging a cause creates a *cover*: a record that lasts CAUSE_COVER_MS. An alert that opens
 * meanwhile, with that cause and no higher severity, is acknowledged in the same person's name.
 * Covers are stored in the table of secret URLs (registry/access/secret_urls.h), whose entries
 * expire automatically.
 */
#ifndef QUORATE_ALERTS_CAUSES_H
#define QUORATE_ALERTS_CAUSES_H

#include "coordinator/alerts/internal.h"

/* Reindexes ALERT by host and domain. Call when these may have changed in its document. */
void causes_index_by_host(struct alerts *a, struct open_alert *alert);
/* Reindexes ALERT by ROOT: the parent that is down, or else the subject of ALERT. */
void causes_index_by_root(struct alerts *a, struct open_alert *alert, const struct id *root);
void causes_unindex(struct alerts *a, struct open_alert *alert);
/* Returns the borrowed host of ALERT, or "" if it has none. */
const char *causes_host(const struct open_alert *alert);
/*
 * Lists up to MAX other alerts that share a cause with ALERT, those of its organization first.
 * Returns their number.
 */
size_t causes_list_related_alerts(
	const struct open_alert *alert, struct open_alert **out, size_t max);

/* ---- acknowledging a cause */

enum cause_type { CAUSE_BY_ADDRESS, CAUSE_BY_PARENT, CAUSE_TYPES };

struct causes {
	/* Equal for alerts with the same cause; NULL: the alert has no cause of this type. */
	char *key[CAUSE_TYPES];
	bool is_own_parent; /* the parent key names the alert's own monitor */
};
struct causes causes_of(struct alerts *a, const struct open_alert *alert);
void causes_clear(struct causes *c);

/*
 * Whether CLAIM includes ALERT. A *claim*, {by, customer, recipients: {NAME: true}}, limits the
 * acknowledgement of a cause to the alerts whose current escalation step pages only these
 * recipients. An alert that pages nobody must inform only these. Claims stored by earlier versions
 * have no `recipients`, and include all alerts.
 */
bool causes_claim_includes(struct alerts *a, const struct open_alert *alert, const json_t *claim);
/* Adds the recipients of ALERT, up to its current escalation step, to CLAIM. */
void causes_extend_claim(struct alerts *a, const struct open_alert *alert, json_t *claim);

/*
 * Stores a cover with CLAIM for each of the causes C of ALERT. SEEN is a set that the caller keeps
 * during one acknowledgement, so that each cover is stored once.
 */
void causes_add_covers(struct alerts *a, const struct open_alert *alert, const struct causes *c,
	json_t *claim, json_t *seen);
/*
 * Sets *ACK if a cover applies to ALERT. An *ACK that is already set is replaced only if it is the
 * customer's and the cover is the provider's.
 */
void causes_find_cover(struct alerts *a, const struct open_alert *alert, struct inherited_ack *ack);
/* Whether ALERT is about an outage, and has been updated since that outage began. */
bool causes_has_reported_outage(const struct open_alert *alert);
/*
 * Keeps a cover from expiring unused. A `flapping` or `undetermined` alert reports an outage only
 * after a wait, and a cover applies only then. If ALERT is in that wait, and another alert of its
 * cause was recently acknowledged, this function makes the host's monitors report their outages at
 * once, and returns true. ALERT may then have been freed.
 */
bool causes_report_outages_while_covered(
	struct alerts *a, const struct open_alert *alert, const struct outage *o);
/* Removes the covers of the causes of ALERT. */
void causes_remove_covers(struct alerts *a, const struct open_alert *alert);
/* Removes the covers that contain a claim by the person BY. */
void causes_forget_person(struct alerts *a, const char *by);

#endif
