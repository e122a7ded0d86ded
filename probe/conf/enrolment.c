// SPDX-License-Identifier: MIT
#include "probe/conf/enrolment.h"

#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <stdlib.h>
#include <string.h>

#define NAME_RANDOM_BYTES  5
#define TOKEN_RANDOM_BYTES 22

static void make_identity(struct enrolment *e)
{
	char hex[2 * TOKEN_RANDOM_BYTES + 1];
	rand_hex(hex, NAME_RANDOM_BYTES);
	e->name = mem_printf("%s-%s", e->key.probe, hex);
	rand_hex(hex, TOKEN_RANDOM_BYTES);
	e->token = mem_printf("qpt_%s", hex);
	explicit_bzero(hex, sizeof hex);
}

int enrolment_from_environment(struct enrolment **out, char why[TOKEN_WHY_SIZE])
{
	char *text = getenv(ENROLMENT_VARIABLE);
	struct problems problems = {0};
	*out = NULL;
	if (!text || !text[0])
		return 0;
	struct enrolment *e = mem_alloc(sizeof *e);
	int result = enrolment_string_decode(text, strlen(text), &e->key, &problems);
	explicit_bzero(text, strlen(text));
	unsetenv(ENROLMENT_VARIABLE);
	if (result) {
		const struct problem *p = &problems.item[0];
		snprintf(why, TOKEN_WHY_SIZE, ENROLMENT_VARIABLE ": %s%s%s", p->path,
			p->path[0] ? ": " : "", p->message);
		enrolment_free(e);
		return -1;
	}
	make_identity(e);
	*out = e;
	return 0;
}

void enrolment_free(struct enrolment *e)
{
	if (!e)
		return;
	join_string_clear(&e->key);
	mem_free_secret(e->token);
	free(e->name);
	free(e);
}

int enrolment_complete(struct enrolment *e, struct probe_conf *conf, char why[TOKEN_WHY_SIZE])
{
	struct door_address *door = &conf->coordinator;
	if (conf->name) {
		snprintf(why, TOKEN_WHY_SIZE,
			"name: not accepted with " ENROLMENT_VARIABLE
			": such a probe names itself");
		return -1;
	}
	if (e->key.organization && conf->organizations.n &&
		!strings_have(&conf->organizations, e->key.organization)) {
		snprintf(why, TOKEN_WHY_SIZE,
			"organizations: '%s' is missing; accepted: the organization of the enrolment key, or nothing",
			e->key.organization);
		return -1;
	}
	if (e->key.organization)
		strings_set(&conf->organizations,
			&(struct strings){.item = &e->key.organization, .n = 1});
	conf->name = mem_strdup(e->name);
	conf->spool_max_bytes = 0;
	/* With other addresses, the key still says how the coordinator is recognized. */
	if (!door->pin.n && !door->name && !(door->ca && door->addresses.n)) {
		strings_set(&door->pin, &e->key.pins);
		mem_set(&door->name, e->key.ca_name);
		if (door->pin.n)
			mem_set(&door->ca, NULL);
	}
	if (!door->addresses.n)
		strings_set(&door->addresses, &e->key.addresses);
	return 0;
}

int enrolment_repin(struct enrolment *e, struct probe_conf *conf, const struct strings *pins,
	char why[TOKEN_WHY_SIZE])
{
	struct strings *known = &conf->coordinator.pin;
	size_t shared = strings_count_shared(pins, known);
	if (shared == 0) {
		snprintf(why, TOKEN_WHY_SIZE, "this probe has none of them");
		return -1;
	}
	/* The key ends with the pin of a public certificate, if there is one. It is needed to enrol
	 * again and to leave. */
	if (shared < pins->n) {
		const struct strings *own = &e->key.pins;
		strings_set(known, pins);
		if (own->n > pins->n && !strings_have(pins, own->item[own->n - 1]))
			strings_add(known, mem_strdup(own->item[own->n - 1]));
		strings_set(&e->key.pins, known);
	}
	return 0;
}

void enrolment_readdress(
	struct enrolment *e, struct probe_conf *conf, const struct strings *addresses)
{
	struct strings *known = &conf->coordinator.addresses;
	if (!strings_same(known, &e->key.addresses) || strings_same(known, addresses))
		return;
	strings_set(known, addresses);
	strings_set(&e->key.addresses, addresses);
}
