// SPDX-License-Identifier: MIT
/*
 * Extracts the values for a roll-up from a result's document. A missing or invalid time counts as a
 * phase that was not reached. The coordinator has written the document, so it is scanned and not
 * validated: a JSON parser would take longer than all other work for a result.
 */
#include "coordinator/store/rollup.h"

#include <stdio.h>
#include <string.h>

#define TIME_DIGITS_MAX 18

/* A string of the document, without its quotes. */
struct scanned {
	const char *text;
	size_t size_bytes;
};
#define SCANNED(literal)                                                                           \
	{                                                                                          \
		literal, sizeof(literal) - 1                                                       \
	}

static bool scanned_is(struct scanned a, struct scanned b)
{
	return a.size_bytes == b.size_bytes && memcmp(a.text, b.text, b.size_bytes) == 0;
}

/* AT is the opening quote. Returns the position after the string. */
static const char *scan_string(const char *at, struct scanned *out)
{
	for (out->text = ++at; *at && *at != '"'; at++)
		if (*at == '\\' && at[1])
			at++;
	out->size_bytes = (size_t)(at - out->text);
	return *at ? at + 1 : at;
}

static int64_t scan_time_us(const char *at)
{
	int64_t us = 0;
	int n = 0;

	for (; at[n] >= '0' && at[n] <= '9'; n++) {
		if (n == TIME_DIGITS_MAX)
			return -1;
		us = 10 * us + (at[n] - '0');
	}
	return n == 0 || at[n] == '.' || at[n] == 'e' || at[n] == 'E' ? -1 : us;
}

static void scan_phase(struct rollup_facts *out, struct scanned key, const char *value)
{
	static const struct scanned names[ROLLUP_PHASE_COUNT] = {
		[ROLLUP_RESPONSE] = SCANNED("total_us"),
		[ROLLUP_RESOLVE] = SCANNED("resolve_us"),
		[ROLLUP_CONNECT] = SCANNED("connect_us"),
		[ROLLUP_TLS] = SCANNED("tls_us"),
		[ROLLUP_FIRST_BYTE] = SCANNED("first_byte_us"),
		[ROLLUP_TRANSFER] = SCANNED("transfer_us")};

	for (int phase = 0; phase < ROLLUP_PHASE_COUNT; phase++)
		if (scanned_is(key, names[phase]))
			out->phase_us[phase] = scan_time_us(value);
}

void rollup_read_result(struct rollup_facts *out, char reason[ROLLUP_REASON_SIZE], int verdict,
	const char *document)
{
	static const struct scanned phases = SCANNED("phases"), ping = SCANNED("ping"),
				    average = SCANNED("avg_us"), reason_key = SCANNED("reason"),
				    ok = SCANNED("ok");
	struct scanned key = SCANNED(""), outer = key, code = ok;
	int64_t round_trip_us = -1, depth = 0;

	*out = (struct rollup_facts){.verdict = verdict};
	for (int phase = 0; phase < ROLLUP_PHASE_COUNT; phase++)
		out->phase_us[phase] = -1;
	for (const char *at = document; *at;) {
		if (*at == '"') {
			at = scan_string(at, &key);
			continue;
		}
		char c = *at++;
		depth += (c == '{' || c == '[') - (c == '}' || c == ']');
		if (c != ':')
			continue;
		while (*at == ' ')
			at++;
		if (depth == 1)
			outer = key;
		if (depth == 1 && *at == '"' && scanned_is(key, reason_key))
			at = scan_string(at, &code);
		else if (depth == 2 && scanned_is(outer, phases))
			scan_phase(out, key, at);
		else if (depth == 2 && scanned_is(outer, ping) && scanned_is(key, average))
			round_trip_us = scan_time_us(at);
	}
	if (round_trip_us >= 0)
		out->phase_us[ROLLUP_RESPONSE] = round_trip_us;
	reason[0] = '\0';
	if (!scanned_is(code, ok))
		snprintf(reason, ROLLUP_REASON_SIZE, "%.*s", (int)code.size_bytes, code.text);
}
