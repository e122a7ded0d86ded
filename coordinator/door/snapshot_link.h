// SPDX-License-Identifier: MIT
/*
 * Carries snapshots (cluster/alert_snapshots.h) from one coordinator to the door of another, which
 * may be active or a standby. The preface has the stream "memos" and the secret of the cluster. One
 * line follows, and the door responds after it has accepted the line. The content of the line is
 * not read here.
 */
#ifndef QUORATE_DOOR_SNAPSHOT_LINK_H
#define QUORATE_DOOR_SNAPSHOT_LINK_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/socket.h>

#define SNAPSHOT_LINE_MAX_BYTES ((size_t)1 << 20) /* with its newline */

struct door;
struct snapshot_link;

/* Gets a line (borrowed) from another coordinator, and returns whether it was accepted. */
typedef bool (*snapshot_line_fn)(void *arg, const char *line, size_t size_bytes);
/* D may be NULL. Without FN, the door rejects snapshots. */
void door_on_snapshots(struct door *d, snapshot_line_fn fn, void *arg);

typedef void (*snapshot_sent_fn)(void *arg, bool accepted);
/* Sends LINE (copied, without a newline) to the door at ADDRESS. DONE is called within 2 s, and the
 * result is invalid from then on. D is used during the call only. */
struct snapshot_link *snapshot_link_start(const struct door *d,
	const struct sockaddr_storage *address, socklen_t address_bytes, const char *line,
	snapshot_sent_fn done, void *arg);
/* DONE is not called. L may be NULL. */
void snapshot_link_stop(struct snapshot_link *l);

#endif
