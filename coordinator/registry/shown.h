// SPDX-License-Identifier: MIT
/*
 * Monitors without the keys that their URLs have (url_keys.h). Only those who may edit a monitor
 * read its keys; messages, logs, metrics and all other users get what these functions return.
 *
 * People's text loses only the keys of its own monitor, so that their other links work. Text from
 * a check also loses the keys in the query of any URL, such as a signed one in a redirect.
 *
 * Never pass a text that the reader has chosen: a change in it would confirm her guess of a key.
 */
#ifndef QUORATE_REGISTRY_SHOWN_H
#define QUORATE_REGISTRY_SHOWN_H

#include "coordinator/registry/registry.h"

/*
 * M with the keys hidden in its name, target, external_id, memo and labels. It is only for display,
 * and lives as long as M. A changed name ends with a part of the id, which keeps it unique. A
 * monitor that is not registered is returned as it is.
 */
static inline const struct monitor *shown_monitor(const struct monitor *m)
{
	return m->shown ? m->shown : m;
}
/* For the registry, when it gains or loses M. */
void shown_attach(struct registry *r, struct monitor *m);
void shown_detach(struct monitor *m);

/* TEXT, which a person wrote about M, without its keys. The caller frees it; NULL: it has none. */
char *shown_writing(struct registry *r, const struct monitor *m, const char *text);
/* The same for a text from a check. M is NULL if it was removed. */
char *shown_finding(struct registry *r, const struct monitor *m, const char *text);
/* The same for a name or a label that a monitor once had. Its URLs of that time are unknown, so
 * one that looks like a URL stands for them. */
char *shown_former_name(const char *name);

/*
 * Takes DOCUMENT, which is about M, and returns it without keys; shared parts are copied before
 * they change. If M is NULL, the monitor has been removed. Either of these may be NULL.
 */
json_t *shown_document(struct registry *r, const struct monitor *m, json_t *take);
/* The same for the alerts in a document, each with the keys of its own monitor. With
 * KEEPS_IDENTITY, their members "monitor", "labels" and "superseded" stay as they are. */
json_t *shown_alerts(struct registry *r, json_t *take, bool keeps_identity);

#endif
