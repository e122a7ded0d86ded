// SPDX-License-Identifier: MIT
/* JSON text has no control characters, so these can stand for the most frequent phrases. */
#include "coordinator/verdicts/shorthand.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define ROOM_STEP 24
// clang-format off
#define PHRASE(text) {text, sizeof(text) - 1}
// clang-format on
/* The character I + 1 stands for phrase I. They are in the order of result_schema, which only matters for speed. */
static const struct phrase {
	const char *text;
	size_t n;
} phrases[] = {
	// clang-format off
	PHRASE(",\"monitor_revision\":"), PHRASE(",\"assignment\":"), PHRASE(",\"sequence\":"), PHRASE(",\"started_at\":\""),
	PHRASE(",\"duration_ms\":"), PHRASE(",\"age_ms\":"), PHRASE(",\"verdict\":\""), PHRASE(",\"detail\":\""),
	PHRASE(",\"phases\":{\"resolve_us\":"), PHRASE(",\"connect_us\":"), PHRASE(",\"tls_us\":"), PHRASE(",\"first_byte_us\":"),
	PHRASE(",\"transfer_us\":"), PHRASE(",\"total_us\":"), PHRASE(",\"address\":\""), PHRASE(",\"status\":"),
	PHRASE(",\"bytes\":"), PHRASE(",\"certificate\":"), PHRASE(",\"issuer\":\""), PHRASE(",\"names\":\""),
	PHRASE(",\"not_before\":\""), PHRASE(",\"not_after\":\""), PHRASE(",\"key_type\":\""), PHRASE(",\"key_bits\":"),
	PHRASE(",\"signature\":\""), PHRASE(",\"tls_version\":\""), PHRASE(",\"cipher\":\""), PHRASE(",\"loop_lag_us\":"),
	// clang-format on
};
#define N_PHRASES ARRAY_LEN(phrases)
_Static_assert(N_PHRASES < ' ', "each phrase has a control character");

/* The phrase with which the LEFT bytes of TEXT begin; N_PHRASES: none. The search begins with phrase FIRST. */
static size_t find(const char *text, size_t left, size_t first)
{
	for (size_t k = 0; k < N_PHRASES; k++) {
		size_t i = first + k < N_PHRASES ? first + k : first + k - N_PHRASES;
		const struct phrase *p = &phrases[i];

		if (p->n <= left && text[2] == p->text[2] && memcmp(text, p->text, p->n) == 0)
			return i;
	}
	return N_PHRASES;
}

/* Returns the end of OUT, behind its NUL. */
static char *abbreviate(const char *json, const char *end, char *out)
{
	size_t next = 0;

	for (const char *comma; (comma = memchr(json, ',', (size_t)(end - json)));) {
		size_t i = find(comma, (size_t)(end - comma), next);

		out = mempcpy(out, json, (size_t)(comma - json));
		if (i == N_PHRASES) {
			*out++ = ',';
			json = comma + 1;
			continue;
		}
		next = i + 1;
		*out++ = (char)next;
		json = comma + phrases[i].n;
	}
	return mempcpy(out, json, (size_t)(end - json) + 1);
}

/* Results of one voter differ by a few digits, so the next one mostly fits into the same room. */
static size_t room_for(size_t size_bytes)
{
	return (size_bytes + ROOM_STEP - 1) / ROOM_STEP * ROOM_STEP;
}

void shorthand_set(char **place, const char *json)
{
	size_t n = strlen(json);
	char usual[2048], *out = n < sizeof(usual) ? usual : mem_alloc(n + 1);

	n = (size_t)(abbreviate(json, json + n, out) - out);
	if (!*place || room_for(strlen(*place) + 1) != room_for(n))
		*place = mem_resize(*place, room_for(n), 1);
	memcpy(*place, out, n);
	if (out != usual)
		free(out);
}

json_t *shorthand_load(const char *shorthand)
{
	const unsigned char *begin = (const unsigned char *)shorthand;
	size_t n = 0;
	char *json, *to;
	json_t *value;

	for (const unsigned char *at = begin; *at; at++)
		n += *at <= N_PHRASES ? phrases[*at - 1].n : 1;
	json = to = mem_alloc(n + 1);
	for (const unsigned char *at = begin; *at; at++) {
		if (*at <= N_PHRASES)
			to = mempcpy(to, phrases[*at - 1].text, phrases[*at - 1].n);
		else
			*to++ = (char)*at;
	}
	value = json_loads(json, 0, NULL);
	free(json);
	return value;
}
