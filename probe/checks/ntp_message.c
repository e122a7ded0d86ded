// SPDX-License-Identifier: MIT
#include "probe/checks/ntp_message.h"

#include "quorate/attr.h"

#include <string.h>

#define VERSION            4
#define MODE_CLIENT        3
#define MODE_SERVER        4
#define LEAP_UNKNOWN       3
#define STRATUM_MAX        15
#define SECONDS_1900_TO_70 INT64_C(2208988800)

/* Where the fields begin. */
#define AT_ROOT_DELAY      4
#define AT_ROOT_DISPERSION 8
#define AT_REFERENCE       12
#define AT_ORIGIN          24
#define AT_RECEIVED        32
#define AT_SENT            40

static uint32_t read_u32(const unsigned char *at)
{
	return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

/* A duration of 16 bits for seconds and 16 for their fraction. */
static int64_t read_short_us(const unsigned char *at)
{
	return (int64_t)(((uint64_t)read_u32(at) * 1000000) >> 16);
}

/* An instant, in the era in which it is nearest to NOW_WALL_US. */
static int64_t read_wall_us(const unsigned char *at, int64_t now_wall_us)
{
	int64_t now_s = now_wall_us / 1000000;
	uint32_t now_ntp = (uint32_t)(now_s + SECONDS_1900_TO_70);
	int64_t seconds = now_s + (int32_t)(read_u32(at) - now_ntp);

	return seconds * 1000000 + (int64_t)(((uint64_t)read_u32(at + 4) * 1000000) >> 32);
}

void ntp_request_write(uint64_t cookie, unsigned char out[NTP_MESSAGE_BYTES])
{
	memset(out, 0, NTP_MESSAGE_BYTES);
	out[0] = VERSION << 3 | MODE_CLIENT;
	for (int i = 0; i < 8; i++)
		out[AT_SENT + i] = (unsigned char)(cookie >> (56 - 8 * i));
}

/* Copies the reference identifier if it is text, as it is with stratum 0. */
static void read_code(const unsigned char *at, char code[NTP_CODE_SIZE])
{
	size_t n = 0;

	while (n < NTP_CODE_SIZE - 1 && at[n] > ' ' && at[n] <= '~')
		n++;
	memcpy(code, at, n);
	code[n] = '\0';
}

bool ntp_response_read(
	const void *data, size_t n, uint64_t cookie, int64_t now_wall_us, struct ntp_response *out)
{
	const unsigned char *m = data;
	unsigned char asked[NTP_MESSAGE_BYTES];

	ntp_request_write(cookie, asked);
	if (n < NTP_MESSAGE_BYTES || (m[0] & 7) != MODE_SERVER ||
		memcmp(m + AT_ORIGIN, asked + AT_SENT, 8) != 0)
		return false;
	memset(out, 0, sizeof(*out));
	out->stratum = m[1] <= STRATUM_MAX ? m[1] : 0;
	out->unsynchronized = m[0] >> 6 == LEAP_UNKNOWN || out->stratum == 0;
	out->poll = m[2] < 128 ? m[2] : m[2] - 256;
	if (m[1] == 0)
		read_code(m + AT_REFERENCE, out->code);
	out->root_distance_us =
		read_short_us(m + AT_ROOT_DELAY) / 2 + read_short_us(m + AT_ROOT_DISPERSION);
	out->received_wall_us = read_wall_us(m + AT_RECEIVED, now_wall_us);
	out->sent_wall_us = read_wall_us(m + AT_SENT, now_wall_us);
	return true;
}

const char *ntp_kiss_meaning(const char *code)
{
	static const struct {
		const char *code, *meaning;
	} refusals[] = {
		{"RATE", "it limits the request rate"},
		{"DENY", "it does not serve this client"},
		{"RSTR", "it does not serve this client"},
		{"AUTH", "it requires authentication"},
		{"CRYP", "it requires authentication"},
		{"NTSN", "it requires authentication"},
		{"NKEY", "it requires authentication"},
	};

	for (size_t i = 0; i < ARRAY_LEN(refusals); i++)
		if (strcmp(code, refusals[i].code) == 0)
			return refusals[i].meaning;
	return NULL;
}
