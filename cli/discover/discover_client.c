// SPDX-License-Identifier: MIT
/* Sends requests to the coordinator, one at a time. Others may change monitors meanwhile, and
 * the coordinator may restart: in both cases the request is retried with exponential backoff. */
#include "cli/discover/discover.h"

#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define TRIES_BUSY        7 /* about 12 s in all */
#define TRIES_UNREACHABLE 4 /* about 1.5 s */
#define WAIT_FIRST_MS     200

int discover_client_open(
	struct discover_client *api, const struct client_options *options, FILE *err)
{
	api->words = open_memstream(&api->error_text, &api->error_bytes);
	ensure(api->words);
	api->client = client_open(options, api->words);
	if (api->client)
		return 0;
	fflush(api->words);
	fputs(api->error_text, err);
	discover_client_close(api);
	return -1;
}

void discover_client_close(struct discover_client *api)
{
	client_close(api->client);
	if (api->words)
		fclose(api->words);
	free(api->error_text);
	*api = (struct discover_client){0};
}

/* Moves the first line of the client's error messages to WHY, without its "quorate: ". */
static void move_error_message(struct discover_client *api, char why[DISCOVER_WHY_SIZE])
{
	static const char name[] = "quorate: ";
	const char *error_text;

	fputc('\0', api->words);
	fflush(api->words);
	error_text = api->error_text +
		     (strncmp(api->error_text, name, strlen(name)) == 0 ? strlen(name) : 0);
	snprintf(why, DISCOVER_WHY_SIZE, "%.*s", (int)strcspn(error_text, "\n"), error_text);
	ensure(fseek(api->words, 0, SEEK_SET) == 0); /* the stream is in memory */
}

static void wait_before(int try)
{
	int64_t ms = WAIT_FIRST_MS << (try - 1);
	struct timespec pause;

	ms += (int64_t)rand_below((uint64_t)ms / 4 + 1);
	pause = (struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
	nanosleep(&pause, NULL);
}

static bool should_retry(const struct discover_client *api, int status, int tries)
{
	if (status == -1)
		return api->retry_unreachable && tries < TRIES_UNREACHABLE;
	return (status == 409 || status == 429 || status == 503) && tries < TRIES_BUSY;
}

int discover_client_request(struct discover_client *api, const char *method, const char *path,
	const json_t *body, json_t **response, char why[DISCOVER_WHY_SIZE])
{
	int status;

	for (int tries = 1;; tries++) {
		status = client_request(api->client, method, path, body, response);
		if (!should_retry(api, status, tries))
			break;
		move_error_message(api, why);
		json_decref(*response);
		wait_before(tries);
	}
	if (status >= 200 && status <= 299)
		return status;
	if (status != -1)
		client_print_problem(api->client, status, *response);
	move_error_message(api, why);
	return status;
}

json_t *discover_client_monitors(
	struct discover_client *api, const char *source, char why[DISCOVER_WHY_SIZE])
{
	char *path = client_path("/api/v1/monitors?limit=500&source=%s", source);
	json_t *list = NULL;

	for (int tries = 1; client_list(api->client, path, 0, &list) == -1; tries++) {
		move_error_message(api, why);
		if (!should_retry(api, -1, tries))
			break;
		wait_before(tries);
	}
	free(path);
	return list;
}
