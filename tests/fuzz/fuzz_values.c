// SPDX-License-Identifier: MIT
/* The small parsers of single values: addresses, ids, escapes, keys, cookies, forms, and text in UTF-16. All get the same bytes. */
#include "coordinator/api/http/cookie.h"
#include "coordinator/api/http/router.h"
#include "coordinator/door/door.h"
#include "coordinator/notify/channels/signature.h"
#include "probe/net/machine_names.h"
#include "probe/net/net.h"
#include "proto/base/escape.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/policy.h"
#include "quorate/id.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static void try_addresses(const char *text)
{
	struct sockaddr_storage address;
	struct name_server server;
	struct port_range ports;
	struct cidr cidr;
	const char *why;

	if (cidr_parse(text, &cidr, &why) == 0)
		ensure(cidr.bits >= 0 && cidr.bits <= 128);
	if (port_range_parse(text, &ports, &why) == 0)
		ensure(ports.first >= 0 && ports.first <= ports.last && ports.last <= 65535);
	if (name_server_parse(text, &server))
		ensure(memchr(server.interface, 0, sizeof(server.interface)));
	if (net_parse_literal(text, &address))
		ensure(address.ss_family == AF_INET || address.ss_family == AF_INET6);
	ensure(door_parse_address(text, &address) <= sizeof(address));
}

static void try_credentials(const char *text)
{
	char session[COOKIE_TEXT_SIZE], formatted[ID_TEXT_SIZE];
	struct signing_keys keys;
	const char *why;
	struct id id;

	if (id_parse(text, &id) == 0)
		ensure(strcasecmp(id_format(&id, formatted), text) == 0);
	if (cookie_session(text, session))
		ensure(strstr(text, session));
	if (signing_keys_parse(text, &keys, &why) == 0)
		for (size_t i = 0; i < keys.n; i++)
			ensure(keys.key[i].size_bytes >= SIGNING_KEY_MIN_BYTES &&
				keys.key[i].size_bytes <= SIGNING_KEY_MAX_BYTES);
}

static void try_escapes(const char *text)
{
	struct buf out;

	buf_init(&out, strlen(text) + 1);
	ensure((escape_decode(text, &out) == 0) == (escape_unknown(text) == NULL));
	buf_clear(&out);
}

static void try_input(const uint8_t *data, size_t size_bytes)
{
	const char *why = NULL;
	size_t n;
	char *text = input_decode((const char *)data, size_bytes, &n, &why);
	char *secret = mem_alloc(size_bytes + 1);

	ensure(text ? text[n] == '\0' : why != NULL);
	memcpy(secret, data, size_bytes);
	ensure(input_decode_secret(secret, size_bytes, size_bytes + 1, &why) <=
		(ssize_t)size_bytes);
	free(secret);
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char *text = mem_strndup((const char *)data, size_bytes);

	try_addresses(text);
	try_credentials(text);
	try_escapes(text);
	try_input(data, size_bytes);
	json_decref(form_parse(text));
	free(text);
	return 0;
}
