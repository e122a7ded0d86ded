// SPDX-License-Identifier: MIT
/*
 * Only a caller who may edit monitors reads the keys in their URLs. For an editor, these functions
 * return what they get. Each takes its JSON value, which may be NULL, and returns a reference.
 */
#ifndef QUORATE_API_HIDDEN_KEYS_H
#define QUORATE_API_HIDDEN_KEYS_H

#include "coordinator/api/api.h"
#include "coordinator/registry/shown.h"

bool api_hides_keys(const struct api_request *r);
/* M as the caller may see it. Filters and hashes must use it too, or they would confirm a guess. */
const struct monitor *api_monitor(const struct api_request *r, const struct monitor *m);
/* Like registry_monitor_find(), but a name with a hidden key finds nothing. */
struct registered *api_find_monitor(const struct api_request *r, const char *text);
/* Results of MONITOR, or a document that quotes them. It may have been removed. */
json_t *api_about_monitor(const struct api_request *r, const struct id *monitor, json_t *take);
/* What monitor_encode() has made of M. */
json_t *api_definition(const struct api_request *r, const struct monitor *m, json_t *take);
/* An alert, or a document that has some. */
json_t *api_about_alerts(const struct api_request *r, json_t *take);

#endif
