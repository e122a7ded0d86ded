// SPDX-License-Identifier: MIT
/*
 * Indexes the open alerts by their causes (messages/cause.h): the host, the domain that does not resolve, and the parent whose outage
 * explains them. A parent that works is no cause: its children fail independently.
 *
 * The acknowledgement of a cause leaves a cover. Alerts with that cause and no higher severity that open while the cover lasts are
 * acknowledged in the same name. Covers are stored as links (registry/secret_urls.h), which expire by themselves.
 */
#ifndef QUORATE_ALERTS_CAUSES_H
#define QUORATE_ALERTS_CAUSES_H

#include "coordinator/alerts/internal.h"

/* To be called when the document of ALERT may have another host. */
void causes_follow_host(struct alerts *a, struct open_alert *alert);
/* ROOT is the parent that is down, or else the subject of ALERT. */
void causes_follow_root(struct alerts *a, struct open_alert *alert, const struct id *root);
void causes_leave(struct alerts *a, struct open_alert *alert);
/* Borrowed; "": ALERT has none. */
const char *causes_host(const struct open_alert *alert);
/* Lists up to MAX other alerts that have a cause of ALERT, those of its organization first. Returns their number. */
size_t causes_members(const struct open_alert *alert, struct open_alert **out, size_t max);

/* ---- the members that an acknowledgement selects */

enum cause_type { CAUSE_BY_ADDRESS, CAUSE_BY_PARENT, CAUSE_TYPES };

struct causes {
	/* Equal for alerts with the same cause; NULL: the alert has no cause of this type. */
	char *key[CAUSE_TYPES];
	bool is_own_parent; /* CAUSE_BY_PARENT is the outage that the alert itself reports */
};
struct causes causes_of(struct alerts *a, const struct open_alert *alert);
void causes_clear(struct causes *c);

/*
 * A claim, {by, customer, recipients: {NAME: true}}, says which alerts of a cause a person acknowledges: those whose current step wakes only
 * these recipients. An alert that wakes nobody must inform only these. Earlier versions have stored claims for all alerts,
 * without `recipients`.
 */
bool causes_is_claimed(struct alerts *a, const struct open_alert *alert, const json_t *claim);
/* Adds the recipients of ALERT, up to its current step. */
void causes_extend_claim(struct alerts *a, const struct open_alert *alert, json_t *claim);

/* Covers the causes C of ALERT with CLAIM. SEEN is an object that the caller keeps for one acknowledgement, so that each
 * cover is stored once. */
void causes_cover(struct alerts *a, const struct open_alert *alert, const struct causes *c,
	json_t *claim, json_t *seen);
/* Sets ACK if ALERT is covered, unless ACK says as much already. The provider's acknowledgement says more than the customer's. */
void causes_find_cover(struct alerts *a, const struct open_alert *alert, struct inherited_ack *ack);
/* Whether an event of ALERT has reported the present outage. */
bool causes_has_reported_outage(const struct open_alert *alert);
/*
 * A cover applies when an alert begins to report an outage, and can end before the wait of a flapping or undetermined alert does.
 * So if such an ALERT waits on a host that may be covered, this makes the host's outages known at once, and returns true.
 * ALERT may then be freed.
 */
bool causes_invite_to_cover(
	struct alerts *a, const struct open_alert *alert, const struct outage *o);
/* Ends the covers of the causes of ALERT. */
void causes_uncover(struct alerts *a, const struct open_alert *alert);
/* Ends the covers in the name of BY. */
void causes_forget_person(struct alerts *a, const char *by);

#endif
