// SPDX-License-Identifier: MIT
/* Messages of NTP as a client sees them (RFC 5905, section 7.3). Pure: bytes in, numbers out. */
#ifndef QUORATE_PROBE_NTP_MESSAGE_H
#define QUORATE_PROBE_NTP_MESSAGE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NTP_MESSAGE_BYTES 48
#define NTP_CODE_SIZE     5 /* four letters and NUL */

struct ntp_answer {
	int stratum;              /* 1 to 15; 0: the server is not synchronized, or refuses */
	bool unsynchronized;      /* the leap indicator says so */
	char code[NTP_CODE_SIZE]; /* with stratum 0: why, for example "RATE"; "": it is not said */
	int poll; /* with "RATE": the time to leave between requests, as log2 of seconds */
	int64_t root_distance_us; /* how far the server's clock may be from the source of its time */
	/* When the question arrived and when the answer left, by the server's clock, in microseconds
	 * since 1970. */
	int64_t received_wall_us, sent_wall_us;
};

/* Writes a question. COOKIE comes back in its answer. It is random, so that an answer cannot be
 * guessed, and says nothing about this machine. */
void ntp_question_write(uint64_t cookie, unsigned char out[NTP_MESSAGE_BYTES]);
/* Reads the N bytes at DATA. Returns false when they are no answer to the question with COOKIE.
 * NOW_WALL_US tells the era, as the seconds of NTP begin anew every 136 years. */
bool ntp_answer_read(
	const void *data, size_t n, uint64_t cookie, int64_t now_wall_us, struct ntp_answer *out);
/* The meaning of a code with which a server refuses ("kiss-o'-death"); NULL: it is none. */
const char *ntp_refusal(const char *code);

#endif
