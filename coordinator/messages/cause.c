// SPDX-License-Identifier: MIT
#include "coordinator/messages/cause.h"

#include "coordinator/messages/outage_facts.h"
#include "proto/base/member.h"
#include "quorate/monitor.h"
#include "quorate/reason.h"

bool cause_is_at_address(const struct monitor *m)
{
	if (m->request && m->request->proxy)
		return false;
	return check_traits(m->type)->target != TARGET_NAME || (m->request && m->request->server);
}

void cause_host(const struct alert *alert, const struct monitor *m, char out[URL_HOST_SIZE])
{
	enum target_form form = check_traits(
		alert->monitor.type ? check_kind_find(alert->monitor.type) : CHECK_HTTP)
					->target;
	bool is_at_address = m ? cause_is_at_address(m) : form != TARGET_NAME;
	json_t *observed = is_at_address ? json_block_load(&alert->observed) : NULL;
	const char *address = member_text(observed, "address");

	if (!address && form != TARGET_SCHEDULE && form != TARGET_PROGRAM)
		address = alert->monitor.target;
	out[0] = '\0';
	if (address)
		url_host(address, out);
	json_decref(observed);
}

/* The code of a flapping alert only repeats its kind. Its votes have the reason, once it has announced the present outage. */
const char *cause_reason(const struct alert *alert)
{
	if (!outage_facts_is_down_again(alert) ||
		alert->changed_wall_ms < alert->down_since_wall_ms)
		return alert->reason.code;
	json_t *votes = json_block_load(&alert->votes);
	enum reason reason = reason_find(member_text_or_empty(outage_facts_vote(votes), "reason"));

	json_decref(votes);
	return reason != REASON_COUNT ? reason_code(reason) : alert->reason.code;
}

bool cause_is_outage(const struct alert *alert)
{
	return alert->kind == ALERT_DOWN || outage_facts_is_down_again(alert) ||
	       ((alert->kind == ALERT_UNDETERMINED || outage_facts_is_partial(alert)) &&
		       alert->severity == SEVERITY_CRITICAL);
}

bool cause_is_lack_of_votes(const struct alert *alert)
{
	return alert->kind == ALERT_UNDETERMINED && alert->severity == SEVERITY_UNKNOWN;
}
