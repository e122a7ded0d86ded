// SPDX-License-Identifier: MIT
/*
 * Jobs report to their heartbeats: a GET, HEAD or POST of /beat/SECRET, with the event behind it. The body of a POST is the
 * output of the job. What programs send that were made for other services is understood, too: ?status=down&msg=….
 */
#include "coordinator/api/handlers.h"

#include "coordinator/jobs/jobs.h"
#include "proto/base/log.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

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

static void read_query(const struct api_request *r, struct job_report *report)
{
	const char *status = api_query(r, "status"), *message = api_query(r, "msg");

	if (report->event == JOB_SUCCEEDED && status && strcmp(status, "down") == 0)
		report->event = JOB_ENDED_BADLY;
	if (!report->output && message) {
		report->output = message;
		report->output_bytes = strlen(message);
	}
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

	if (!read_event(r->params[1], &report)) {
		api_problem(r, 400, "bad-event",
			"unknown job event; accepted: start, fail, log, an exit status from 0 to "
			"255, or nothing for a success",
			NULL);
		return;
	}
	read_query(r, &report);
	switch (jobs_report(r->coordinator->jobs, &report, taken, r)) {
	case JOB_TAKEN:
		break;
	case JOB_UNKNOWN:
		if (log_ratelimit("heartbeat.unknown", 60000) >= 0)
			log_warning("heartbeat.unknown client=%s msg=\"a job reports to an address "
				    "that no heartbeat has\"",
				r->client_text);
		api_problem(r, 404, "not-found",
			"no heartbeat monitor has this URL; 'quorate monitor heartbeat NAME' "
			"shows the current one",
			NULL);
		break;
	case JOB_TOO_OFTEN:
		api_set_header(r, "Retry-After", "5");
		api_problem(r, 429, "too-many",
			"this job reports too often; accepted: one report a second, and 30 at once",
			NULL);
		break;
	}
}

/* Clients written for other services may add the query parameters of those services. */
static const struct route routes[] = {
	{"GET", "/beat/{beat}", "reportSuccess", NO_KEY, handle_beat, .private_path = true,
		.query = ANY_QUERY, .gives = "text", .statuses = "429",
		.summary = "A job has ended well."},
	{"POST", "/beat/{beat}", "reportSuccessWithOutput", NO_KEY, handle_beat,
		.private_path = true, .query = ANY_QUERY, .text = true,
		.body_max_bytes = API_BODY_MAX_BYTES, .body_optional = true, .gives = "text",
		.statuses = "429", .summary = "The same, with the output of the job."},
	{"GET", "/beat/{beat}/{event}", "reportEvent", NO_KEY, handle_beat, .private_path = true,
		.query = ANY_QUERY, .gives = "text", .statuses = "429",
		.summary = "What else a job reports."},
	{"POST", "/beat/{beat}/{event}", "reportEventWithOutput", NO_KEY, handle_beat,
		.private_path = true, .query = ANY_QUERY, .text = true,
		.body_max_bytes = API_BODY_MAX_BYTES, .body_optional = true, .gives = "text",
		.statuses = "429", .summary = "The same, with the output of the job."},
	{0},
};
const struct api_resource beats_resource = {"jobs", routes};
