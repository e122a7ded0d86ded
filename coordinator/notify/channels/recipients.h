// SPDX-License-Identifier: MIT
/*
 * Tracks which recipients of a mail have it. Between attempts the outbox stores this as receipts,
 * which people read, too:
 *
 *   ops@example.com: delivered, boss@example.com: waiting (450), gone@example.com: rejected (550)
 *
 * The addresses of an organization are secrets. They are named by their position and a short hash,
 * which shows whether the list has changed meanwhile: "no. 2 #5e1f".
 */
#ifndef QUORATE_NOTIFY_RECIPIENTS_H
#define QUORATE_NOTIFY_RECIPIENTS_H

#include "quorate/list.h"

#define RECIPIENTS_MAX 50

enum recipient_state { RECIPIENT_WAITING, RECIPIENT_DELIVERED, RECIPIENT_REJECTED };

struct recipient {
	char *address; /* borrowed */
	enum recipient_state state;
	int status; /* of the server's last response to RCPT; 0: there was none */
};

struct recipients {
	struct recipient item[RECIPIENTS_MAX];
	size_t n;
	bool secret;
};

/* The addresses TO, which are borrowed, in the states that RECEIPTS (may be NULL) name. All others
 * are waiting. */
void recipients_init(
	struct recipients *r, const struct strings *to, bool secret, const char *receipts);
size_t recipients_count(const struct recipients *r, enum recipient_state state);
/* The caller frees the text. */
char *recipients_receipts(const struct recipients *r);

#endif
