// SPDX-License-Identifier: MIT
/*
 * Receives snapshots (cluster/alert_snapshots.h) from another coordinator (peer_request.h), whether
 * this one is active or a standby. The preface has the stream "memos" and the secret of the
 * cluster. One line follows, and the door responds after it has accepted the line. The content of
 * the line is not read here.
 */
#ifndef QUORATE_DOOR_SNAPSHOT_LINK_H
#define QUORATE_DOOR_SNAPSHOT_LINK_H

#include <stddef.h>

#define SNAPSHOT_LINE_MAX_BYTES ((size_t)1 << 20) /* with its newline */

struct door;

/* Gets a line (borrowed) from another coordinator, and returns whether it was accepted. */
typedef bool (*snapshot_line_fn)(void *arg, const char *line, size_t size_bytes);
/* D may be NULL. Without FN, the door rejects snapshots. */
void door_on_snapshots(struct door *d, snapshot_line_fn fn, void *arg);

#endif
