// SPDX-License-Identifier: MIT
/*
 * The browser's only way out: a SOCKS5 server on loopback. It never connects anywhere. For each
 * request it asks the probe for a connected socket, and copies bytes between that and the browser.
 * The browser does not get the socket itself, because a socket can be connected again, to any
 * address of the probe's network.
 */
#ifndef QUORATE_PROBE_BROWSER_RELAY_H
#define QUORATE_PROBE_BROWSER_RELAY_H

#include "proto/base/loop.h"

struct relay;

/* PROBE_FD is borrowed, and used only for sending. Returns NULL with errno. */
struct relay *relay_new(struct loop *loop, int probe_fd);
void relay_free(struct relay *relay);
int relay_port(const struct relay *relay);
/* Handles the probe's response to the request ID. Takes ownership of TAKE_FD, which is -1 if the
 * probe has rejected the request. */
void relay_connected(struct relay *relay, int64_t id, int take_fd);

#endif
