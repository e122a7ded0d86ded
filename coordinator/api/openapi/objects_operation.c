// SPDX-License-Identifier: MIT
/* The response objects for daily operation: actions, deliveries, jobs, the health of the
 * coordinator, the overview and trials. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

OBJECT(choice) = {
	{"value", "text", "What a request contains; a label is NAME=VALUE."},
	{"text", "text", "The display name, in the language of the request."},
	{"type", "choice_type", NULL},
	{"note?", "text", "Distinguishes it from others, such as the target of a monitor."},
	END};
OBJECT(choices) = {{"items", "[choice]", "The best match first."}, {"more", "boolean", "Others match too; a longer search finds them."}, END};
OBJECT(window) = {{"from", "time", NULL}, {"to", "time", NULL}, END};
OBJECT(action_selector) = {{"monitors", "[id]", NULL}, {"organization?", "text", NULL}, END};
OBJECT(action) = {
	{"action", "action_name", NULL},
	{"operation", "text", "The operationId of the request that performs it."},
	{"alert?", "text", "The case of the alert that it applies to."},
	{"selector?", "action_selector", "The members with which a new maintenance or mute selects the monitor."},
	{"ids?", "[id]", "The maintenances or mutes to end."},
	{"shared?", "boolean", "One of those also covers other monitors."},
	END};
OBJECT(delivery) = {
	{"channel", "text", NULL},
	{"title?", "text", "The title of the channel."},
	{"person?", "reached_person", "The person whom the channel reaches."},
	{"event", "text", "Such as alert.opened."},
	{"at", "time", "When the message was created."},
	{"state", "text", "waiting, sending, delivered, withdrawn, or given up. delivered means that the receiver accepted the message, and withdrawn that it was no longer due."},
	{"confirmed", "boolean", "The provider has confirmed the delivery to the people. Only SMS and phone calls can be confirmed."},
	{"woke?", "boolean", "It was delivered as a call, an SMS, a page or a loud push. False for messages that a version before 0.9.0 sent."},
	{"attempts", "integer", "How many have failed."},
	{"error", "text|null", "Why the last one failed, or why the channel sends nothing."},
	END};
OBJECT(deadletter) = {
	{"sequence", "integer", NULL},
	{"channel", "text", NULL},
	{"title?", "text", "The title of the channel."},
	{"person?", "reached_person", "The one person whom the channel reaches."},
	{"monitor?", "text", "The name of the monitor of its alert."},
	{"case?", "text", "Of its alert."},
	{"key", "text", "Its webhook-id."},
	{"body", "text", "What is sent, as JSON text."},
	{"created_at", "time", NULL},
	{"created_wall_ms", "integer", "The same in milliseconds since 1970."},
	{"attempts", "integer", NULL},
	{"last_error", "text|null", NULL},
	END};
OBJECT(acknowledgement) = {
	{"acknowledged", "integer", "The number of alerts that were not acknowledged before."},
	{"covered_until", "time|null", "Until then, new alerts with the same causes and no higher severity are acknowledged when they open."},
	END};
OBJECT(deadletter_count) = {{"messages", "integer", "The number of messages."}, END};
OBJECT(job_address) = {
	{"address", "text", "It is a secret."},
	{"pins", "text|null", "For curl --pinnedpubkey; null: a CA has issued the certificate."},
	END};
OBJECT(job) = {
	{"address", "text", "To which the job reports; it is a secret."},
	{"pins", "text|null", "For curl --pinnedpubkey; null: a CA has issued the certificate."},
	{"door_pins?", "text|null", "The door's own keys, which a client gets with the server name quorate whatever the certificate is."},
	{"alternatives?", "[job_address]", "The same address at the other addresses of the door, for when this one fails."},
	{"script?", "text|null", "On request. It contains the secret address; null: that cannot be quoted for a shell."},
	{"state", "job_state", NULL},
	{"words", "text", "What was reported last, or is missing."},
	{"running", "boolean", "A start was reported, and no end since."},
	{"due_at", "time|null", "When the next report is due."},
	{"schedule?", "text", "The monitor's target."},
	{"zone?", "text", "The time zone of its schedule; absent for an interval."},
	{"alert_at", "time|null", "When a missing report opens an alert; null: one is open already."},
	{"started_at", "time|null", NULL},
	{"ended_at", "time|null", NULL},
	{"ran_ms", "integer|null", "How long the job took; null: its start was not reported."},
	{"exit_status", "integer|null", NULL},
	{"output", "text|null", "The last part of the job's output."},
	END};
OBJECT(joined) = {{"probe", "text", NULL}, END};
OBJECT(door) = {
	{"port", "integer", NULL},
	{"pin", "text", NULL},
	{"next_pin", "text|null", NULL},
	{"own", "boolean", NULL},
	{"certificate", "text", "PEM: the certificate with this pin; its name is quorate."},
	{"public_pin", "text|null", "Of the operator's certificate, which clients of the API see."},
	{"unaware", "[text]", "Probes that do not know the next pin yet."},
	END};
OBJECT(margin) = {{"blind", "integer", NULL}, {"none", "integer", NULL}, {"one", "integer", NULL}, {"more", "integer", NULL},
	{"chosen?", "integer", "Those of none whose own regions or quorum leave no seat to spare."},
	{"unproven?", "integer", "Monitors that are judged without the seats that cannot reach the target."}, END};
OBJECT(open_alerts) = {{"open", "integer", NULL}, {"reach_nobody?", "integer", "How many of them no channel has received or will receive."}, END};
OBJECT(results_room) = {
	{"used_bytes", "integer", "The disk space that stored results use."},
	{"limit_bytes", "integer", "Their limit: results_gib in coordinator.yml."},
	{"limit_days", "integer", "How long they are kept at most: retention_days in coordinator.yml."},
	{"oldest_at", "time|null", "When the oldest stored result arrived; null: there is none."},
	END};
OBJECT(retention_clock) = {
	{"wall_ahead_ms", "integer|null", "How far the wall clock is ahead of it; negative if it is behind. null: the retention clock is not set yet."},
	{"adopt_in_ms", "integer", "The running time after which it adopts the wall clock, or moves towards it if that has changed several times."},
	END};
OBJECT(store) = {
	{"ok", "boolean", NULL},
	{"problem", "text|null", "Why nothing can be changed."},
	{"results_problem", "text|null", NULL},
	{"disk_problem", "text|null", NULL},
	{"speed_problem", "text|null", "Results arrive faster than they can be written."},
	{"history_problem", "text|null", "Earlier results were lost because their file was damaged, a table is damaged now, or the database went backwards."},
	{"backlog_problem", "text|null", "The changes that wait for the store are near their limit, or have passed it and left a gap in the history."},
	{"disk_free_bytes", "integer", NULL},
	{"disk_total_bytes", "integer", NULL},
	{"results_queued", "integer", NULL},
	{"results", "results_room", "The history of single results."},
	{"retention_clock", "retention_clock|null", "The clock for deletion by age; null while it agrees with the wall clock."},
	END};
OBJECT(backup) = {{"problem", "text|null", NULL}, END};
OBJECT(sign_on_state) = {{"problem", "text|null", "Why the OpenID provider could not be used at the last attempt."}, END};
OBJECT(failover_warning) = {
	{"kind", "failover_risk", "settings: the files differ. clock: the clocks are more than a minute apart. url: it names one coordinator."},
	{"address", "text", "Of the standby, or the one that url names."},
	{"text", "text", NULL},
	{"keys?", "[text]", "The keys of coordinator.yml that differ; channels.NAME for a channel."},
	{"ahead_s?", "integer", "How far the standby's clock is ahead; negative: behind."},
	END};
OBJECT(reload) = {
	{"program?", "text", "In a list: coordinator or probe."},
	{"name?", "text|null", "In a list: the probe's name, or the coordinator's cluster_address, if it has one."},
	{"refused", "boolean", "Its last reload found errors, so an earlier configuration is in effect."},
	{"needs_restart", "[text]", "The keys whose new values take effect only at its next start."},
	END};
OBJECT(coordinator) = {
	{"address", "text|null", "Where the others reach it, or probes; null: it has no door."},
	{"version", "text", NULL},
	{"works", "boolean", "false: it is a standby."},
	{"since", "time", "When it became active, or a standby."},
	{"heard_at", "time", "Its last heartbeat."},
	{"obstacle", "text|null", "Why it cannot take over; null: it can, or it is active."},
	{"warnings?", "[failover_warning]", "What would go wrong at a failover."},
	END};
OBJECT(drain_loss) = {{"count", "integer", "Their number."}, {"monitors", "[text]", "At most 20 of them, as ORGANIZATION/NAME."}, END};
OBJECT(drained) = {{"successor", "text", "The address of the coordinator that takes over now."}, END};
OBJECT(standby) = {
	{"problem", "text|null", "Why no other one would take over."},
	{"from_memory", "boolean", "The shared database has not responded for a long time: confirmed outages are notified from memory, and all other messages are held."},
	{"warnings?", "[failover_warning]", "What would go wrong at a failover."},
	END};
OBJECT(heartbeat) = {
	{"host", "text|null", "The host of the service that receives the requests."},
	{"taken_at", "time|null", "When it last accepted a request; null: never."},
	{"problem", "text|null", "Why the latest request failed."},
	END};
OBJECT(outbox) = {
	{"pending", "integer", NULL}, {"sent", "integer", NULL}, {"failed_attempts", "integer", NULL}, {"dead", "integer", NULL},
	{"overdue?", "text|null", "A notification that is overdue, although its channel works and no delivery was attempted."},
	{"channels", "[channel]", NULL}, END};
OBJECT(verdict_counts) = {
	{"votes", "integer", NULL}, {"bursts", "integer", NULL}, {"bursts_denied", "integer", NULL}, {"transitions", "integer", NULL},
	{"mass_flip", "boolean", NULL}, END};
OBJECT(acme_certificate) = {
	{"name", "text", "The host name."},
	{"expires_at", "time|null", "null: it has no certificate yet."},
	{"problem", "text|null", "Why the certificate was not issued or renewed."},
	END};
OBJECT(door_state) = {
	{"port", "integer", NULL},
	{"pin", "text", NULL},
	{"certificate_problem", "text|null", "Why the operator's certificate is not in use, or the first problem of ACME."},
	{"acme?", "[acme_certificate]", "Only with door.acme."},
	{"former_ports?", "[integer]", "Those of door.former_ports that are open."},
	{"not_moved?", "[text]", "Probes that use a former port, or an address that is not in door.addresses."},
	{"strangers", "integer", NULL}, {"links", "integer", NULL}, {"api", "integer", NULL}, {"accepted", "integer", NULL},
	{"ended", "{integer}", "Connections by the reason for which they were closed."},
	END};
OBJECT(failing_channel) = {
	{"name", "text", NULL},
	{"title?", "text", "The title of the channel."},
	{"person?", "reached_person", "The person whom the channel reaches."},
	{"since", "time", NULL},
	{"pending", "integer", "Notifications that are queued."},
	END};
OBJECT(reach) = {
	{"has_channel", "boolean", "The caller has a channel, or the alerts of one of its monitors go to a channel of the operator."},
	{"unrouted_monitors", "integer", "If one of these went down now, no route or channel would be set up for it. Paused monitors do not count."},
	{"unrouted_organizations", "[text]", "The organizations of those monitors, at most 20."},
	{"channel_warnings?", "[text]", "Warnings about the first channels whose receiver the address policy forbids, unless they are already failing."},
	{"unknown_organizations?", "[text]", "Up to 20 warnings about channels of coordinator.yml that name an unknown organization. Only for keys of all organizations."},
	{"failing_channels", "[failing_channel]", "The caller's channels that cannot deliver, at most 20."},
	END};
OBJECT(figures) = {
	{"id", "id", "Of the monitor."},
	{"response_us", "integer|null", "The median of the newest results of its probes; failed checks do not count."},
	{"expires_at", "time|null", "The earliest expiry of its certificates, or that of its domain, which is accurate to a day."},
	{"regions?", "[region_result]", "With ?regions: the newest result of each of its regions."},
	{"hours?", "text", "The worst state in each of the last 24 hours, oldest first: d down, g degraded, ? undetermined, m maintenance, u up, p paused, - no data."},
	{"down_seconds?", "integer", "In those hours."},
	{"available?", "number|null", "In the last 30 days, in percent, counted as in reports."},
	END};
OBJECT(installation) = {
	{"id", "text|null", "A fingerprint of state.key; null: the store is in memory."},
	{"empty", "boolean", "There are no monitors and no probes."},
	{"problem", "text|null", "Which file of the state directory was lost, and the remedy."},
	END};
OBJECT(status) = {
	{"status", "text", "ok, starting, or degraded: and a part (store, installation, quorum, notifications)."},
	{"version", "text", NULL},
	{"started_at?", "time", NULL},
	{"monitors", "{integer}", "The number in each state, and the total."},
	{"margin?", "margin", "Monitors by the number of further silent seats that their quorum tolerates; blind: the quorum is unreachable."},
	{"shared_places?", "[shared_place]", "The providers, hosts and source addresses that hold the quorum of a monitor."},
	{"sight_lost?", "boolean", "More than half of the probes fell silent at once."},
	{"probes?", "{integer}", "The number in each state, and the total."},
	{"alerts", "open_alerts", NULL},
	{"notifications", "reach", "Whether anyone would be notified of an alert."},
	{"hold?", "boolean", "No alert is opened or closed: the coordinator has just started."},
	{"loop_lag_ms?", "integer", NULL},
	{"store?", "store", NULL},
	{"installation?", "installation", NULL},
	{"backup?", "backup", NULL},
	{"single_sign_on?", "sign_on_state|null", "null: no OpenID provider is configured."},
	{"standby?", "standby", "Of the coordinators that share the store."},
	{"reloads?", "[reload]", "Up to 20 programs that have not taken over all of their configuration files."},
	{"outbox?", "outbox", NULL},
	{"heartbeats?", "[heartbeat]", NULL},
	{"untested_probes?", "[{text}]", "The name and version of each probe that is older than the previous release."},
	{"waiting_mails?", "[mail_delay]", "The status pages whose emails to subscribers wait for a limit. Absent if there is none."},
	{"endless_maintenances?", "[id]", "Up to 20 recurring maintenances whose windows leave no gap. Absent if there is none."},
	{"missing_targets?", "{integer}", "By source of discovery: the monitors whose targets have left with too many others, and that still alert. Absent if there is none."},
	{"unknown_time_zones?", "[text]", "Up to 20 stored objects whose time zone this machine does not have."},
	{"link?", "{integer}", "Counters of the connections with probes."},
	{"door?", "door_state|null", "null: it has none."},
	{"door_pins?", "text|null", "The pins of the door's present and next key, separated by a semicolon; null: there is no door."},
	{"verdicts?", "verdict_counts", NULL},
	END};
OBJECT(rehearsed_alert) = {
	{"kind", "alert_kind", NULL}, {"severity", "severity", NULL}, {"opened_at", "time", NULL},
	{"closed_at", "time|null", "null: it would be open now."}, {"reason", "text", "Its code."}, {"text", "text", NULL}, END};
OBJECT(rehearsal) = {
	{"from", "time", "The start of the oldest result that was replayed."},
	{"votes", "integer", "The number of replayed results."},
	{"total", "integer", "How many alerts there would have been."},
	{"alerts", "[rehearsed_alert]", "The first 200, in the order of their end."},
	{"not_replayed?", "text", "Says that the second opinions which the monitor wants are missing in the replay."},
	END};
OBJECT(silent_probe) = {{"probe", "text", NULL}, {"region", "text", NULL}, END};
OBJECT(trial_value) = {
	{"hash", "text|null", "The same for equal values. null: there is no value to compare."},
	{"text", "text|null", "The beginning of the value, or why there is none. null with a hash: the header or member is absent."},
	{"mixed", "boolean", "The addresses of the target returned different values."},
	END};
OBJECT(trial_vote) = {
	{"region", "text", NULL},
	{"counts", "boolean", "false: no probe of the region may run the check, and the monitor does not name the region."},
	{"verdict", "verdict", "none: no vote. A critical threshold with counts_as: down is down."},
	{"detail", "text", "What the probe found, or why there is no vote. Always in English."},
	{"value?", "trial_value", "With expect.same, if the probe has responded."},
	END};
OBJECT(trial_quorum) = {{"down", "integer", "Votes needed for down."}, {"up", "integer", "Votes needed for up."}, END};
OBJECT(trial) = {
	{"agreement?", "agreement", "With expect.same: the values that the regions see."},
	{"results", "[&result_answer]", "One of each region, in the order of their arrival."},
	{"silent", "[silent_probe]", "Those that have not responded in time."},
	{"votes", "[trial_vote]", "One for each region of the monitor, including those that could not be asked."},
	{"quorum", "trial_quorum", "The monitor's quorum for the regions that count."},
	{"changes_target", "boolean", "The check changes something at the target, as a POST does."},
	{"refresh?", "refresh_outcome", "With the parameter refresh: requested, or why no votes were. unchanged: the results agree with the state; "
		"inactive: the monitor is paused or has no probes; confirming: a confirmation is running; no_rounds: it has rounds 0; "
		"sends_data: its steps change the target; limited: a budget, or the target's rate limit, allows no extra checks; "
		"long_interval: a result is worse than the state, and the interval is above a minute."},
	{"foreign_redirect?", "foreign_redirect", "As in the explanation of a monitor."},
	{"left_address?", "left_address", "As in the explanation of a monitor."},
	{"insecure_redirect?", "insecure_redirect", "As in the explanation of a monitor."},
	END};
OBJECT(overview_monitor) = {
	{"id", "id", NULL}, {"name", "text", NULL}, {"organization", "text", NULL}, {"type", "check_kind", NULL}, {"target", "text", NULL},
	{"other_hosts?", "integer", "The number of further hosts that it checks."},
	{"state", "monitor_state", NULL}, {"label", "monitor_label", "Its condition in one word: the state, refined by its cause."},
	{"since", "time|null", NULL}, {"service?", "text", NULL}, {"labels?", "{text}", NULL},
	{"failing_regions?", "[text]", "The regions whose newest results fail, if it has several regions."},
	{"confirming?", "boolean", "It is not down, but a region fails, and no other one has worked since."},
	{"fails_only_in?", "text", "The only failing region, if another one has worked since its failure began."},
	{"silent?", "boolean", "It is not up, and a silent route keeps its alerts from the caller's people and channels."}, END};
OBJECT(overview_cause) = {
	{"type", "text", "host, monitor (one without a host) or probes (votes are missing)."}, {"name", "text", "The host, or the id of that monitor."}, END};
OBJECT(overview_alert) = {
	{"id", "id", NULL}, {"case", "text", NULL}, {"kind", "alert_kind", NULL}, {"severity", "severity", NULL}, {"state", "alert_state", NULL},
	{"opened_at", "time", NULL},
	{"monitor", "id|null", "null: it is about a probe or an SLO."},
	{"objective?", "text", "The name of the SLO that it is about."}, {"probe?", "text|null", "The name of the probe that it is about."},
	{"organization", "text", NULL}, {"started_at?", "time|null", "When its cause began."},
	{"down_since?", "time", "Of a flapping alert: its monitor is down now, since then."},
	{"names?", "{text}", "For an author such as `anna.email (link)`: the full name of the person."},
	{"acknowledged_by", "text|null", "null: nobody, or hidden from customers."},
	{"seen_by_customer?", "boolean", "Only the customer has acknowledged it, and the caller acts for the provider."},
	{"objective_title?", "text", NULL}, {"muted_until?", "time", NULL}, {"partial_outage?", "boolean", "It reports a partial outage."},
	{"cause?", "overview_cause", "Of the outage of its monitor, or of all present outages of its SLO."},
	{"holds_back?", "[text]", "Dependent monitors whose alerts are suppressed: their names, the first 50."},
	{"text", "text|null", "The reason."}, {"display?", "text", "What to show to people instead, as in the reason of an alert."},
	{"ja", "text|null", "The same in Japanese."}, END};
OBJECT(overview_vote) = {
	{"probe", "text", NULL}, {"region", "text", NULL}, {"verdict", "verdict|null", NULL}, {"fate", "fate", NULL}, {"detail?", "text|null", NULL},
	{"ja?", "text", "The detail of a failure or a warning in Japanese."}, {"why?", "text|null", NULL}, {"at", "time|null", NULL}, END};
OBJECT(attention) = {
	{"monitor", "id", NULL}, {"seats", "integer", NULL}, {"tally", "tally", NULL}, {"votes", "[overview_vote]", NULL}, END};
OBJECT(overview_incident) = {
	{"id", "id", NULL}, {"title", "text", NULL}, {"page", "text", "The name of the status page."}, {"organization?", "text", NULL},
	{"started_at", "time", NULL}, END};
OBJECT(overview) = {
	{"at", "time", NULL},
	{"judged_at", "time", "When monitors were last evaluated. If this is long ago, the states are stale."},
	{"whole", "boolean", "false: only monitors that have changed since the given revision are listed."},
	{"monitors", "[overview_monitor]", NULL},
	{"revision", "text", "For the next request."},
	{"total", "integer", "The number of monitors. If a client has more, some were removed."},
	{"alerts", "[overview_alert]", "Those that are open."},
	{"attention", "[attention]", "The votes about the 40 monitors that are worst."},
	{"incidents", "[overview_incident]", "The unresolved notices of status pages."},
	END};
OBJECT(health) = {{"status", "text", NULL}, END};
OBJECT(openapi) = {END};

const struct object openapi_objects_operation[] = {
	PART(choice), PART(window), PART(action_selector), PART(margin), PART(open_alerts), PART(results_room),
	PART(retention_clock), PART(store), PART(backup), PART(sign_on_state), PART(standby), PART(failover_warning), PART(reload), PART(heartbeat),
	PART(outbox), PART(verdict_counts), PART(acme_certificate), PART(door_state), PART(failing_channel), PART(reach),
	PART(rehearsed_alert), PART(silent_probe), PART(trial_value), PART(trial_vote), PART(trial_quorum), PART(overview_monitor),
	PART(overview_cause), PART(overview_alert), PART(overview_vote), PART(attention), PART(overview_incident),
	{"action", action, "An action that would succeed now, and have an effect."},
	{"delivery", delivery, "The delivery status of a message about an alert."},
	{"deadletter", deadletter, "A message that no channel could deliver."},
	{"acknowledgement", acknowledgement, "The result of acknowledging several alerts."},
	{"deadletter_count", deadletter_count, "The number of messages that were resent or removed."},
	{"job_address", job_address, "An address to which a job can report."},
	{"job", job, "The status of the job of a heartbeat monitor."},
	{"choices", choices, "The values that a field accepts."},
	{"joined", joined, "The probe that has joined."},
	{"door", door, "The keys of the door."},
	{"coordinator", coordinator, "One of the coordinators that share a store."},
	{"installation", installation, "The identity of the installation, and whether its files are complete."},
	{"drain_loss", drain_loss, "Monitors that depend on a probe."},
	{"drained", drained, "Who takes over."},
	{"status", status, "The health of the coordinator; for a customer's key, only the state of its own monitors."},
	{"figures", figures, "What the list of monitors shows beside the state."},
	{"overview", overview, "A summary of all monitors."},
	{"rehearsal", rehearsal, "The alerts that would have opened."},
	{"trial", trial, "The results of probes for a monitor that is not registered."},
	{"health", health, "In a word."},
	{"openapi", openapi, "An OpenAPI document."},
	END};
// clang-format on
