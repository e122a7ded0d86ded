// SPDX-License-Identifier: MIT
/* With the default thresholds, the expiry of a certificate or a domain is critical days before it is worth waking somebody. */
#ifndef QUORATE_VERDICTS_EXPIRY_H
#define QUORATE_VERDICTS_EXPIRY_H

struct watched_monitor;

/* 1 << kind for each critical alert of WD about such an expiry, until the newest result of a voter shows that it is near. */
unsigned expiry_distant_kinds(const struct watched_monitor *wd);

#endif
