// SPDX-License-Identifier: MIT
/*
 * Enrolment keys: secrets with which probes register themselves in one region. Only the hash of a
 * secret is stored. The probes of a key are removed with it. Their failure domain is decided in
 * failure_domains.c.
 */
#ifndef QUORATE_REGISTRY_ENROLMENT_H
#define QUORATE_REGISTRY_ENROLMENT_H

#include "coordinator/registry/object.h"

#define ENROLLED_PROBES_MAX 100 /* of one key */

struct enrolment_key {
	struct id id;
	char *name, *region;
	char *organization; /* the only one that its probes serve; NULL: they are shared */
	int64_t max_probes;
	int64_t remove_after_ms;
	int64_t expires_wall_ms; /* UNSET: never */
	char *hash, *by;
	int64_t created_wall_ms;
};
extern const struct schema enrolment_key_schema;
/* `name` of struct put is the secret. */
extern const struct object_type enrolment_key_type;

void enrolment_secret_make(char secret[JOIN_TEXT_SIZE]);
/* The key with which PROBE enrolled; NULL: it was registered, or the key is revoked. */
const struct enrolment_key *enrolment_key_of(struct registry *r, const struct probe *probe);
int enrolment_count_probes(struct registry *r, const struct enrolment_key *key);

/* As registry_join_probe(). *FULL says whether the cause of JOIN_BUSY is the key's limit. */
MUST_CHECK enum join_outcome enrolment_join(struct registry *r, const struct join_request *request,
	bool *full, registry_done_fn done, void *arg);
/* Whether REQUEST has the name and the token of an enrolled probe, and the secret of its key. */
bool enrolment_proves(struct registry *r, const struct join_request *request);
/* Removes the enrolled PROBE if SILENT_MS is too long for its key, or if it has no key any more. */
void enrolment_expire(struct registry *r, const struct probe *probe, int64_t silent_ms);

/* For the registry itself, in probes.c: as registry_admit_probe(), with a given ID and TOKEN. */
MUST_CHECK int registry_admit_enrolled(struct registry *r, const struct enrolment_key *key,
	const struct join_request *request, const struct id *id, registry_done_fn done, void *arg);

#endif
