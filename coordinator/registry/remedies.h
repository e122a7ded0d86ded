// SPDX-License-Identifier: MIT
/*
 * How to permit a private address. If `quorate setup` has made the installation, one command does
 * it; elsewhere the remedy names the keys. Remedies are in the current language (i18n.h).
 */
#ifndef QUORATE_REGISTRY_REMEDIES_H
#define QUORATE_REGISTRY_REMEDIES_H

#include "coordinator/registry/registry.h"

/* `quorate setup` writes the name of its probe into CONFIG, the path of coordinator.yml, plus
 * ".setup". */
void remedies_set_config(struct registry *r, const char *config);
/* That probe; NULL if setup has not made the installation. */
const struct probe *remedies_local_probe(struct registry *r);

/* Like restriction_remedy(). Returns OUT. */
char *remedy_for_restriction(struct registry *r, enum restriction restriction,
	const struct monitor *m, char out[RESTRICTION_REMEDY_SIZE]);
/* For ADDRESS, to which the target of M resolves. Returns OUT. */
char *remedy_for_target(struct registry *r, const struct monitor *m, const char *address,
	char out[RESTRICTION_REMEDY_SIZE]);
/* For the operator, about a receiver's ADDRESS (or "") and PORT (or 0). Returns OUT. */
char *remedy_for_receiver(
	struct registry *r, const char *address, int port, char out[RESTRICTION_REMEDY_SIZE]);

#endif
