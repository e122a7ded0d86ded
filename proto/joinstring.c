// SPDX-License-Identifier: MIT
/* The join string's two layers: base64url (RFC 4648, section 5, no padding) around a JSON
 * object. */
#include "proto/joinstring.h"

#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/enrolment_string.h"
#include "proto/monitor/monitor.h"
#include "proto/pin.h"
#include "quorate/limits.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- rules */

static bool is_address(const char *text)
{
	const struct url url = url_split(text);
	const char *host = url.host.at;
	size_t n = url.host.n;

	if (n == 0 || url.host_port.n != strlen(text) || url_port(&url, -1) == -1 ||
		*url.port.at == '0')
		return false;
	if (host != text)
		return n > 1 && n < 62 && strspn(host, "0123456789abcdefABCDEF:.") == n;
	if (n > 253 || host[0] == '-' || host[0] == '.')
		return false;
	for (size_t i = 0; i < n; i++) {
		if (!isalnum((unsigned char)host[i]) && host[i] != '-' && host[i] != '.')
			return false;
	}
	return true;
}

int join_check_addresses(const void *value, const char **why)
{
	const struct strings *list = value;

	*why = "host and port, for example coordinator.example.net:443 or [2001:db8::1]:443";
	for (size_t i = 0; i < list->n; i++) {
		if (!is_address(list->item[i]))
			return -1;
	}
	return 0;
}

int join_check_pins(const void *value, const char **why)
{
	const struct strings *list = value;

	*why = "sha256// and the base64 of a public key's SHA-256";
	for (size_t i = 0; i < list->n; i++) {
		if (!pin_is_valid(list->item[i]))
			return -1;
	}
	return 0;
}

/* Printable and without blanks, since it becomes a line of a file and a part of a message. */
static int check_word(const void *value, const char **why)
{
	const char *text = *(char *const *)value;

	*why = "printable characters without spaces";
	for (; text && *text; text++) {
		if (*text <= ' ' || *text > '~')
			return -1;
	}
	return 0;
}

/* ---- tables */

// clang-format off
static const struct field join_fields[] = {
	{.name = "addresses", .type = FIELD_STRINGS, .offset = offsetof(struct join_string, addresses), .flags = FIELD_REQUIRED,
		.max = JOIN_ADDRESSES_MAX, .check = join_check_addresses, .doc = "Where the coordinator is, tried in turn."},
	{.name = "pin", .type = FIELD_STRINGS, .offset = offsetof(struct join_string, pins), .max = JOIN_PINS_MAX,
		.check = join_check_pins, .doc = "Public keys of the coordinator."},
	{.name = "ca_name", .type = FIELD_STRING, .offset = offsetof(struct join_string, ca_name), .min = 1, .max = 253,
		.check = check_word, .doc = "Instead of pins: the name that its certificate must have."},
	{.name = "probe", .type = FIELD_STRING, .offset = offsetof(struct join_string, probe), .flags = FIELD_REQUIRED, .min = 1,
		.max = NAME_MAX_BYTES, .check = check_word, .doc = "The probe that it is for."},
	{.name = "organization", .type = FIELD_STRING, .offset = offsetof(struct join_string, organization), .min = 1,
		.max = ORGANIZATION_MAX_BYTES, .check = organization_check,
		.doc = "The one organization that it serves; shared if omitted."},
	{.name = "secret", .type = FIELD_STRING, .offset = offsetof(struct join_string, secret),
		.flags = FIELD_REQUIRED | FIELD_SECRET, .min = 16, .max = JOIN_SECRET_MAX_BYTES, .check = check_word,
		.doc = "Valid once."},
	{.name = "expires", .type = FIELD_TIME, .offset = offsetof(struct join_string, expires_wall_ms), .flags = FIELD_REQUIRED,
		.doc = "Until when the secret is valid."},
};
// clang-format on

static void check_join(const void *object, const char *path, struct problems *problems)
{
	const struct join_string *j = object;

	(void)path;
	if (j->addresses.n == 0)
		problems_add(problems, "addresses", "none; at least one is needed");
	if (j->pins.n == 0 && !j->ca_name)
		problems_add(problems, "pin",
			"neither pin nor ca_name: the coordinator could not "
			"be recognised");
}

const struct schema join_string_schema = {.name = "join_string",
	.fields = join_fields,
	.n_fields = ARRAY_LEN(join_fields),
	.size_bytes = sizeof(struct join_string),
	.check = check_join};

/* The last field, "expires", is left out. */
static const struct schema enrolment_string_schema = {.name = "enrolment_string",
	.fields = join_fields,
	.n_fields = ARRAY_LEN(join_fields) - 1,
	.size_bytes = sizeof(struct join_string),
	.check = check_join};

/* The two kinds of line. */
struct form {
	const char *prefix;
	const struct schema *schema;
	const char *other_prefix, *other; /* the error for a line of the other kind */
	const char *unknown;              /* and for any other text */
};

static const struct form join_form = {JOIN_STRING_PREFIX, &join_string_schema,
	ENROLMENT_STRING_PREFIX,
	"this is an enrolment key: start quorate-probe with it in the environment variable QUORATE_JOIN",
	"not a join string of this version; accepted: one line that begins with " JOIN_STRING_PREFIX};
static const struct form enrolment_form = {ENROLMENT_STRING_PREFIX, &enrolment_string_schema,
	JOIN_STRING_PREFIX,
	"this is the join string of one probe, for 'quorate-probe join'; accepted: the key that 'quorate enrolment create' prints",
	"not an enrolment key of this version; accepted: one line that begins with " ENROLMENT_STRING_PREFIX};

// clang-format off
static const struct field request_fields[] = {
	{.name = "probe", .type = FIELD_STRING, .offset = offsetof(struct join_request, probe), .flags = FIELD_REQUIRED, .min = 1,
		.max = NAME_MAX_BYTES, .doc = "Name of the probe."},
	{.name = "secret", .type = FIELD_STRING, .offset = offsetof(struct join_request, secret),
		.flags = FIELD_REQUIRED | FIELD_SECRET, .min = 16, .max = JOIN_SECRET_MAX_BYTES, .check = check_word,
		.doc = "Of the join string, valid once; or of an enrolment key."},
	{.name = "token", .type = FIELD_STRING, .offset = offsetof(struct join_request, token),
		.flags = FIELD_REQUIRED | FIELD_SECRET, .min = JOIN_TOKEN_MIN_BYTES, .max = JOIN_TOKEN_MAX_BYTES,
		.check = check_word, .doc = "Generated and stored by the probe: its secret from now on."},
};
const struct schema join_request_schema = {.name = "join", .fields = request_fields, .n_fields = ARRAY_LEN(request_fields),
	.size_bytes = sizeof(struct join_request)};
// clang-format on

/* ---- the line */

static void wipe(char *text)
{
	if (text)
		explicit_bzero(text, strlen(text));
}

static char *encode(const struct form *form, const struct join_string *j)
{
	json_t *object = schema_encode(form->schema, SCHEMA_WIRE, j);
	char *json = dump_json(object, JSON_COMPACT), *line = NULL;
	size_t n = strlen(json), size = strlen(form->prefix) + (n + 2) / 3 * 4;

	if (size <= JOIN_STRING_MAX_BYTES) {
		line = mem_alloc(size + 1);
		base64url_encode(stpcpy(line, form->prefix), json, n);
	}
	wipe(json);
	free(json);
	json_decref(object);
	return line;
}

/* Decodes the base64url TEXT to a NUL-terminated string. Returns NULL if TEXT is invalid or
 * empty. */
static char *decode_base64(const char *text, size_t n, size_t *out_size)
{
	char *out = mem_alloc(n + 1);
	ssize_t size_bytes = base64url_decode(out, text, n);

	if (size_bytes <= 0) {
		explicit_bzero(out, n);
		free(out);
		return NULL;
	}
	*out_size = (size_t)size_bytes;
	return out;
}

static int reject_join_string(struct problems *p, const char *what)
{
	problems_add(p, "", "%s", what);
	return -1;
}

static bool begins_with(const char *text, size_t size_bytes, const char *prefix)
{
	return size_bytes >= strlen(prefix) && memcmp(text, prefix, strlen(prefix)) == 0;
}

/* TEXT in UTF-8, with blanks or line ends around it. */
static int decode_line(const struct form *form, const char *text, size_t size_bytes,
	struct join_string *out, struct problems *p)
{
	size_t json_size = 0, prefix_bytes = strlen(form->prefix);
	json_t *object;
	char *json;
	int result;

	for (; size_bytes && isspace((unsigned char)*text); text++)
		size_bytes--;
	while (size_bytes && isspace((unsigned char)text[size_bytes - 1]))
		size_bytes--;
	if (size_bytes == 0)
		return reject_join_string(p,
			"there is no join string; accepted: the line that 'quorate probe "
			"add' printed");
	if (size_bytes > JOIN_STRING_MAX_BYTES)
		return reject_join_string(p, "longer than 4096 bytes; accepted: one join string");
	if (!begins_with(text, size_bytes, form->prefix))
		return reject_join_string(p, begins_with(text, size_bytes, form->other_prefix)
						     ? form->other
						     : form->unknown);
	json = decode_base64(text + prefix_bytes, size_bytes - prefix_bytes, &json_size);
	object = json ? json_loadb(json, json_size, JSON_REJECT_DUPLICATES, NULL) : NULL;
	if (object)
		result = schema_decode(form->schema, SCHEMA_WIRE, object, out, p);
	else
		result = reject_join_string(p, "the join string is damaged; copy the whole line");
	if (json)
		explicit_bzero(json, json_size);
	free(json);
	json_decref(object);
	return result;
}

static int decode(const struct form *form, const char *text, size_t size_bytes,
	struct join_string *out, struct problems *p)
{
	const char *why;
	size_t n;
	char *line = input_decode(text, size_bytes, &n, &why);
	int result;

	schema_defaults(&join_string_schema, out);
	if (!line)
		return reject_join_string(p, why);
	result = decode_line(form, line, n, out, p);
	explicit_bzero(line, n);
	free(line);
	return result;
}

char *join_string_encode(const struct join_string *j)
{
	return encode(&join_form, j);
}

char *enrolment_string_encode(const struct join_string *j)
{
	return encode(&enrolment_form, j);
}

int join_string_decode(
	const char *text, size_t size_bytes, struct join_string *out, struct problems *p)
{
	return decode(&join_form, text, size_bytes, out, p);
}

int enrolment_string_decode(
	const char *text, size_t size_bytes, struct join_string *out, struct problems *p)
{
	return decode(&enrolment_form, text, size_bytes, out, p);
}

void join_string_clear(struct join_string *j)
{
	wipe(j->secret);
	schema_clear(&join_string_schema, j);
}

void join_request_clear(struct join_request *r)
{
	wipe(r->secret);
	wipe(r->token);
	schema_clear(&join_request_schema, r);
}
