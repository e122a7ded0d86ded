// SPDX-License-Identifier: MIT
/*
 * Identifies the host of the probe, so that the coordinator can tell which probes fail together.
 * All containers of a host have its kernel, and most see its boot id. Those of LXC do not, and use
 * the offset between the kernel's clocks instead. The boot id itself is not sent, because other
 * programs use it as an identifier too.
 */
#ifndef QUORATE_HOST_ID_H
#define QUORATE_HOST_ID_H

#define HOST_ID_SIZE 33

/* Writes the salted hash of BOOT_ID, with or without its hyphens. Returns false if that is not 32
 * hexadecimal digits. */
bool host_id_from(const char *boot_id, char out[HOST_ID_SIZE]);
/* The identifier of this host until its next boot, in a static buffer; NULL: the boot id is not
 * available. */
const char *host_id(void);

#endif
