// SPDX-License-Identifier: MIT
/*
 * Jobs report to their heartbeats: a GET, HEAD, POST or PUT of /beat/SECRET, with the event behind
 * it. The body is the output of the job. What programs send that were made for other services is
 * understood, too: ?status=down&msg=….
 */
#include "coordinator/api/handlers.h"

#include "coordinator/jobs/jobs.h"
#include "proto/base/log.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* The exit status that TEXT names, or -1. */
static int exit_status(const char *text)
{
	int n = 0;

	if (!*text || strlen(text) > 3)
		return -1;
	for (; isdigit((unsigned char)*text); text++)
		n = 10 * n + (*text - '0');
	return *text || n > 255 ? -1 : n;
}

/* Returns false when EVENT is none. */
static bool read_event(const char *event, struct job_report *report)
{
	if (!event)
		report->event = JOB_SUCCEEDED;
	else if (strcmp(event, "start") == 0)
		report->event = JOB_STARTED;
	else if (strcmp(event, "fail") == 0)
		report->event = JOB_ENDED_BADLY;
	else if (strcmp(event, "log") == 0)
		report->output_only = true;
	else if ((report->exit_status = exit_status(event)) != -1)
		report->event = JOB_EXITED;
	else
		return false;
	return true;
}

/* As in Uptime Kuma, every status but "up" is a failure. Without a message it is the output, and so
 * explains the alert. */
static void read_query(const struct api_request *r, struct job_report *report)
{
	const char *status = api_query(r, "status"), *message = api_query(r, "msg");
	bool succeeded = report->event == JOB_SUCCEEDED ||
			 (report->event == JOB_EXITED && report->exit_status == 0);

	if (succeeded && status && *status && strcasecmp(status, "up") != 0) {
		report->event = JOB_ENDED_BADLY;
		if (!message || !*message)
			message = status;
	}
	if (report->output_bytes == 0 && message) {
		report->output = message;
		report->output_bytes = strlen(message);
	}
}

/* Whether a chat, a search engine or a browser fetches the URL only because it has seen it. "bot"
 * alone would match jobs, too. */
static bool is_preview(const struct api_request *r)
{
	static const char *const agents[] = {"Slackbot", "Slack-ImgProxy", "Discordbot",
		"TelegramBot", "Twitterbot", "facebookexternalhit", "WhatsApp/", "LinkedInBot",
		"SkypeUriPreview", "MicrosoftPreview", "BingPreview", "LinkPreview", "URLPreview",
		"Mattermost-Bot", "Synapse (bot", "Google-PageRenderer", "Googlebot", "bingbot",
		"Applebot", "Iframely", "Embedly"};
	static const char *const purposes[] = {"Sec-Purpose", "Purpose", "X-Purpose"};
	const char *agent = api_header(r, "User-Agent");

	if (strcmp(r->method, "GET") != 0 && strcmp(r->method, "HEAD") != 0)
		return false;
	for (size_t i = 0; agent && i < ARRAY_LEN(agents); i++)
		if (strcasestr(agent, agents[i]))
			return true;
	for (size_t i = 0; i < ARRAY_LEN(purposes); i++) {
		const char *purpose = api_header(r, purposes[i]);
		if (purpose && (strstr(purpose, "prefetch") || strstr(purpose, "preview")))
			return true;
	}
	return false;
}

static void taken(void *arg, enum store_error error)
{
	if (error == STORE_OK)
		api_reply_text(arg, 200, "text/plain", "OK\n");
	else
		reply_not_stored(arg);
}

static void handle_beat(struct api_request *r)
{
	struct job_report report = {
		.token = r->params[0], .output = r->text, .output_bytes = r->text_bytes};

	if (is_preview(r)) {
		api_refuse(r, 403, "forbidden",
			"a link preview is not a job report; accepted: another User-Agent, or POST");
		return;
	}
	if (!read_event(r->params[1], &report)) {
		api_refuse(r, 400, "bad-event",
			"unknown job event; accepted: start, fail, log, an exit status from 0 to "
			"255, or nothing for a success");
		return;
	}
	read_query(r, &report);
	switch (jobs_report(r->coordinator->jobs, &report, taken, r)) {
	case JOB_TAKEN:
		break;
	case JOB_UNKNOWN:
		if (log_ratelimit("heartbeat.unknown", 60000) >= 0)
			log_warning(
				"heartbeat.unknown client=%s detail=\"a job reports to an unknown URL\"",
				r->client_text);
		api_refuse(r, 404, "not-found",
			"no heartbeat monitor has this URL; 'quorate monitor heartbeat NAME' "
			"shows the current one");
		break;
	case JOB_TOO_OFTEN:
		api_set_header(r, "Retry-After", "5");
		api_refuse(r, 429, "too-many",
			"this job reports too often; accepted: one report per second, with bursts of 30");
		break;
	}
}

/* Clients written for other services may add the query parameters of those services. */
#define REPORT                                                                                     \
	NO_KEY, handle_beat, .private_path = true, .trailing_slash = true, .query = ANY_QUERY,     \
			     .gives = "text"
#define WITHOUT_OUTPUT REPORT, .statuses = "403 429"
#define WITH_OUTPUT                                                                                \
	REPORT, .text = true, .body_max_bytes = API_BODY_MAX_BYTES, .body_optional = true,         \
		.statuses = "429"
static const struct route routes[] = {
	{"GET", "/beat/{beat}", "reportSuccess", WITHOUT_OUTPUT,
		.summary = "Reports that a job has succeeded."},
	{"POST", "/beat/{beat}", "reportSuccessWithOutput", WITH_OUTPUT,
		.summary = "Sends a job's report together with its output."},
	{"PUT", "/beat/{beat}", "reportSuccessWithUpload", WITH_OUTPUT,
		.summary = "Sends a job's report with its output, like POST."},
	{"GET", "/beat/{beat}/{event}", "reportEvent", WITHOUT_OUTPUT,
		.summary = "Reports another event of a job, such as its start or its exit status."},
	{"POST", "/beat/{beat}/{event}", "reportEventWithOutput", WITH_OUTPUT,
		.summary = "Sends a job's report together with its output."},
	{"PUT", "/beat/{beat}/{event}", "reportEventWithUpload", WITH_OUTPUT,
		.summary = "Sends a job's report with its output, like POST."},
	{0},
};
const struct api_resource beats_resource = {"jobs", routes};
