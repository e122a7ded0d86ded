// SPDX-License-Identifier: MIT
/* Speaks to the coordinator, one request at a time. Others may change monitors meanwhile, and the
 * coordinator may restart: both are tried again, each time after twice the wait. */
#include "cli/discover/discover.h"

#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define TRIES_BUSY    7 /* about 12 s in all */
#define TRIES_AWAY    4 /* about 1.5 s */
#define WAIT_FIRST_MS 200

int talk_open(struct talk *talk, const struct client_options *options, FILE *err)
{
	talk->words = open_memstream(&talk->said, &talk->said_bytes);
	ensure(talk->words);
	talk->client = client_open(options, talk->words);
	if (talk->client)
		return 0;
	fflush(talk->words);
	fputs(talk->said, err);
	talk_close(talk);
	return -1;
}

void talk_close(struct talk *talk)
{
	client_close(talk->client);
	if (talk->words)
		fclose(talk->words);
	free(talk->said);
	*talk = (struct talk){0};
}

/* Moves the first line that the client has said to WHY, without its "quorate: ". */
static void take_words(struct talk *talk, char why[DISCOVER_WHY_SIZE])
{
	static const char name[] = "quorate: ";
	const char *said;

	fputc('\0', talk->words);
	fflush(talk->words);
	said = talk->said + (strncmp(talk->said, name, strlen(name)) == 0 ? strlen(name) : 0);
	snprintf(why, DISCOVER_WHY_SIZE, "%.*s", (int)strcspn(said, "\n"), said);
	rewind(talk->words);
}

static void wait_before(int try)
{
	int64_t ms = WAIT_FIRST_MS << (try - 1);
	struct timespec pause;

	ms += (int64_t)rand_below((uint64_t)ms / 4 + 1);
	pause = (struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
	nanosleep(&pause, NULL);
}

static bool is_worth_another(const struct talk *talk, int status, int tries)
{
	if (status == -1)
		return talk->patient && tries < TRIES_AWAY;
	return (status == 409 || status == 429 || status == 503) && tries < TRIES_BUSY;
}

int talk_request(struct talk *talk, const char *method, const char *path, const json_t *body,
	json_t **answer, char why[DISCOVER_WHY_SIZE])
{
	int status;

	for (int tries = 1;; tries++) {
		status = client_request(talk->client, method, path, body, answer);
		if (!is_worth_another(talk, status, tries))
			break;
		take_words(talk, why);
		json_decref(*answer);
		wait_before(tries);
	}
	if (status >= 200 && status <= 299)
		return status;
	if (status != -1)
		client_print_problem(talk->client, status, *answer);
	take_words(talk, why);
	return status;
}

json_t *talk_monitors(struct talk *talk, const char *source, char why[DISCOVER_WHY_SIZE])
{
	char *path = client_path("/api/v1/monitors?limit=500&source=%s", source);
	json_t *list = NULL;

	for (int tries = 1; client_list(talk->client, path, 0, &list) == -1; tries++) {
		take_words(talk, why);
		if (!is_worth_another(talk, -1, tries))
			break;
		wait_before(tries);
	}
	free(path);
	return list;
}
