// SPDX-License-Identifier: MIT
/*
 * Carries memos (cluster/memos.h) from one coordinator to the door of another, which may work or stand by. The preface has the
 * stream "memos" and the secret of the cluster. One line follows, and the door responds after it has taken the line. The content of
 * the line is not read here.
 */
#ifndef QUORATE_DOOR_MEMO_LINK_H
#define QUORATE_DOOR_MEMO_LINK_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/socket.h>

#define MEMO_LINE_MAX_BYTES ((size_t)1 << 20) /* with its newline */

struct door;
struct memo_link;

/* Gets a line (borrowed) from another coordinator, and returns whether it was accepted. */
typedef bool (*memo_line_fn)(void *arg, const char *line, size_t size_bytes);
/* D may be NULL. Without FN, the door refuses memos. */
void door_on_memos(struct door *d, memo_line_fn fn, void *arg);

typedef void (*memo_sent_fn)(void *arg, bool accepted);
/* Sends LINE (copied, without a newline) to the door at ADDRESS. DONE comes within 2 s, and ends the life of the result. D is
 * used during the call only. */
struct memo_link *memo_link_start(const struct door *d, const struct sockaddr_storage *address,
	socklen_t address_bytes, const char *line, memo_sent_fn done, void *arg);
/* DONE is not called. L may be NULL. */
void memo_link_stop(struct memo_link *l);

#endif
