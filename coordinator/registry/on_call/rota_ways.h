// SPDX-License-Identifier: MIT
/* One way of a rota, such as oncall.phone: a route names it to reach whoever is on call in that way
 * only. */
#ifndef QUORATE_REGISTRY_ROTA_WAYS_H
#define QUORATE_REGISTRY_ROTA_WAYS_H

#include "coordinator/registry/receivers/receivers_people.h"

struct rota_way {
	const struct rota *rota; /* NULL: the name is no way of a rota */
	const struct way *way;
};
/* Names may have dots, so a channel, person, group or rota that is called NAME has precedence. */
struct rota_way rota_way_find(const struct receivers *rc, const char *name);
/*
 * The names through which WHO, a member of a rota, is reached by WAY, as the keys of a new object.
 * A member or a person without that way is reached by all others, so the result is never empty.
 */
json_t *rota_way_recipients(const struct receivers *rc, const char *who, const struct way *way);
/* Whether some member of the rota of WAY has that way. */
bool rota_way_exists(const struct receivers *rc, struct rota_way way);

#endif
