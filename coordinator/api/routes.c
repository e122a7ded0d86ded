// SPDX-License-Identifier: MIT
/*
 * The API's one table: each route with its role, its input and its output. The server dispatches
 * by it, openapi.json is written from it, and the tests walk it. A path without captures stands
 * before one that would capture it.
 */
#include "coordinator/api/handlers.h"
#include "coordinator/api/ledger.h"
#include "coordinator/api/http/server.h"
#include "coordinator/api/pages/pages.h"
#include "coordinator/statuspages/statuspages.h"
#include "quorate/limits.h"

#define OPEN             (-1) /* no key needed */
#define SMALL            ((size_t)16 * 1024)
#define API              "/api/v1"
#define MAINTENANCE_BODY ((size_t)256 * 1024)
/* JSON may take six bytes for one. */
#define SECRET_BODY ((size_t)6 * SECRET_VALUE_MAX_BYTES + 64)

/*
 * OWN_x: a key of some organizations may use the route, too, and sees their objects only.
 */
#define GET(path, who, fn, doc, out, params)                                                       \
	{                                                                                          \
		.method = "GET", .pattern = (path), .role = (who), .handle = (fn),                 \
		.summary = (doc), .gives = (out), .query = (params), .status = 200                 \
	}
#define OWN_GET(path, who, fn, doc, out, params)                                                   \
	{                                                                                          \
		.method = "GET", .pattern = (path), .role = (who), .by_organization = true,        \
		.handle = (fn), .summary = (doc), .gives = (out), .query = (params), .status = 200 \
	}
#define POST(path, who, fn, room, doc, in, out, code)                                              \
	{                                                                                          \
		.method = "POST", .pattern = (path), .role = (who), .handle = (fn),                \
		.body_max_bytes = (room), .summary = (doc), .takes = (in), .gives = (out),         \
		.status = (code)                                                                   \
	}
#define OWN_POST(path, who, fn, room, doc, in, out, code)                                          \
	{                                                                                          \
		.method = "POST", .pattern = (path), .role = (who), .by_organization = true,       \
		.handle = (fn), .body_max_bytes = (room), .summary = (doc), .takes = (in),         \
		.gives = (out), .status = (code)                                                   \
	}
/* What a person does with an alert: a comment may come with it. */
#define NOTE(path, fn, doc)                                                                        \
	{                                                                                          \
		.method = "POST", .pattern = (path), .role = ROLE_RESPONDER,                       \
		.by_organization = true, .handle = (fn), .body_max_bytes = SMALL,                  \
		.body_optional = true, .summary = (doc), .takes = "alert_note", .gives = "alert",  \
		.status = 200                                                                      \
	}
#define DELETE(path, who, fn, doc)                                                                 \
	{                                                                                          \
		.method = "DELETE", .pattern = (path), .role = (who), .handle = (fn),              \
		.summary = (doc), .status = 204                                                    \
	}
#define OWN_DELETE(path, who, fn, doc)                                                             \
	{                                                                                          \
		.method = "DELETE", .pattern = (path), .role = (who), .by_organization = true,     \
		.handle = (fn), .summary = (doc), .status = 204                                    \
	}
/* Reports of jobs. Their programs may add parameters that other services know. */
#define BEAT_GET(path, doc)                                                                        \
	{                                                                                          \
		.method = "GET", .pattern = (path), .role = OPEN, .private_path = true,            \
		.handle = handle_beat, .summary = (doc), .gives = "text", .query = ANY_QUERY,      \
		.status = 200                                                                      \
	}
#define BEAT_POST(path, doc)                                                                       \
	{                                                                                          \
		.method = "POST", .pattern = (path), .role = OPEN, .private_path = true,           \
		.handle = handle_beat, .body_max_bytes = API_BODY_MAX_BYTES,                       \
		.body_optional = true, .text = true, .summary = (doc), .gives = "text",            \
		.query = ANY_QUERY, .status = 200                                                  \
	}

const struct route api_routes[] = {
	OWN_GET(API "/monitors", ROLE_VIEWER, handle_monitors_list,
		"Monitors with their state, in the order of their making.", "[monitor]",
		"name service state limit cursor effective organization label source"),
	OWN_POST(API "/monitors", ROLE_EDITOR, handle_monitors_create, API_MONITOR_MAX_BYTES,
		"Registers a monitor.", "monitor", "monitor", 201),
	OWN_GET(API "/monitors/{monitor}", ROLE_VIEWER, handle_monitor_get,
		"One monitor, by id, external_id or name.", "monitor", "effective"),
	{.method = "PUT",
		.pattern = API "/monitors/{monitor}",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_monitor_put,
		.body_max_bytes = API_MONITOR_MAX_BYTES,
		.summary = "Replaces a monitor; If-Match guards against losing another's change.",
		.takes = "monitor",
		.gives = "monitor",
		.status = 200},
	OWN_DELETE(API "/monitors/{monitor}", ROLE_EDITOR, handle_monitor_delete,
		"Removes a monitor."),
	OWN_GET(API "/monitors/{monitor}/explain", ROLE_VIEWER, handle_monitor_explain,
		"The votes, their fates, the rule, the decision and what would change it.",
		"explanation", "audience lang"),
	{.method = "POST",
		.pattern = API "/monitors/{monitor}/pause",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_monitor_pause,
		.body_max_bytes = SMALL,
		.body_optional = true,
		.summary = "Stops checking a monitor, for a while or until it is resumed; its open "
			   "alerts are closed.",
		.takes = "pause_request",
		.gives = "monitor",
		.status = 200},
	OWN_POST(API "/monitors/{monitor}/resume", ROLE_EDITOR, handle_monitor_resume, 0,
		"Ends a pause.", NULL, "monitor", 200),
	{.method = "POST",
		.pattern = API "/monitors/{monitor}/check",
		.role = ROLE_RESPONDER,
		.by_organization = true,
		.handle = handle_monitor_check,
		.summary = "Lets one probe of each region check a monitor at once, and answers "
			   "with what they saw. This is no vote.",
		.gives = "trial",
		.query = "lang",
		.status = 200},
	OWN_POST(API "/monitors/{monitor}/rehearsal", ROLE_EDITOR, handle_monitor_rehearsal,
		API_MONITOR_MAX_BYTES,
		"Which alerts a monitor would have raised within the last week, had it been like "
		"this.",
		"monitor", "rehearsal", 200),
	OWN_GET(API "/monitors/{monitor}/receivers", ROLE_VIEWER, handle_monitor_receivers,
		"Which channels would get an alert about a monitor, and when.", "told",
		"kind severity reason at"),
	{.method = "POST",
		.pattern = API "/monitors/{monitor}/receivers",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_monitor_receivers_try,
		.body_max_bytes = MAINTENANCE_BODY,
		.summary = "The same if its organization had these channels, groups, routes and "
			   "rotas. Nothing is stored.",
		.takes = "receivers",
		.gives = "told",
		.query = "kind severity reason at",
		.status = 200},
	OWN_GET(API "/monitors/{monitor}/heartbeat", ROLE_EDITOR, handle_heartbeat_get,
		"What is known of the job of a heartbeat, and the address to which it reports.",
		"job", NULL),
	OWN_POST(API "/monitors/{monitor}/heartbeat/address", ROLE_EDITOR, handle_heartbeat_renew,
		0, "Gives a heartbeat another address; the old one is void.", NULL, "job", 200),
	OWN_GET(API "/monitors/{monitor}/results", ROLE_VIEWER, handle_monitor_results,
		"The results, newest first.", "[result]", "from to limit cursor lang"),
	OWN_GET(API "/monitors/{monitor}/ledger", ROLE_VIEWER, handle_monitor_ledger,
		"In which state a monitor was, and when, to the second; oldest first.",
		"[ledger_entry]", "from to"),
	OWN_GET(API "/monitors/{monitor}/history", ROLE_VIEWER, handle_monitor_history,
		"Verdicts and response times in steps, for each region, and the states of the "
		"monitor.",
		"history", "from to step phase measure"),
	OWN_GET(API "/reports/availability", ROLE_VIEWER, handle_availability,
		"The availability in a month, in the time zone of each organization.",
		"[availability]", "month organization by"),
	OWN_POST(API "/apply", ROLE_EDITOR, handle_apply, API_BODY_MAX_BYTES,
		"Creates and updates many monitors, all or nothing.", "apply", "applied", 200),
	{.method = "POST",
		.pattern = API "/trial",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_trial,
		.body_max_bytes = API_MONITOR_MAX_BYTES,
		.summary = "Lets one probe of each region check a monitor once that is not "
			   "registered, and answers with what they saw. Nothing is stored.",
		.takes = "monitor",
		.gives = "trial",
		.query = "lang",
		.status = 200},
	OWN_GET(API "/regions", ROLE_VIEWER, handle_regions_list, "All regions.", "[region]", NULL),
	POST(API "/regions", ROLE_EDITOR, handle_regions_create, SMALL, "Registers a region.",
		"region", "region", 201),
	OWN_GET(API "/regions/{region}", ROLE_VIEWER, handle_region_get, "One region, by name.",
		"region", NULL),
	DELETE(API "/regions/{region}", ROLE_EDITOR, handle_region_delete,
		"Removes a region that no probe is in."),
	OWN_GET(API "/probes", ROLE_VIEWER, handle_probes_list,
		"All probes and how they are doing.", "[probe]", "region standing"),
	{.method = "POST",
		.pattern = API "/probes",
		.role = ROLE_OPERATOR,
		.handle = handle_probes_create,
		.body_max_bytes = SMALL,
		.summary = "Registers a probe; the answer has its token, this once, and with a "
			   "door its join string, good for ?valid= (1h).",
		.takes = "probe",
		.gives = "probe",
		.query = "valid",
		.status = 201},
	OWN_GET(API "/probes/{probe}", ROLE_VIEWER, handle_probe_get, "One probe, by name.",
		"probe", NULL),
	{.method = "POST",
		.pattern = API "/probes/{probe}/token",
		.role = ROLE_OPERATOR,
		.handle = handle_probe_token,
		.summary = "Gives a probe a new token, and with a door a join string; the old ones "
			   "are void, and its session ends.",
		.gives = "probe",
		.query = "valid",
		.status = 200},
	POST(API "/probes/{probe}/revoke", ROLE_OPERATOR, handle_probe_revoke, 0,
		"Takes a probe's token and join string away: it is cut, and its votes count no "
		"more.",
		NULL, "probe", 200),
	POST(API "/probes/{probe}/drain", ROLE_OPERATOR, handle_probe_drain, 0,
		"Takes a probe out of service: its seats go to others, its absence is no alert.",
		NULL, "probe", 200),
	POST(API "/probes/{probe}/undrain", ROLE_OPERATOR, handle_probe_undrain, 0,
		"Puts a drained probe back into service.", NULL, "probe", 200),
	DELETE(API "/probes/{probe}", ROLE_OPERATOR, handle_probe_delete, "Removes a probe."),
	GET(API "/coordinators", ROLE_VIEWER, handle_coordinators_list,
		"The coordinators that share the store, and which of them works.", "[coordinator]",
		NULL),
	POST(API "/coordinators/drain", ROLE_OPERATOR, handle_coordinators_drain, 0,
		"Lets the coordinator that works hand over to one that stands by, as soon as its "
		"messages have arrived.",
		NULL, "drained", 200),
	GET(API "/door", ROLE_OPERATOR, handle_door_get,
		"The keys of the door, now and next, and which probes do not know the next one "
		"yet.",
		"door", NULL),
	{.method = "POST",
		.pattern = API "/door/rotate",
		.role = ROLE_OPERATOR,
		.handle = handle_door_rotate,
		.summary = "Changes to the next key; refused while probes do not know it, unless "
			   "?force=true.",
		.gives = "door",
		.query = "force",
		.status = 200},
	POST(API "/join", OPEN, handle_join, SMALL,
		"A probe trades the secret of its join string, once, for a token of its own "
		"making.",
		"join", "joined", 200),
	OWN_GET(API "/secrets", ROLE_VIEWER, handle_secrets_list,
		"All secrets, without their values, and how many monitors use each.", "[secret]",
		NULL),
	OWN_GET(API "/secrets/{secret}", ROLE_VIEWER, handle_secret_get,
		"One secret, by name (a slash in it as %2F), without its value; and who uses it.",
		"secret", NULL),
	{.method = "PUT",
		.pattern = API "/secrets/{secret}",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_secret_put,
		.body_max_bytes = SECRET_BODY,
		.summary =
			"Gives a secret a value, and makes it when there is none (201); the voters "
			"of the monitors that use it are told at once.",
		.takes = "secret_value",
		.gives = "secret",
		.status = 200},
	OWN_DELETE(API "/secrets/{secret}", ROLE_EDITOR, handle_secret_delete,
		"Removes a secret that no monitor uses."),
	OWN_GET(API "/maintenances", ROLE_VIEWER, handle_maintenances_list,
		"All maintenances, with the window that is under way or next, in the order of "
		"their making.",
		"[maintenance]", NULL),
	OWN_POST(API "/maintenances", ROLE_RESPONDER, handle_maintenances_create, MAINTENANCE_BODY,
		"Plans maintenance, once or again and again: what it is about is checked, and no "
		"alert of it opens.",
		"maintenance", "maintenance", 201),
	OWN_GET(API "/maintenances/{maintenance}", ROLE_VIEWER, handle_maintenance_get,
		"One maintenance, by id.", "maintenance", NULL),
	OWN_POST(API "/maintenances/{maintenance}/end", ROLE_RESPONDER, handle_maintenance_end, 0,
		"Ends the window that is under way: its monitors are looked at again, and what is "
		"wrong is told. By id, or by the monitor that it is about alone.",
		NULL, "maintenance", 200),
	OWN_DELETE(API "/maintenances/{maintenance}", ROLE_RESPONDER, handle_maintenance_delete,
		"Removes a maintenance with all its windows, the one under way included."),
	OWN_GET(API "/exclusions", ROLE_VIEWER, handle_exclusions_list,
		"All times that reports leave out, in the order of their making.", "[exclusion]",
		NULL),
	OWN_POST(API "/exclusions", ROLE_EDITOR, handle_exclusions_create, MAINTENANCE_BODY,
		"Lets reports leave out a time, for a reason.", "exclusion", "exclusion", 201),
	OWN_DELETE(API "/exclusions/{exclusion}", ROLE_EDITOR, handle_exclusion_delete,
		"Removes an exclusion: the time counts in reports again."),
	OWN_GET(API "/objectives", ROLE_VIEWER, handle_objectives_list,
		"All service level objectives, with what is left of their error budgets, in the "
		"order of their making.",
		"[objective]", NULL),
	OWN_POST(API "/objectives", ROLE_EDITOR, handle_objectives_create, MAINTENANCE_BODY,
		"Defines a service level objective.", "objective", "objective", 201),
	OWN_GET(API "/objectives/{objective}", ROLE_VIEWER, handle_objective_get,
		"One objective, with what is left of its error budget.", "objective", NULL),
	{.method = "PUT",
		.pattern = API "/objectives/{objective}",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_objective_put,
		.body_max_bytes = MAINTENANCE_BODY,
		.summary = "Gives an objective other settings, and defines it when there is none.",
		.takes = "objective",
		.gives = "objective",
		.query = "dry_run",
		.status = 200},
	OWN_DELETE(API "/objectives/{objective}", ROLE_EDITOR, handle_objective_delete,
		"Removes an objective. Its alert closes."),
	OWN_GET(API "/organizations", ROLE_VIEWER, handle_organizations_list,
		"All organizations, with the number of their monitors, probes and keys, and the "
		"worst state of a monitor.",
		"[organization]", NULL),
	POST(API "/organizations", ROLE_OPERATOR, handle_organizations_create, MAINTENANCE_BODY,
		"Registers an organization.", "organization", "organization", 201),
	OWN_GET(API "/organizations/{organization}", ROLE_VIEWER, handle_organization_get,
		"One organization, by name.", "organization", NULL),
	{.method = "PUT",
		.pattern = API "/organizations/{organization}",
		.role = ROLE_OPERATOR,
		.handle = handle_organization_put,
		.body_max_bytes = MAINTENANCE_BODY,
		.summary = "Gives an organization other settings, and registers it when it is not.",
		.takes = "organization",
		.gives = "organization",
		.status = 200},
	DELETE(API "/organizations/{organization}", ROLE_OPERATOR, handle_organization_delete,
		"Removes an organization that has neither monitors nor probes nor keys."),
	OWN_GET(API "/status-pages", ROLE_VIEWER, handle_status_pages_list,
		"The status pages of organizations, in the order of their names.", "[status_page]",
		NULL),
	OWN_POST(API "/status-pages", ROLE_EDITOR, handle_status_pages_create, MAINTENANCE_BODY,
		"Makes a status page.", "status_page", "status_page", 201),
	OWN_GET(API "/status-pages/{page}", ROLE_VIEWER, handle_status_page_get,
		"One status page, by name.", "status_page", NULL),
	{.method = "PUT",
		.pattern = API "/status-pages/{page}",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_status_page_put,
		.body_max_bytes = MAINTENANCE_BODY,
		.summary = "Gives a status page other settings, and makes it when there is none; "
			   "its notices and its address stay.",
		.takes = "status_page",
		.gives = "status_page",
		.status = 200},
	OWN_DELETE(API "/status-pages/{page}", ROLE_EDITOR, handle_status_page_delete,
		"Removes a status page with its notices."),
	OWN_POST(API "/status-pages/{page}/address", ROLE_EDITOR, handle_status_page_move, 0,
		"Gives a private status page another address; the old one ends at once.", NULL,
		"status_page", 200),
	OWN_GET(API "/status-pages/{page}/files", ROLE_VIEWER, handle_status_page_files,
		"The files of a status page, for another host: each member is the text of one.",
		"status_files", NULL),
	OWN_POST(API "/status-pages/{page}/notices", ROLE_RESPONDER, handle_status_notice, SMALL,
		"Adds a text to the notice with this title, or begins one.", "status_note",
		"status_page", 200),
	{.method = "DELETE",
		.pattern = API "/status-pages/{page}/notices/{notice}",
		.role = ROLE_RESPONDER,
		.by_organization = true,
		.handle = handle_status_notice_delete,
		.summary = "Removes a notice with all its texts.",
		.gives = "status_page",
		.status = 200},
	OWN_GET(API "/keys", ROLE_ADMIN, handle_keys_list, "All API keys, without their secrets.",
		"[key]", NULL),
	OWN_POST(API "/keys", ROLE_ADMIN, handle_keys_create, SMALL,
		"Makes an API key; the answer has its secret, this once.", "key", "key", 201),
	OWN_DELETE(API "/keys/{key}", ROLE_ADMIN, handle_key_delete, "Removes an API key, by id."),
	GET(API "/people/{person}", ROLE_OPERATOR, handle_person_get,
		"What is stored about a person: keys, contacts, alerts, changes.", "person", NULL),
	DELETE(API "/people/{person}", ROLE_OPERATOR, handle_person_delete,
		"Replaces the name of a person by 'somebody' in everything that is stored."),
	OWN_GET(API "/audit", ROLE_ADMIN, handle_audit_list,
		"Who changed what, newest first: each change with what was there before, without "
		"secrets.",
		"[audit_entry]", "monitor organization limit cursor"),
	OWN_GET(API "/alerts", ROLE_VIEWER, handle_alerts_list, "Alerts, newest first.", "[alert]",
		"state kind monitor digest limit cursor"),
	OWN_GET(API "/alerts/stream", ROLE_VIEWER, handle_alert_stream,
		"Alert events as they happen (server-sent events).", "event-stream",
		"last_event_id"),
	OWN_GET(API "/stream", ROLE_VIEWER, handle_stream,
		"The same events, and every 5 s one that is called beat: when monitors were last "
		"judged.",
		"event-stream", "last_event_id"),
	OWN_GET(API "/alerts/{alert}", ROLE_VIEWER, handle_alert_get,
		"One alert, by id or case; ?audience=customer leaves out probes, people and other "
		"tenants.",
		"alert", "audience lang"),
	OWN_GET(API "/alerts/{alert}/explain", ROLE_VIEWER, handle_alert_explain,
		"Why an alert opened, what happened since, why it closed; from what is stored.",
		"story", "audience lang"),
	OWN_GET(API "/alerts/{alert}/deliveries", ROLE_VIEWER, handle_alert_deliveries,
		"What became of the messages about an alert, the oldest first.", "[delivery]",
		NULL),
	{.method = "POST",
		.pattern = API "/alerts/{alert}/preview",
		.role = ROLE_VIEWER,
		.by_organization = true,
		.handle = handle_template_preview,
		.body_max_bytes = (size_t)1024 * 1024,
		.body_optional = true,
		.summary = "What a channel would send about an alert, with its templates or with "
			   "those of the request. Nothing is sent.",
		.takes = "template_preview",
		.gives = "template_texts",
		.status = 200},
	NOTE(API "/alerts/{alert}/ack", handle_alert_acknowledge,
		"Says that somebody is at it; the channels are told once."),
	NOTE(API "/alerts/{alert}/comment", handle_alert_comment,
		"Adds a comment to an alert that is open, or closed by hand while its cause "
		"lasts."),
	NOTE(API "/alerts/{alert}/close", handle_alert_close,
		"Closes an alert by hand; the next one opens when its cause ended and came back, "
		"or got worse."),
	NOTE(API "/alerts/{alert}/reopen", handle_alert_reopen,
		"Takes back a close by hand while the cause lasts, or an acknowledgement."),
	OWN_GET(API "/receivers", ROLE_VIEWER, handle_receivers_list,
		"The channels, groups, routes and rotas of organizations.", "[receivers]", NULL),
	OWN_GET(API "/receivers/{organization}", ROLE_VIEWER, handle_receivers_get,
		"The channels, groups, routes and rotas of one organization.", "receivers", NULL),
	{.method = "PUT",
		.pattern = API "/receivers/{organization}",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_receivers_put,
		.body_max_bytes = MAINTENANCE_BODY,
		.body_optional = true,
		.summary = "Replaces the channels, groups, routes and rotas of an organization, "
			   "all or nothing.",
		.takes = "receivers",
		.gives = "receivers",
		.query = "dry_run",
		.status = 200},
	OWN_GET(API "/rotas", ROLE_VIEWER, handle_rotas_list,
		"The rotas of organizations, and who is on call now.", "[rota]", NULL),
	OWN_GET(API "/rotas/{rota}", ROLE_VIEWER, handle_rota_get, "One rota, with its next turns.",
		"rota", "from to limit"),
	OWN_POST(API "/rotas/{rota}/exceptions", ROLE_RESPONDER, handle_rota_take_over, SMALL,
		"Lets somebody take over for a while.", "take_over", "rota", 200),
	{.method = "DELETE",
		.pattern = API "/rotas/{rota}/exceptions/{exception}",
		.role = ROLE_RESPONDER,
		.by_organization = true,
		.handle = handle_rota_cancel,
		.summary = "Cancels a take-over. One that is running ends now.",
		.gives = "rota",
		.status = 200},
	OWN_POST(API "/rotas/{rota}/feed", ROLE_EDITOR, handle_rota_feed, 0,
		"Makes an address at which calendar programs read the rota. The last one ends.",
		NULL, "rota_feed", 201),
	GET("/calendar/{calendar}", OPEN, handle_calendar, "The turns of a rota, as iCalendar.",
		"calendar", NULL),
	{.method = "POST",
		.pattern = API "/channels/{channel}/test",
		.role = ROLE_EDITOR,
		.by_organization = true,
		.handle = handle_channel_test,
		.summary =
			"Sends a test message through a channel, and waits for the answer of its "
			"receiver.",
		.gives = "channel_test",
		.status = 200},
	{.method = "POST",
		.pattern = API "/calls/{call}",
		.role = OPEN,
		.handle = handle_call,
		.body_max_bytes = SMALL,
		.form = true,
		.summary = "For Twilio: what a person on the phone hears, and which key was "
			   "pressed. Requests must have the account's signature.",
		.gives = "xml",
		.status = 200},
	GET(API "/deadletters", ROLE_VIEWER, handle_deadletters,
		"Messages that could not be delivered, newest first.", "[deadletter]",
		"limit cursor channel"),
	{.method = "POST",
		.pattern = API "/deadletters/send",
		.role = ROLE_EDITOR,
		.handle = handle_deadletters_send,
		.summary = "Sends the dead letters of a channel again, or the one with a key; each "
			   "has its old webhook-id.",
		.gives = "deadletter_count",
		.query = "channel key",
		.status = 200},
	{.method = "DELETE",
		.pattern = API "/deadletters",
		.role = ROLE_EDITOR,
		.handle = handle_deadletters_remove,
		.summary = "Removes the dead letters of a channel, or the one with a key.",
		.gives = "deadletter_count",
		.query = "channel key",
		.status = 200},
	OWN_GET(API "/overview", ROLE_VIEWER, handle_overview,
		"All monitors in short, the open alerts, and the votes about what is worst; or "
		"what has changed of them.",
		"overview", "since"),
	OWN_GET(API "/status", ROLE_VIEWER, handle_status,
		"How many monitors, probes and alerts are in which state, and how the coordinator "
		"is.",
		"status", NULL),
	GET(API "/openapi.json", OPEN, handle_openapi, "This document.", "openapi", NULL),
	OWN_GET("/metrics", ROLE_VIEWER, handle_metrics, "Metrics for Prometheus.", "text", NULL),
	POST(API "/session", OPEN, handle_session_create, SMALL,
		"Logs a browser in: the answer sets a cookie, which is valid for 12 hours.",
		"login", "session", 201),
	OWN_GET(API "/session", ROLE_VIEWER, handle_session_get,
		"Whose key the request has, and what it may do.", "session", NULL),
	DELETE(API "/session", OPEN, handle_session_delete, "Takes the cookie away."),
	OWN_POST(API "/session/link", ROLE_VIEWER, handle_session_link, 0,
		"Makes a link that logs a browser in with this key, once and within two minutes.",
		NULL, "session_link", 201),
	BEAT_GET("/beat/{beat}", "A job has ended well."),
	BEAT_POST("/beat/{beat}", "The same, with the output of the job."),
	BEAT_GET("/beat/{beat}/{event}", "What else a job reports."),
	BEAT_POST("/beat/{beat}/{event}", "The same, with the output of the job."),
	GET("/", OPEN, handle_page, "The dashboard.", "page", ANY_QUERY),
	GET("/monitors/{monitor}", OPEN, handle_page, "The dashboard's page about a monitor.",
		"page", ANY_QUERY),
	GET("/probes", OPEN, handle_page, "The dashboard's page about probes.", "page", ANY_QUERY),
	GET("/new", OPEN, handle_page, "The dashboard's page that registers monitors.", "page",
		ANY_QUERY),
	GET("/reports", OPEN, handle_page, "The dashboard's page about the availability.", "page",
		ANY_QUERY),
	GET("/settings", OPEN, handle_page, "The dashboard's page about settings.", "page",
		ANY_QUERY),
	GET("/assets/{file}", OPEN, handle_web_file, "A file that the dashboard uses.", "file",
		NULL),
	GET("/alerts", OPEN, handle_alerts_link,
		"The dashboard's page about alerts; for other clients than browsers, how to see "
		"them.",
		"page", ANY_QUERY),
	GET("/alerts/{alert}", OPEN, handle_alert_link,
		"The dashboard's page about an alert, to which messages link; for other clients "
		"than browsers, how to see it.",
		"page", ANY_QUERY),
	GET("/s/{address}", OPEN, handle_status_address,
		"Leads to a status page, whose address ends with a slash.", "status_file",
		ANY_QUERY),
	GET("/s/{address}/", OPEN, handle_status_visitor, "A status page, for everybody.",
		"status_file", ANY_QUERY),
	GET("/s/{address}/{file}", OPEN, handle_status_visitor,
		"A file beside a status page: feed.atom, status.json or badge.svg.", "status_file",
		ANY_QUERY),
	GET("/ack/{link}", OPEN, handle_ack_page,
		"The page to which a link in a message leads that acknowledges an alert.", "page",
		ANY_QUERY),
	{.method = "POST",
		.pattern = "/ack/{link}",
		.role = OPEN,
		.handle = handle_ack,
		.body_max_bytes = SMALL,
		.form = true,
		.summary = "The form of this page: acknowledges the alert, and leads back to the "
			   "page.",
		.query = ANY_QUERY,
		.status = 303},
	{.method = "POST",
		.pattern = "/ack/{link}/{case}",
		.role = OPEN,
		.handle = handle_ack_one,
		.body_max_bytes = SMALL,
		.form = true,
		.summary = "The same for one of the alerts that the link is about: that of a "
			   "digest is about several.",
		.query = ANY_QUERY,
		.status = 303},
	GET("/healthz", OPEN, handle_healthz, "200 while the event loop turns.", "health", NULL),
	GET("/readyz", OPEN, handle_readyz,
		"200 when ready (\"ok\", or \"degraded: store\"), 503 \"starting\" during the hold "
		"after a start.",
		"health", NULL),
};
const size_t api_routes_n = ARRAY_LEN(api_routes);

static char *mount(const struct api_request *r, const char *path)
{
	return statuspages_mount(r->coordinator->statuspages, api_header(r, "Host"), path);
}

int api_open(struct api **out, struct coordinator *coordinator)
{
	struct api_setup setup = api_setup_default;

	setup.routes = api_routes;
	setup.n_routes = api_routes_n;
	setup.mount = mount;
	return api_open_with(out, coordinator, &setup);
}
