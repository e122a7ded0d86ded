// SPDX-License-Identifier: MIT
/*
 * What `quorate-probe join` has stored in the state directory: the name of the probe, and where the
 * coordinator is and how to recognize it. Keys in probe.yml take precedence. The token is in a file
 * of its own.
 */
#ifndef QUORATE_PROBE_JOIN_STATE_H
#define QUORATE_PROBE_JOIN_STATE_H

#include "probe/conf/conf.h"
#include "probe/conf/token.h"

struct join_state {
	char *probe;
	struct strings addresses, pin;
	/* The only organization that the probe checks for; NULL: it is shared. */
	char *organization;
	/* The name in the coordinator's certificate, used instead of pins; NULL: none. */
	char *name;
	/* SHA-256 (hexadecimal) of the secret in the join string, to recognize that string. */
	char *string_hash;
	/* Those of ADDRESSES that the coordinator has announced at some time. */
	struct strings announced;
};
extern const struct schema join_state_schema;

#define JOINED_ABSENT 1
/* Returns 0 and OUT, which needs schema_clear(); or JOINED_ABSENT; or -1 and WHY. */
MUST_CHECK int join_state_read(
	const char *state_dir, struct join_state *out, char why[TOKEN_WHY_SIZE]);
MUST_CHECK int join_state_write(
	const char *state_dir, const struct join_state *j, char why[TOKEN_WHY_SIZE]);
/* Adds to CONF what it does not have: the name, and the coordinator if there are no addresses. A
 * probe that joined for one organization checks for no other. Returns 0; or JOINED_ABSENT and WHY
 * if the name is missing; or -1 and WHY if the file is damaged, or the two contradict each
 * other. */
MUST_CHECK int join_state_complete(struct probe_conf *conf, char why[TOKEN_WHY_SIZE]);

/*
 * Replaces the coordinator's pins by PINS, which the coordinator itself has sent: first in the
 * file, then in CONF. Returns 0; or -1 and WHY if the pins are from probe.yml and some of PINS are
 * missing there, if PINS has none of the present pins, or if the file cannot be written. In that
 * case nothing has changed.
 */
MUST_CHECK int join_state_repin(
	struct probe_conf *conf, const struct strings *pins, char why[TOKEN_WHY_SIZE]);

/*
 * Replaces the coordinator's addresses by ADDRESSES, which the coordinator itself has sent: first
 * in the file, then in CONF. Addresses from probe.yml stay as they are. Returns 0; or -1 and WHY if
 * the file cannot be written; nothing has changed then.
 */
MUST_CHECK int join_state_readdress(
	struct probe_conf *conf, const struct strings *addresses, char why[TOKEN_WHY_SIZE]);

/*
 * Like join_state_readdress(), and notes that ADDRESSES are the coordinator's own. With ONLY_FROM,
 * nothing changes unless that address has been noted before: an operator may have chosen it for
 * this probe, such as one in a VPN.
 */
MUST_CHECK int join_state_follow(struct probe_conf *conf, const struct strings *addresses,
	const char *only_from, char why[TOKEN_WHY_SIZE]);

/* Replaces PATH by a file with TEXT that only its owner can read, atomically. If root
 * does this, the owner of the directory becomes the owner of the file. Returns 0, or -1 and WHY. */
MUST_CHECK int private_write(const char *path, const char *text, char why[TOKEN_WHY_SIZE]);

#endif
