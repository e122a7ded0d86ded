// SPDX-License-Identifier: MIT
/* Alerts that were closed by hand while their cause lasts. An empty object STORE_DISMISSED with the
 * alert's id marks each of them. */
#ifndef QUORATE_STORE_DISMISSED_H
#define QUORATE_STORE_DISMISSED_H

#include "coordinator/store/store.h"

/* As store_each_open_alert(), for the alerts that have such a mark. */
MUST_CHECK int store_each_dismissed_alert(struct store *store,
	void (*fn)(void *arg, const struct id *id, const json_t *document), void *arg);

#endif
