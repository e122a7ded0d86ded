// SPDX-License-Identifier: MIT
/* The response objects for votes, decisions, alerts and events. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

OBJECT(maintained) = {
	{"id", "id", "Of the maintenance."},
	{"from", "time", NULL},
	{"until", "time", NULL},
	{"reason", "text|null", "What for."},
	{"by", "text", "Who planned it: the name of an API key."},
	{"finds", "monitor_state", "The state by its checks alone."},
	{"words", "text", NULL},
	END};
OBJECT(muted) = {
	{"id", "id", "Of the mute that ends last."},
	{"until", "time", NULL},
	{"alone", "boolean", "The mute is for this monitor only."},
	{"words", "text", NULL},
	END};
OBJECT(tolerated) = {{"lying", "integer", NULL}, {"broken_path", "integer", NULL}, {"silent", "integer", NULL}, END};
OBJECT(shared_place) = {
	{"kind", "text", "provider, host or address."},
	{"name?", "text", "Of the provider; for operators, also the address."},
	{"probes?", "[text]", "For operators."},
	{"regions", "[text]", NULL},
	{"seats?", "integer", "In an explanation: the number of seats that it holds."},
	{"holds_quorum?", "boolean", "In an explanation."},
	{"monitors?", "integer", "In the status: the number of monitors whose quorum it holds."},
	{"words", "text", NULL},
	END};
OBJECT(rule) = {
	{"seats", "integer", NULL},
	{"down", "integer", "Votes needed for down."},
	{"up", "integer", "Votes needed for up."},
	{"requested_seats", "integer", "What its policy requires."},
	{"domain", "failure_domain", "What has one seat."},
	{"tolerates", "tolerated", "The fault tolerance: the number of lying seats; or, with none lying, the numbers of seats with a broken path and of silent seats at the same time."},
	{"words", "text", NULL},
	END};
OBJECT(subject) = {
	{"id", "id", NULL},
	{"name", "text", NULL},
	{"type", "check_kind", NULL},
	{"target", "text", NULL},
	{"other_hosts?", "[text]", "Those of request.other_hosts."},
	{"service", "text|null", NULL},
	{"external_id", "text|null", NULL},
	{"memo?", "text", "A note for the recipients of its alerts."},
	END};
OBJECT(tally) = {
	{"down", "integer", NULL}, {"up", "integer", NULL}, {"warning", "integer", NULL},
	{"split", "integer", "Seats whose voters disagree."},
	{"absent", "integer", "Seats without a vote."},
	END};
OBJECT(quorum) = {
	{"seats", "integer", NULL},
	{"down", "integer", "Votes needed for down."},
	{"up", "integer", "Votes needed for up."},
	{"counted", "tally", "The votes of the seats."},
	{"rounds", "integer", "Rounds of checks that confirmed it."},
	{"policy_revision", "integer", "Revision of the monitor."},
	{"failing_since?", "time", "Of a critical undetermined alert: since when the remaining seats have failed."},
	{"recheck_timed_out?", "boolean", "Present if no probe responded to the check before waking, so that the alert rests on older votes."},
	END};
OBJECT(second_opinion) = {
	{"state", "opinion_state", "unasked: the region had no other probe available; silent: no result in time, or the probe could not check."},
	{"at", "time", "When it was requested."},
	{"probe?", "text", "The probe that was asked; hidden from customers, like the next two fields."},
	{"reason?", "text", "Code of the reason."},
	{"detail?", "text", NULL},
	END};
OBJECT(vote) = {
	{"probe", "text", "Its name; for customers, only where it is."},
	{"region", "text", NULL},
	{"seat", "integer", "Voters with the same number have one vote together."},
	{"verdict", "verdict|null", "null: nothing was received, or it is hidden from customers."},
	{"reason", "text|null", "Code of the reason."},
	{"at", "time|null", "When the check began."},
	{"age_ms", "integer|null", "The time since the check ended."},
	{"fate", "fate", "Whether the vote counted."},
	{"private_to?", "text", "The only organization that the probe serves."},
	{"why?", "text|null", "Why the vote did not count."},
	{"crossed?", "{severity}", "Thresholds that were crossed, by the kind of their alert."},
	{"second_opinion?", "second_opinion", "The check by another probe of its region, in a disputed outage."},
	{"last_said?", "verdict", "The last vote of a silent voter, which keeps an alert open."},
	{"detail?", "result", NULL},
	{"address?", "result", NULL},
	{"reported_by?", "result", NULL},
	{"forbidden?", "result", NULL},
	{"status?", "result|null", NULL},
	{"value?", "result|null", NULL},
	{"seen?", "result|null", NULL},
	{"duration_ms?", "result", NULL},
	{"phases?", "result|null", NULL},
	{"certificate?", "result|null", NULL},
	{"ping?", "result|null", NULL},
	{"hops?", "result|null", NULL},
	{"addresses?", "result", NULL},
	{"journey?", "result|null", NULL},
	END};
OBJECT(compared) = {
	{"hash", "text", "The first 32 hexadecimal digits of its SHA-256."},
	{"text?", "text", "The value, shortened; omitted for an absent header or JSON member."},
	END};
OBJECT(agreement_finding) = {
	{"what", "text", "For programs: values, absent, waiting, silent, restless, no_value, accepted or few_seats."},
	{"words", "text", NULL},
	{"display?", "text", "What to show to people instead, as in the reason of an alert."},
	END};
OBJECT(agreement) = {
	{"agreed?", "compared|null", "The value of more than half of all seats."},
	{"accepted?", "compared|null", "With alert.changed: the value that opens no alert."},
	{"findings", "[agreement_finding]", NULL},
	END};
OBJECT(observed) = {
	{"address?", "result|null", NULL},
	{"status", "result|null", NULL},
	{"value", "result|null", NULL},
	{"body_excerpt", "result|null", NULL},
	{"certificate", "result|null", NULL},
	{"ping", "result|null", NULL},
	{"dns", "result|null", NULL},
	{"hops", "result|null", NULL},
	{"measures?", "result", NULL},
	{"seen?", "result", "Of an alert `changed`: the new value."},
	{"accepted?", "compared", "Of an alert `changed`: the value before."},
	{"failed_requests?", "result", NULL},
	{"response_headers?", "result", NULL},
	{"excerpt_public?", "boolean", "Present if the check sent no credentials. Only then do email and the page of the Acknowledge link show the excerpt."},
	{"title?", "text", "At most 80 bytes of the HTML title in the excerpt. Absent if it only repeats the status, if the monitor may send credentials, and for customers."},
	{"address_count?", "integer", "The number of addresses of the failed name, if it has several. Not for customers."},
	{"addresses?", "result", NULL},
	{"journey?", "result|null", NULL},
	END};
OBJECT(cause) = {
	{"code", "text", "For programs, such as tcp.refused."},
	{"text?", "text", "What was observed."},
	{"display?", "text", "What to show to people instead of text, if that mentions seats. It says regions or locations, and omits the vote of a single seat."},
	{"class?", "reason_class", "Absent when the reason is not that of a check."},
	{"ja?", "text", "The same in Japanese."},
	{"unconfirmed?", "boolean", "Present if only one seat has ever seen the certificate, if the failing seats of a regional alert shared a provider or a host, if the missing report of a job is excused, or if a failures alert has opened without expect.failures. Such an alert wakes nobody."},
	{"pattern?", "text", "Of a failures alert: partial_outage or intermittent. Alerts of 0.6.0 and older lack it."},
	{"status?", "integer", "With the code http.status: the status of the response."},
	{"packet_loss?", "boolean", "Present if a failures alert is about lost pings."},
	{"blocked?", "boolean", "Present if all seats got status 403 or 429, or a bot challenge: the probes may be blocked."},
	END};
OBJECT(evidence) = {
	{"at?", "time", NULL},
	{"kind?", "alert_kind", NULL},
	{"severity?", "severity", NULL},
	{"reason?", "cause|null", NULL},
	{"quorum?", "quorum|null", NULL},
	{"votes?", "[object&vote]", NULL},
	{"addresses?", "result", "Of a recovery: the hosts or addresses that still fail."},
	END};
OBJECT(faulty_probe) = {
	{"id", "id", NULL},
	{"name", "text", NULL},
	{"region", "text", "* for several probes."},
	{"fault", "text", "The problem: lost, dissent, twins, flood, quarantine, excluded; sight: several are silent at once; unproven: some cannot reach the targets of the listed monitors; quorum: too few vote to confirm an outage."},
	{"silent?", "integer", "With the fault sight: the number of silent probes."},
	{"total?", "integer", "With the fault sight: the number of all probes."},
	END};
OBJECT(past_act) = {{"what", "text", "acknowledged, closed or reopened."}, {"at", "time", NULL}, {"by", "text", NULL}, END};
OBJECT(comment) = {{"at", "time", NULL}, {"by", "text", NULL}, {"text", "text", NULL}, END};
OBJECT(missed) = {
	{"id", "id", NULL}, {"name", "text", NULL}, {"title?", "text", NULL}, {"target", "number", "In percent."}, {"period", "objective_range", NULL},
	{"services", "[text]", "The services that it covers."},
	{"exhausted?", "boolean", "Its error budget is used up."},
	END};
OBJECT(outage_regions) = {
	{"failing", "[text]", "The regions whose votes count as down, sorted."},
	{"working", "[text]", "Those with a successful check that began after the first failure."},
	{"pending", "[text]", "Those without such a result. A region whose failure does not count is in no list."},
	END};
OBJECT(observed_change) = {
	{"what", "text", "edit, address, certificate, redirect or phase."},
	{"host?", "text", "Of an address or a certificate: its host, if a redirect leads there."},
	{"from?", "text", "The steady value. Absent for a new redirect, if the regions had different values, and for an address in a customer's view."},
	{"to?", "text", "The value in the first failing check. Absent for a redirect that is gone, and for an address in a customer's view."},
	{"phase?", "text", "The phase that became slow: resolve, connect, tls, first_byte or transfer."},
	{"from_us?", "integer", "Its duration in the last working check."},
	{"to_us?", "integer", "Its duration in the first failing check; the lowest among the regions."},
	{"timed_out?", "boolean", "The check timed out in this phase."},
	{"options?", "[text]", "Of an edit: the options that it changed."},
	{"before_ms?", "integer", "Of an edit: how long before the first failure."},
	{"regions", "[text]", "The regions that saw it, sorted."},
	{"all_regions", "integer", "The number of the monitor's regions."},
	{"words", "text", NULL},
	END};
OBJECT(path_hop) = {{"address", "text|null", "Of the router, or of the target itself; null: no response."}, {"rtt_us", "integer|null", NULL}, END};
OBJECT(path) = {
	{"probe", "text", NULL}, {"region", "text", NULL}, {"address", "text|null", "The destination."},
	{"reached", "boolean", "The target responded: it is the last hop."}, {"hops", "[path_hop]", "The nearest first."},
	{"error", "text|null", "Why there is no path, or why it ends early."},
	{"port?", "integer", "The path was traced by TCP to this port. Absent: by ICMP."},
	{"outcome?", "trace_outcome", "The final response to a trace by TCP. silent: there was none. open, refused: from the port. unreachable, prohibited: an ICMP error from the last hop."},
	{"responds_to_ping?", "boolean", "Of the destination, during a trace by TCP. Absent: the probe could not ping it, or no ICMP arrived from beyond its own network."},
	END};
OBJECT(reported_error) = {{"by", "text", "The address that sent it."}, {"reason", "text", "Code of the reason."}, END};
OBJECT(paths) = {
	{"failing", "path|null", "From a probe that votes down."}, {"passing", "path|null", "From one that does not."},
	{"also_failing?", "path", "From a second probe that votes down, by TCP."},
	{"reported?", "reported_error", "An ICMP error that a check has received. The words omit a trace that disagrees with it."},
	{"stop?", "text", "Where the traces by TCP stop, in words."},
	{"finding", "path_finding", "reached: pings of the failing probe reach the target. common: last_common is the last router on both. apart: they have none in common. silent: no router responds to the failing probe. unclear: the paths are inconclusive."},
	{"last_common", "text|null", NULL}, {"words", "text", NULL},
	END};
OBJECT(picture) = {{"probe?", "text", NULL}, {"region", "text", NULL}, {"taken_at", "time", "By the probe's clock."},
	{"public?", "boolean", "Present if the check sent no credentials. Only then does the page of the Acknowledge link show the screenshot."}, END};
OBJECT(expiring_certificate) = {
	{"fingerprint", "text", "Identifies it by its names, issuer and expiry. This is not its SHA-256 fingerprint."},
	{"name?", "text", "Its first alternative name, or its subject."},
	{"expires_at", "time", "When it expires, or another certificate of its chain."},
	{"probe?", "text", "The probe that has seen it, while no second seat has."},
	{"region?", "text", "The region of that probe."},
	{"partial?", "boolean", "Some checks get another certificate."},
	{"intermittent?", "boolean", "Only some checks of a seat get it, as behind a load balancer."},
	{"longest_gap?", "integer", "Of an intermittent one: the most checks in a row that got another certificate."},
	END};
OBJECT(alert) = {
	{"id", "id", NULL},
	{"case", "text", "A short identifier, such as K7F-2QX."},
	{"organization", "text", NULL},
	{"state", "alert_state", NULL},
	{"severity", "severity", NULL},
	{"kind", "alert_kind", NULL},
	{"monitor", "subject|null", "null: it is about a probe or an objective."},
	{"probe?", "faulty_probe|null", "null: it is about something else."},
	{"objective?", "missed", "The objective that it is about."},
	{"reason?", "cause|null", NULL},
	{"started_at?", "time|null", "When its cause began, according to the checks."},
	{"ended_at?", "time", "When its cause ended. Absent while it is open, and if that is not known."},
	{"opened_at", "time", NULL},
	{"acknowledged_at", "time|null", NULL},
	{"acknowledged_by?", "text|null", "The name of an API key."},
	{"names?", "{text}", "For authors such as `anna.email (link)`: the full name of the person. Not in events."},
	{"closed_at", "time|null", NULL},
	{"closed_by?", "text|null", "Who closed it manually; null: the quorum did."},
	{"closed_because?", "text", "The reason, if the quorum did not close it."},
	{"action_requested_at?", "time", "When a person on the phone requested its configured action."},
	{"action_requested_by?", "text", NULL},
	{"reopened_at?", "time", NULL},
	{"reopened_by?", "text", NULL},
	{"past_acts?", "[past_act]", "What people did before it was reopened, the last 20."},
	{"held_ms?", "integer", "For how long it was held back before it opened."},
	{"superseded?", "[any]", "The kind, severity, labels and names that it had earlier, each with `until`; the latest 16."},
	{"holds_back?", "[text]", "Dependent monitors whose alerts are suppressed: their names, the first 50."},
	{"changed_at?", "time", NULL},
	{"opening?", "object&evidence", "Its evidence at the opening, if it has changed since."},
	{"recovery?", "object&evidence", "The quorum and the votes that closed it."},
	{"receivers?", "[receiver]", "The channels of its organization that receive it."},
	{"lacks_route?", "boolean", "It is an outage that no route selects."},
	{"lacks_details?", "boolean", "Only in a message to a channel that routes name for other monitors: it has no target, reason, memo or comments."},
	{"reaches_nobody?", "boolean", "No channel has received it, and no route will send it."},
	{"follows_outages?", "boolean", "Of an objective: it does not escalate, because its outages are acknowledged, muted or in maintenance."},
	{"seen_by_customer?", "boolean", "Its latest acknowledgement is the customer's, and does not stop the provider's escalation. Not in events, nor for customers."},
	{"muted_until?", "time", "Its monitor is muted until then."},
	{"delayed_until?", "time", "Of a regional alert: it is not sent to people before this time."},
	{"still_failing?", "boolean", "The outage that it reported is over, but the monitor had an open failures alert then."},
	{"own_group?", "boolean", "It has its own `groupKey` in webhooks with the format alertmanager. Absent if 0.8.0 or older opened it."},
	{"down_since?", "time", "Of a flapping alert: its monitor is down now, since then."},
	{"reminded_at?", "time", NULL},
	{"reminders?", "integer", "How many were sent."},
	{"comments?", "[comment]", "At most 20."},
	{"observed", "observed|null", "The result of a check that observed it."},
	{"quorum", "quorum|null", NULL},
	{"url?", "text", "The URL of its page in the dashboard."},
	{"labels", "{text}|null", "Those of the monitor."},
	{"regions?", "outage_regions", "Of an outage of a monitor with several regions: who sees it. getAlert and explainAlert give the present votes of an open alert, and a list those of its last event."},
	{"changes?", "[observed_change]", "Of an outage or a slow alert: what differs between the last working checks and the first failing ones."},
	{"paths?", "paths", "The network paths to the target, when connections time out or are unreachable, or when some probes vote down and others do not."},
	{"picture?", "picture", "Of a browser monitor: a screenshot was stored, shortly after the alert opened. See getAlertPicture."},
	{"certificate?", "expiring_certificate", "Of an alert of the kind certificate."},
	{"monitors?", "[text]", "Of an alert about a probe: monitors that are undetermined without it, the first 100."},
	{"votes", "[object&vote]", NULL},
	END};
OBJECT(event) = {
	{"type", "text", "alert.opened, alert.changed, alert.acknowledged, alert.action, alert.reminder, alert.escalated, alert.closed, coordinator.degraded, coordinator.recovered or organization.jumped."},
	{"timestamp", "time", NULL},
	{"data", "any object", "Of alert.*: the alert. Of coordinator.*: which part it is, and detail; for a channel also the critical_alert that depends on it, and the recipients in its organization; for other parts the recipients in default, if no channel of coordinator.yml takes it."},
	{"mass_flip?", "mass_flip", "The mass flip that delayed it."},
	{"acknowledgement_lapsed?", "boolean", "Of alert.changed: the alert is worse than what was acknowledged, or reports another value, and is open again."},
	END};
OBJECT(mass_flip) = {
	{"id", "id", NULL},
	{"of", "text", "all or organization."},
	{"since", "time", NULL},
	{"changed", "integer", "Monitors that changed."},
	{"monitors", "integer", "The total number of monitors."},
	END};
OBJECT(turn) = {
	{"to", "decision", NULL},
	{"seats", "integer", NULL},
	{"say", "answer", NULL},
	{"of", "{integer}", "The number of those monitors in each state now."},
	{"whoever", "boolean", "Any seats that do not vote this way yet; 'of' is an example."},
	{"words", "text", NULL},
	END};
OBJECT(waiting) = {
	{"why", "text", "A machine-readable code, such as maintenance."},
	{"until", "time|null", "null: it ends on an event, not at a set time."},
	{"words", "text", NULL},
	END};
OBJECT(quarantined) = {
	{"probe", "text", NULL},
	{"region", "text", NULL},
	{"since", "time", NULL},
	{"set_aside", "boolean", "Its votes do not count here."},
	{"replaced", "boolean", "Another probe has its seat meanwhile."},
	{"words", "text", NULL},
	END};
OBJECT(second_opinions) = {
	{"applies", "boolean", "false: the monitor has secrets, or no rounds."},
	{"without", "[text]", "Regions in which no other probe is available."},
	{"words", "text", NULL},
	END};
OBJECT(not_judged) = {{"not_judged", "[text]", "Names of probes."}, {"words", "text", NULL}, END};
OBJECT(unproven) = {{"probes", "[text]", "Names of probes."}, {"words", "text", NULL}, END};
OBJECT(left_address) = {{"host", "text", "The host of the final URL."}, {"option", "text", "connect_to, addresses, other_hosts or http_version."}, {"words", "text", NULL}, END};
OBJECT(insecure_redirect) = {{"host", "text", "The host that is requested without TLS."}, {"words", "text", NULL}, END};
OBJECT(foreign_redirect) = {{"host", "text", "The host of the page that is checked."}, {"words", "text", NULL}, END};
OBJECT(refusal) = {{"probe", "text", NULL}, {"region", "text", NULL}, {"why", "text", NULL}, {"remedy", "text", NULL}, END};
OBJECT(burst) = {{"goal", "text", "down or up."}, {"rounds", "integer", NULL}, {"first_round", "integer", NULL}, {"running_ms", "integer", NULL}, END};
OBJECT(failures) = {{"window", "text", NULL}, {"checks", "integer", NULL}, {"failed", "integer", NULL}, {"words", "text", NULL}, END};
OBJECT(flapping) = {{"changes", "integer", NULL}, {"words", "text", NULL}, END};
OBJECT(learned_limit) = {
	{"region", "text", NULL},
	{"usual_us", "integer|null", "The usual response time at this hour; null: not learned yet."},
	{"limit_us", "integer|null", "Responses above it are unusual."},
	{"slow", "boolean", "A probe of the region votes for the slow alert because of this limit."},
	{"words", "text", NULL},
	END};
OBJECT(held_back) = {{"by?", "text", "Name of a parent."}, {"since?", "time", NULL}, {"case?", "text|null", NULL}, {"words", "text", NULL}, END};
OBJECT(silence) = {{"to", "decision", NULL}, {"at", "time", NULL}, {"words", "text", NULL}, END};
OBJECT(explanation) = {
	{"monitor", "subject", NULL},
	{"state", "monitor_state", NULL},
	{"label", "monitor_label", "Its condition in one word: the state, refined by its cause."},
	{"since", "time|null", NULL},
	{"sentence", "text", "The decision as a sentence."},
	{"votes", "[object&vote]", NULL},
	{"rule?", "&rule", NULL},
	{"decision?", "decision", "Absent, as all below, while the monitor is paused."},
	{"tally?", "tally", NULL},
	{"quarantine?", "[quarantined]", "The voters that are in quarantine; for operators."},
	{"self_test?", "not_judged|null", "The voters whose network self-test does not run, for lack of anchors and of a working control query; null: there are none."},
	{"shared_places?", "[shared_place]", "The providers, hosts and source addresses that several seats share."},
	{"tolerance_left?", "tolerated", "The fault tolerance if those seats fail together."},
	{"different_addresses?", "text", "For operators: says that the seats used different addresses of the target."},
	{"address_remedy?", "text", "How to permit the address to which the target resolves; absent: no probe has refused it."},
	{"foreign_redirect?", "foreign_redirect", "Redirects end in another registrable domain; absent: they do not, or the monitor names that host."},
	{"left_address?", "left_address", "A redirect leads away from the address that request.connect_to, request.addresses or request.other_hosts has chosen, or from HTTP/3."},
	{"insecure_redirect?", "insecure_redirect", "A redirect leads from https to http, and expect.allow_downgrade permits it."},
	{"unproven?", "unproven", "The probes that do not count, because they cannot reach the target; absent: there are none."},
	{"refusals?", "[refusal]", "Probes that would have a seat, but cannot check it."},
	{"burst?", "burst|null", "The confirmation rounds in progress."},
	{"failures?", "failures|null", NULL},
	{"flapping?", "flapping|null", NULL},
	{"unusual?", "[learned_limit]", "With alert.unusual: the limit of each region that votes."},
	{"agreement?", "agreement", "With expect.same: the values that the seats see."},
	{"held_back?", "held_back|null", "How a parent suppresses its alerts."},
	{"maintenance?", "maintained|null", NULL},
	{"mute?", "muted|null", NULL},
	{"holding?", "[waiting]", "What delays alerts or their confirmation."},
	{"waking?", "text", "While checks fail, or an undetermined alert is open: when that will wake whom, or why it wakes nobody. It names only recipients that the caller may read."},
	{"outlook?", "[&turn]", "What would change the decision."},
	{"without_news?", "silence|null", "What the decision becomes, and when, if no newer result arrives."},
	{"second_opinion?", "second_opinions", "Only with quorum.second_opinion, and not for customers."},
	{"confirmation?", "text", "What a change of state requires besides the votes."},
	{"alerts?", "[text]", "The cases of its open alerts."},
	{"closed_by_hand?", "[text]", "The cases of alerts that were closed while their cause persists."},
	{"paths?", "paths|null", "Of its open alert: the network paths to the target."},
	{"regions?", "outage_regions", "Of its open alert: who sees the outage."},
	{"changes?", "[observed_change]", "Of its open alert: what changed when the checks began to fail."},
	{"held?", "boolean", "No alert is opened or closed: the coordinator has just started."},
	END};
OBJECT(alert_head) = {
	{"id", "id", NULL}, {"case", "text", NULL}, {"organization?", "text", NULL}, {"kind", "alert_kind", NULL},
	{"state", "alert_state", NULL}, {"severity", "severity", NULL}, {"monitor?", "subject|null", NULL},
	{"probe?", "faulty_probe|null", NULL}, {"objective?", "missed", NULL}, {"reason?", "cause|null", NULL}, {"started_at?", "time|null", NULL},
	{"opened_at", "time", NULL}, {"ended_at?", "time", NULL}, {"closed_at?", "time|null", NULL}, {"url?", "text", NULL}, {"paths?", "paths", NULL},
	{"picture?", "picture", NULL}, {"regions?", "outage_regions", NULL}, {"changes?", "[observed_change]", NULL},
	{"reaches_nobody?", "boolean", NULL}, {"follows_outages?", "boolean", NULL}, {"delayed_until?", "time", NULL}, END};
OBJECT(moment) = {{"at", "time", NULL}, {"words", "text", NULL}, END};
OBJECT(story) = {
	{"alert", "alert_head", NULL},
	{"sentence", "text", "Why it opened."},
	{"display", "text", "The same with regions or locations for seats."},
	{"story", "[moment]", NULL},
	{"opening", "object&evidence", NULL},
	{"latest", "evidence|null", "null: it has not changed."},
	{"closing", "evidence|null", NULL},
	{"outlook", "[&turn]", "What would have changed the decision when it opened."},
	END};
OBJECT(reached_person) = {
	{"name", "text", "With ORGANIZATION/ before it."},
	{"title", "text", "The full name, or else the short one."},
	{"way?", "text", "email, sms or phone. Omitted for another channel of the person."},
	END};
OBJECT(shift) = {{"who", "text", "A channel or a group."}, {"from", "time", NULL}, {"to", "time", NULL}, END};
OBJECT(receiver) = {
	{"channel", "text", "Its name; with ORGANIZATION/ before it if it is not one of coordinator.yml."},
	{"title?", "text", "The title of the channel."},
	{"person?", "reached_person", "The person whom the channel reaches. Not in the receivers of an alert's document."},
	{"route", "text|null", "The route that leads there; null: none is needed."},
	{"at", "time", "When it is notified, if the alert is still open and unacknowledged."},
	{"wakes_at?", "time", "When it is woken, on the same condition. Omitted for a channel that only informs."},
	{"told?", "boolean", "It has been notified of the alert."},
	{"woken?", "boolean", "It has been woken for the present state of the alert. Only from listAlertReceivers."},
	{"recoveries", "boolean", "It is also notified when the alert closes."},
	{"reminders", "boolean", "It receives reminders."},
	{"customer_links?", "boolean", "Customers, too, get a link that acknowledges the alert."},
	{"rota?", "text", "The rota that leads there."},
	{"on_call?", "shift", "Who is on call at that time."},
	END};

const struct object openapi_objects_alerts[] = {
	PART(maintained), PART(muted), PART(tolerated), PART(subject), PART(tally), PART(quorum),
	PART(second_opinion), PART(compared), PART(agreement_finding), PART(agreement), PART(observed), PART(cause),
	PART(faulty_probe), PART(past_act), PART(comment), PART(missed), PART(path_hop), PART(path),
	PART(reported_error), PART(paths), PART(outage_regions), PART(observed_change), PART(picture), PART(expiring_certificate), PART(mass_flip), PART(waiting), PART(quarantined),
	PART(second_opinions), PART(not_judged), PART(unproven), PART(foreign_redirect), PART(insecure_redirect), PART(left_address),
	PART(refusal), PART(burst),
	PART(failures), PART(flapping), PART(learned_limit), PART(held_back), PART(silence), PART(alert_head),
	PART(moment), PART(reached_person), PART(shift),
	{"rule", rule, "The quorum with the seats that are registered now, its fault tolerance, and a description."},
	{"shared_place", shared_place, "A provider, host or source address whose seats can fail together."},
	{"vote", vote, "The vote of one probe, and whether it counted."},
	{"evidence", evidence, "The evidence of an alert at one time."},
	{"alert", alert, "An open or closed alert."},
	{"event", event, "An event, as sent to the stream and the channels."},
	{"receiver", receiver, "A channel that an alert reaches, and when."},
	{"turn", turn, "The fewest seats that would have to change their vote to change the decision."},
	{"explanation", explanation, "The decision and its evidence."},
	{"story", story, "An alert explained."},
	END};
// clang-format on
