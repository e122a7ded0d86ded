// SPDX-License-Identifier: MIT
/* Messages of NTP as a client sees them (RFC 5905, section 7.3). Pure: bytes in, numbers out. */
#ifndef QUORATE_PROBE_NTP_MESSAGE_H
#define QUORATE_PROBE_NTP_MESSAGE_H

#include <stddef.h>
#include <stdint.h>

#define NTP_MESSAGE_BYTES 48
#define NTP_CODE_SIZE     5 /* four letters and NUL */

struct ntp_response {
	int stratum;              /* 1 to 15; 0: the server is not synchronized, or refuses */
	bool unsynchronized;      /* the leap indicator says so */
	char code[NTP_CODE_SIZE]; /* with stratum 0: the kiss code, for example "RATE"; "": none */
	int poll; /* with "RATE": the time to leave between requests, as log2 of seconds */
	/* how far the server's clock may be from the source of its time */
	int64_t root_distance_us;
	/* When the request arrived and when the response left, by the server's clock, in
	 * microseconds since 1970. */
	int64_t received_wall_us, sent_wall_us;
};

/* Writes a request. The response echoes COOKIE, which is random, so that it cannot be guessed
 * and reveals nothing about this machine. */
void ntp_request_write(uint64_t cookie, unsigned char out[NTP_MESSAGE_BYTES]);
/* Parses the N bytes at DATA. Returns false unless they are the response to the request with
 * COOKIE. NOW_WALL_US selects the era, because NTP's seconds wrap around every 136 years. */
bool ntp_response_read(
	const void *data, size_t n, uint64_t cookie, int64_t now_wall_us, struct ntp_response *out);
/* The meaning of a kiss-o'-death code; NULL: CODE is not one. */
const char *ntp_kiss_meaning(const char *code);

#endif
