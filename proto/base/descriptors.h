// SPDX-License-Identifier: MIT
/*
 * Reserves the last file descriptors, so that a program that is flooded with connections can
 * still open its files and send its notifications.
 */
#ifndef QUORATE_BASE_DESCRIPTORS_H
#define QUORATE_BASE_DESCRIPTORS_H

/* The value is the number of reserves that such a connection must leave free. */
enum descriptor_use {
	DESCRIPTOR_FOR_CLIENT = 1,  /* a probe, or a client of the API */
	DESCRIPTOR_FOR_STRANGER = 2 /* a connection that has not been authenticated */
};

/*
 * Whether too few descriptors are left for USE. A reserve is a sixteenth of the process's limit,
 * and at most 256.
 */
bool descriptors_are_short(enum descriptor_use use);

#endif
