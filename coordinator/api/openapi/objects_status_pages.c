// SPDX-License-Identifier: MIT
/* The response objects for status pages. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

OBJECT(public_day) = {
	{"date", "text", "In the time zone of the page."},
	{"down_s", "integer", "The number of seconds for which one of its monitors was down."},
	{"not_observed_s", "integer", NULL},
	{"maintenance_s", "integer", NULL},
	END};
OBJECT(public_component) = {
	{"name", "text", NULL},
	{"group?", "text", "Absent if it is in no group."},
	{"state", "text", "works, slow, not_watched, maintenance, unknown or down."},
	{"partly", "boolean", "Another of its monitors is in a better state."},
	{"since", "time|null", NULL},
	{"days", "[public_day]|null", "The last 90, today last; null: they cannot be read now."},
	END};
OBJECT(public_text) = {{"at", "time", NULL}, {"text", "text", NULL}, {"stage?", "status_stage", NULL},
	{"format?", "text", "markdown; absent for plain text."}, {"edited_at?", "time", NULL}, END};
OBJECT(public_notice) = {{"title", "text", NULL}, {"ended_at", "time|null", "null: it is not resolved."}, {"texts", "[public_text]", NULL},
	{"url", "text", "Its permanent URL."}, {"stage", "status_stage|null", NULL}, {"components", "[text]", "The affected ones."}, END};
OBJECT(open_notice) = {{"id", "id", NULL}, {"title", "text", NULL}, {"stage", "status_stage|null", NULL}, {"components", "[text]", NULL}, END};
OBJECT(mail_delay) = {
	{"page?", "text", "The name of the status page; only in a list of several."},
	{"mails", "integer", NULL},
	{"until", "time|null", "When the last one can be sent; null: some will be given up before."},
	END};
OBJECT(mail_delays) = {
	{"waiting?", "mail_delay", "The emails that wait for the limit of the page or of its channel."},
	{"next?", "mail_delay", "The emails of the next announcement that would wait."},
	{"without_access?", "integer", "The subscribers who get no email, because the page has become private."},
	END};
OBJECT(notice_draft) = {
	{"page", "text", "The name of the status page."},
	{"page_title", "text", NULL},
	{"mailed", "boolean", "Whether the page offers email subscriptions."},
	{"mail_delays?", "mail_delays", "Absent if all subscribers get emails at once."},
	{"title", "text", NULL},
	{"text", "text", NULL},
	{"stage", "status_stage", NULL},
	{"components", "[text]", "Those that have the monitor."},
	{"open", "open_notice|null", "An unresolved notice that may be about the same problem, and could get an update instead."},
	END};
OBJECT(public_maintenance) = {{"from", "time", NULL}, {"to", "time", NULL}, {"text", "text", NULL}, END};
OBJECT(public_status) = {
	{"title", "text", NULL},
	{"url", "text", NULL},
	{"made_at", "time", "When the page was generated."},
	{"time_zone", "text", NULL},
	{"state", "text", "The worst one of a component."},
	{"components", "[public_component]", NULL},
	{"notices", "[public_notice]", "The unresolved incidents and the newest 100, oldest first."},
	{"maintenances", "[public_maintenance]", "Those that were announced."},
	END};
OBJECT(status_preview) = {{"id", "id", "For showStatusPreview."}, END};
OBJECT(badge) = {
	{"component", "text", NULL}, {"group?", "text", NULL},
	{"days?", "integer", "It shows the uptime of so many days. Absent: it shows the state."},
	{"url", "text", "For a private page, it contains the page's secret."}, END};
OBJECT(subscriber) = {{"id", "id", NULL}, {"address", "text", NULL}, {"created_at", "time", NULL}, END};
OBJECT(status_files) = {
	{"index.html", "text", "The page."}, {"feed.atom", "text", NULL}, {"status.json", "text", NULL}, {"badge.svg", "text", NULL},
	{"page.css", "text", "Its style sheet, with the logos."}, {"page.js", "text", NULL}, {"icon.svg", "text", NULL}, END};

const struct object openapi_objects_status_pages[] = {
	PART(public_day), PART(public_component), PART(public_text), PART(public_notice), PART(open_notice), PART(mail_delay), PART(mail_delays), PART(public_maintenance),
	{"public_status", public_status, "The content of a status page, in machine-readable form."},
	{"badge", badge, "An image for other sites."},
	{"status_preview", status_preview, "A status page that is not stored."},
	{"subscriber", subscriber, "A person who gets the outages and notices of a status page by email."},
	{"notice_draft", notice_draft, "A notice about a monitor that has only what customers may know."},
	{"status_files", status_files, "The files of a status page, with those of its incidents and their history. Links between them are relative."},
	END};
// clang-format on
