// SPDX-License-Identifier: MIT
/* Dictionary compression: control characters, which JSON text lacks, encode frequent phrases. */
#include "coordinator/verdicts/compact_result.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

#define PHRASE_SIZE     32 /* holds the longest phrase */
#define ALLOCATION_STEP 24 /* trades unused bytes against reallocations */
// clang-format off
#define PHRASE(text) {text, sizeof(text) - 1}
// clang-format on
/*
 * The byte value I + 1 encodes phrase I. The phrases are in the order of result_schema, which
 * speeds up find_phrase().
 */
static const struct phrase {
	char text[PHRASE_SIZE];
	size_t n;
} phrases[] = {
	// clang-format off
	PHRASE(",\"monitor_revision\":"), PHRASE(",\"assignment\":"), PHRASE(",\"sequence\":"), PHRASE(",\"started_at\":\""),
	PHRASE(",\"duration_ms\":"), PHRASE(",\"age_ms\":"), PHRASE(",\"verdict\":\""), PHRASE(",\"detail\":\""),
	PHRASE(",\"phases\":{\"resolve_us\":"), PHRASE(",\"connect_us\":"), PHRASE(",\"tls_us\":"), PHRASE(",\"first_byte_us\":"),
	PHRASE(",\"transfer_us\":"), PHRASE(",\"total_us\":"), PHRASE(",\"address\":\""), PHRASE(",\"status\":"),
	PHRASE(",\"bytes\":"), PHRASE(",\"decoded_bytes\":"), PHRASE(",\"certificate\":"), PHRASE(",\"issuer\":\""), PHRASE(",\"names\":\""),
	PHRASE(",\"not_before\":\""), PHRASE(",\"not_after\":\""), PHRASE(",\"key_type\":\""), PHRASE(",\"key_bits\":"),
	PHRASE(",\"signature\":\""), PHRASE(",\"tls_version\":\""), PHRASE(",\"cipher\":\""), PHRASE(",\"group\":\""), PHRASE(",\"loop_lag_us\":"),
	// clang-format on
};
#define N_PHRASES    ARRAY_LEN(phrases)
#define VERDICT_MARK 7 /* the character of the phrase "verdict" */
/* This character stands for the beginning of a result, up to the end of the id of its monitor. */
#define HEAD_MARK  (N_PHRASES + 1)
#define HEAD_START "{\"monitor\":\""
#define HEAD_SIZE  (sizeof(HEAD_START) - 1 + ID_TEXT_SIZE)
static_assert(HEAD_MARK < ' ', "each phrase has a control character");

/* Writes the start of a result: HEAD_SIZE bytes including a NUL. Returns a pointer to the NUL. */
static char *write_head(char *out, const struct id *monitor)
{
	id_format(monitor, mempcpy(out, HEAD_START, sizeof(HEAD_START) - 1));
	return out + HEAD_SIZE - 1;
}

/*
 * Returns the index of the phrase that starts TEXT, which has LEFT bytes, or N_PHRASES. The search
 * begins at index FIRST.
 */
static size_t find_phrase(const char *text, size_t left, size_t first)
{
	for (size_t k = 0; k < N_PHRASES; k++) {
		size_t i = first + k < N_PHRASES ? first + k : first + k - N_PHRASES;
		const struct phrase *p = &phrases[i];

		if (p->n <= left && text[2] == p->text[2] && memcmp(text, p->text, p->n) == 0)
			return i;
	}
	return N_PHRASES;
}

/* Compresses JSON into OUT, and returns a pointer just past the terminating NUL. */
static char *abbreviate(const char *json, const char *end, char *out)
{
	size_t next = 0;

	for (const char *comma; (comma = memchr(json, ',', (size_t)(end - json)));) {
		size_t i = find_phrase(comma, (size_t)(end - comma), next);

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

/* Rounds up. A voter's results differ by a few digits, so the next usually fits the same block. */
static size_t allocation_size(size_t size_bytes)
{
	return (size_bytes + ALLOCATION_STEP - 1) / ALLOCATION_STEP * ALLOCATION_STEP;
}

void compact_result_set(char **compact, const struct id *monitor, const char *json)
{
	size_t n = strlen(json);
	char on_stack[2048], *out = n < sizeof(on_stack) ? on_stack : mem_alloc(n + 1);
	char head[HEAD_SIZE], *to = out;
	const char *from = json;

	write_head(head, monitor);
	if (strncmp(json, head, HEAD_SIZE - 1) == 0) {
		*to++ = (char)HEAD_MARK;
		from += HEAD_SIZE - 1;
	}
	n = (size_t)(abbreviate(from, json + n, to) - out);
	if (!*compact || allocation_size(strlen(*compact) + 1) != allocation_size(n))
		*compact = mem_resize(*compact, allocation_size(n), 1);
	memcpy(*compact, out, n);
	if (out != on_stack)
		free(out);
}

/* The caller frees the result. */
static char *expand(const char *compact, const struct id *monitor)
{
	const unsigned char *at = (const unsigned char *)compact;
	/* Compute a nearly exact size, because malloc() is slow for large blocks. */
	size_t size_bytes = HEAD_SIZE + PHRASE_SIZE;

	for (const unsigned char *c = at; *c; c++)
		size_bytes += *c > N_PHRASES ? 1 : phrases[*c - 1].n;
	char *json = mem_resize(NULL, size_bytes, 1), *to = json;

	if (*at == HEAD_MARK) {
		to = write_head(to, monitor);
		at++;
	}
	for (; *at; at++) {
		if (*at > N_PHRASES) {
			*to++ = (char)*at;
			continue;
		}
		/* The compiler inlines a copy of constant size. */
		memcpy(to, phrases[*at - 1].text, PHRASE_SIZE);
		to += phrases[*at - 1].n;
	}
	*to = '\0';
	return json;
}

json_t *compact_result_load(const char *compact, const struct id *monitor)
{
	char *json = expand(compact, monitor);
	json_t *value = json_loads(json, 0, NULL);

	free(json);
	return value;
}

/* Returns the comma or brace that ends the JSON field starting at AT. */
static char *member_end(char *at)
{
	for (int depth = 0; *at && (depth > 0 || (*at != ',' && *at != '}')); at++) {
		depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
		if (*at == '"')
			for (at++; *at != '"'; at++)
				at += *at == '\\';
	}
	return at;
}

char *compact_result_pick(
	const char *compact, const struct id *monitor, const char *const *names, size_t n)
{
	char *json = expand(compact, monitor), *out = mem_resize(NULL, strlen(json) + 1, 1),
	     *to = out;
	const char **found = mem_array(n, sizeof(*found));

	for (char *at = json + 1, *end; *at == '"'; at = end + 1) {
		size_t name_bytes = strcspn(at + 1, "\"");
		*(end = member_end(at)) = '\0';
		for (size_t i = 0; i < n; i++)
			if (names[i][0] == at[1] && strncmp(names[i], at + 1, name_bytes) == 0 &&
				names[i][name_bytes] == '\0')
				found[i] = at;
	}
	for (size_t i = 0; i < n; i++)
		if (found[i])
			to = stpcpy(stpcpy(to, to > out ? "," : ""), found[i]);
	free(found);
	free(json);
	if (to > out)
		return out;
	free(out);
	return NULL;
}

/* Takes ownership of VALUE. */
static void decode_result(json_t *value, struct result *out)
{
	struct problems problems = {0};

	if (schema_decode(&result_schema, SCHEMA_WIRE, value, out, &problems) == -1)
		log_debug("result.incomplete path=%s", log_quote(problems.item[0].path));
	json_decref(value);
}

void compact_result_read(const char *compact, const struct id *monitor, struct expanded_result *out)
{
	static struct result blank;
	static struct schema findings; /* the fields from the verdict on */
	const char *verdict = strchr(compact, VERDICT_MARK);
	char *json = expand(verdict ? verdict : "", monitor);

	if (!findings.fields) {
		schema_defaults(&result_schema, &blank);
		for (findings = result_schema; strcmp(findings.fields->name, "verdict") != 0;
			findings.fields++)
			findings.n_fields--;
	}
	*out = (struct expanded_result){.result = blank};
	if (!verdict || wire_read_over(&findings, json + 1, strlen(json + 1), &out->result,
				&out->memory) == -1)
		decode_result(compact_result_load(compact, monitor), &out->result);
	free(json);
}

void expanded_result_clear(struct expanded_result *r)
{
	if (r->memory.texts)
		wire_memory_clear(&r->memory);
	else
		result_release(&r->result);
}
