// SPDX-License-Identifier: MIT
/* Makes the kernel retransmit lost packets of a link early, and at constant intervals. */
#ifndef QUORATE_PROTO_THIN_STREAM_H
#define QUORATE_PROTO_THIN_STREAM_H

/*
 * For TCP connections with a few small packets at a time. By default, the kernel doubles the
 * timeout before each retransmission. At 20 % packet loss, that delays a packet and all later
 * ones by more than 6 s several times an hour. With this option, the first six retransmissions
 * follow at constant intervals, and from Linux 6.15 on none waits for more than a second.
 */
void thin_stream_begin(int fd);
/* To be called after the handshake. Selects a congestion control with which the kernel treats the
 * connection as a thin stream. */
void thin_stream_set(int fd);

#endif
