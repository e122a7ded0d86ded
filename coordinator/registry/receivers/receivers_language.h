// SPDX-License-Identifier: MIT
/*
 * A channel that has no language, and takes none from a sender, has that of its organization. Up to
 * version 0.3 it had English, and an upgrade must not change what its recipients get. The stored
 * document therefore names the channels that follow the organization. It cannot be written into the
 * channel, since applying the same file again would remove it.
 */
#ifndef QUORATE_RECEIVERS_LANGUAGE_H
#define QUORATE_RECEIVERS_LANGUAGE_H

#include "coordinator/registry/receivers/receivers.h"

/* Sets `follow_language` of RC, which replaces OLD (may be NULL). */
void receivers_carry_languages(struct receivers *rc, const struct receivers *old);
/* Whether CHANNEL, which is complete, has the language of its organization if it is stored after
 * STORED (may be NULL), or is part of it. */
bool receivers_follows_language(const struct receivers *stored, const json_t *channel);

#endif
