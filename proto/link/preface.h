// SPDX-License-Identifier: MIT
/*
 * The first line of a connection that carries a stream of the link through the coordinator's door,
 * and the door's response to it. Each is one line of JSON, at most PREFACE_MAX_BYTES with its
 * newline: both sides read that many bytes at most before they know who the peer is.
 *
 *   probe: {"type":"preface","version":1,"stream":"report","probe":"tokyo-1","token":"…"}
 *   door:  {"type":"accepted"}
 *   or:    {"type":"refused","code":"unauthorized","detail":"…"} and closes
 *
 * The stream "doctor" is only a query: the door validates the preface as usual, responds with
 * struct preface_facts, and closes. The probe's open connections are not affected.
 */
#ifndef QUORATE_PROTO_PREFACE_H
#define QUORATE_PROTO_PREFACE_H

#include "proto/schema/schema.h"
#include "proto/link/link.h"

#define PREFACE_VERSION   1
#define PREFACE_MAX_BYTES 1024
#define PREFACE_STANDBY   "standby"   /* an error code: this coordinator is not the active one */
#define PREFACE_ALPN      "quorate/1" /* names the link in the TLS handshake; without it: the API */

enum preface_stream : int {
	PREFACE_REPORT = LINK_REPORT,
	PREFACE_ORDERS = LINK_ORDERS,
	PREFACE_DOCTOR = LINK_STREAM_COUNT,
	PREFACE_API,  /* a client of the API, from another coordinator */
	PREFACE_MEMOS /* snapshots of alerts that another coordinator reports from memory */
};

struct preface {
	int64_t version;
	enum preface_stream stream;
	char *probe;
	char *token;  /* secret: never logged */
	char *client; /* of PREFACE_API: the address of the client */
};

struct preface_facts {       /* the response to the stream "doctor" */
	int64_t now_wall_ms; /* the coordinator's clock; -1: not sent */
	char *standing;      /* the probe's state: "voting", "lost", …; NULL: not sent */
};

struct preface_answer {
	bool accepted;
	struct preface_facts facts; /* of an acceptance */
	char *code;   /* if rejected: unauthorized, version, busy, malformed, standby */
	char *detail; /* if rejected: a message for the probe's operator */
};

extern const struct schema preface_schema, preface_facts_schema, preface_answer_schema;

/* Writes the line with its newline, and a NUL after it. Returns its length without the NUL, or -1:
 * it does not fit into ROOM or PREFACE_MAX_BYTES. */
MUST_CHECK int preface_encode(const struct preface *p, char *out, size_t room);
MUST_CHECK int preface_answer_encode(const struct preface_answer *a, char *out, size_t room);

/* Decodes the untrusted LINE of N bytes, with or without its final newline. Returns 0, or -1
 * with an error in PROBLEMS, which never contains the token. OUT must be cleared in both cases. */
MUST_CHECK int preface_decode(
	const char *line, size_t n, struct preface *out, struct problems *problems);
MUST_CHECK int preface_answer_decode(
	const char *line, size_t n, struct preface_answer *out, struct problems *problems);

void preface_clear(struct preface *p); /* wipes the token */
void preface_answer_clear(struct preface_answer *a);

#endif
