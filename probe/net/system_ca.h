// SPDX-License-Identifier: MIT
/* The file in which this system keeps its trusted certificates. It is searched at run time, because
 * the static probe runs on distributions other than the one that it was built on. */
#ifndef QUORATE_PROBE_SYSTEM_CA_H
#define QUORATE_PROBE_SYSTEM_CA_H

/* SSL_CERT_FILE of the environment, if it is set and not empty; else the first bundle of a known
 * distribution that exists and is not empty; else Debian's, for the error message. */
const char *system_ca_file(void);
/* The same, but the bundles are searched below the directory ROOT. The result is without ROOT. */
const char *system_ca_file_below(const char *root);

#endif
