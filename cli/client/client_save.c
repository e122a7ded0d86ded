// SPDX-License-Identifier: MIT
/* Keeps what a client knows of its coordinator, for `quorate login`. */
#include "cli/client/client_internal.h"

#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/*
 * The pins to save. An admin also learns the key that the door will have next, so that the login
 * outlives `quorate door rotate`.
 */
static char *lasting_pins(struct client *client)
{
	json_t *door = NULL;
	const char *next = NULL;
	char *pins;

	if (!client->pins)
		return NULL;
	if (client_request(client, "GET", "/api/v1/door", NULL, &door) == 200 &&
		strcmp(value_text(door, "pin", ""), client->seen_pin) == 0)
		next = value_text(door, "next_pin", NULL);
	pins = next && pin_is(next) ? mem_printf("%s;%s", client->seen_pin, next)
				    : mem_strdup(client->pins);
	json_decref(door);
	return pins;
}

int client_save(struct client *client)
{
	struct login login = {.url = client->url,
		.pin = lasting_pins(client),
		.ca = client->ca ? realpath(client->ca, NULL) : NULL,
		.key = client->key};
	int rc = login_write(&login, client->err);

	free(login.pin);
	free(login.ca);
	return rc;
}
