// SPDX-License-Identifier: MIT
/*
 * Keeps a coordinator from mistaking lost or foreign files for a new installation.
 *
 * The id of an installation is a fingerprint of its state.key. So every released version has one,
 * and backups, imports and standbys keep it. Two files remember it, and older versions ignore both:
 *
 * - installation.json in state_dir, the record. The coordinator writes it as soon as it has a
 *   monitor or a probe, because the package starts a coordinator whose files may still be replaced.
 * - The configuration file's name plus ".id", the pin. Only the operator and their tools write it.
 *   It survives the loss of the whole directory.
 *
 * A process has one installation, also while it is a standby, so this module keeps its state
 * itself.
 */
#ifndef QUORATE_COORDINATOR_INSTALLATION_H
#define QUORATE_COORDINATOR_INSTALLATION_H

#include "quorate/attr.h"

struct coordinator;
struct coordinator_conf;

/* The value of "store" in the events about installation_problem(). */
#define INSTALLATION_PART "files"

/* ---- check.c */
/* Runs before the store is opened, and creates nothing but the directories. CONFIG is the path of
 * CONF. -1: it has logged why the start must fail. */
MUST_CHECK int installation_check(const struct coordinator_conf *conf, const char *config);
/* Accepts the current files as the right ones, after a restore or an import. Returns -1 after
 * logging the error if the pin has another id and cannot be written. */
MUST_CHECK int installation_adopt(const struct coordinator_conf *conf, const char *config);
/*
 * After installation_adopt(), if the door's keys did not come with the data: the next start
 * compares them with PIN, or (NULL) with the pins that the probes have confirmed.
 */
void installation_expect_door(const struct coordinator_conf *conf, const char *pin);

/* ---- watch.c: while the coordinator is active */
/* Keeps the record current, and reports files that were replaced at this start or an earlier
 * one. */
void installation_watch_start(struct coordinator *c);
void installation_watch_stop(void); /* also if it was not started */
/* The id of the installation; NULL: the store is in memory. */
const char *installation_id(void);
/* A message that names the lost or outdated file and the remedy; NULL: there is no problem. */
const char *installation_problem(void);
/* Whether the installation has neither monitors nor probes, as after a start on an empty volume. */
bool installation_is_empty(void);

#endif
