// SPDX-License-Identifier: MIT
/*
 * Recognizes a rootless container of Podman or Docker. Its network is usually a program, such as
 * slirp4netns, that opens a full connection from the host for each half-open one
 * (probe/engine/connector.h). That program cannot be seen from behind a bridge, so the signs are a
 * container and a user namespace.
 */
#ifndef QUORATE_PROBE_ROOTLESS_H
#define QUORATE_PROBE_ROOTLESS_H

bool rootless_detect(void);
/* Logs a warning if this process runs in such a container. */
void rootless_warn(void);

#endif
