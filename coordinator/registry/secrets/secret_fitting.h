// SPDX-License-Identifier: MIT
/*
 * Tries a new value of a secret in the monitors that use it, in small steps. With the result as
 * `prepared` of a struct put, the validation tries only the monitors that have failed, or have
 * changed since. So it decides exactly as it would without. Implemented in secrets.c.
 */
#ifndef QUORATE_REGISTRY_SECRET_FITTING_H
#define QUORATE_REGISTRY_SECRET_FITTING_H

#include "coordinator/registry/registry.h"

struct secret_fitting;
/* Copies NAME, and borrows VALUE, which may be NULL. Returns NULL if the secret has so few users
 * that the validation can try them all. */
struct secret_fitting *secret_fitting_new(struct registry *r, const char *name, const char *value);
/* Tries one monitor. Returns false when none is left. */
bool secret_fitting_step(struct secret_fitting *f);
void secret_fitting_free(struct secret_fitting *f); /* may be NULL */

#endif
