// SPDX-License-Identifier: MIT
#include "coordinator/signon/rights.h"

#include "coordinator/registry/names/names.h"
#include "coordinator/registry/transaction.h"
#include "coordinator/signon/token.h"
#include "proto/base/clock.h"
#include "proto/base/encoding.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"

#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>

#define DIGEST_BYTES   16
#define DIGEST_DIGITS  ((size_t)2 * DIGEST_BYTES)
#define NAME_MAX_BYTES 128 /* of a key */
#define TAG_DIGITS     8

struct grant {
	struct registry *registry;
	const struct sign_on_person *person;
	const struct api_key *old; /* the person's key; NULL: there is none */
	/* NULL: no group matches, or `old` was created by an operator. */
	const struct sign_on_group *row;
	char subject[2 * DIGEST_DIGITS + 1];
	char name[NAME_MAX_BYTES + 1]; /* for the key of a group */
	struct problems problems;
	registry_done_fn done;
	void *arg;
};

static void put_digest(char *out, const char *text)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];

	ensure(SHA256((const unsigned char *)text, strlen(text), digest));
	hex_encode(out, digest, DIGEST_BYTES);
}

static bool is_readable(const char *name)
{
	char why[NAME_WHY_SIZE];

	for (const char *p = name; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 0x7f)
			return false;
	return name[strspn(name, " ")] && !name_has_invisible(name, why);
}

/* People may choose their display names, so a tag of the account keeps them from passing for one
 * another: "Aiko Sato (3fa94c01)". */
static void choose_name(struct grant *g, const char *claim)
{
	const char *user = g->person->user,
		   *name = claim ? member_text(g->person->claims, claim) : NULL;
	const size_t room = NAME_MAX_BYTES - TAG_DIGITS - strlen(" ()");

	if (name && is_readable(name))
		snprintf(g->name, sizeof(g->name), "%.*s (%.*s)",
			(int)utf8_whole(name, strnlen(name, room)), name, TAG_DIGITS,
			g->subject + DIGEST_DIGITS);
	else
		snprintf(g->name, sizeof(g->name), "%.*s",
			(int)utf8_whole(user, strnlen(user, NAME_MAX_BYTES)), user);
}

/* Subjects are comparable within one issuer only: after a move to another provider, the next login
 * binds the key anew. */
static bool is_bound_to_other(const struct api_key *key, const char *subject)
{
	return key->subject && strncmp(key->subject, subject, DIGEST_DIGITS) == 0 &&
	       strcmp(key->subject, subject) != 0;
}

static const struct sign_on_group *find_row(const struct sign_on_conf *conf, const json_t *claims)
{
	const struct sign_on_group *row = conf->groups.item;

	for (size_t i = 0; i < conf->groups.n; i++)
		if (claim_has(json_object_get(claims, conf->groups_claim), row[i].group))
			return &row[i];
	return NULL;
}

static bool has_rights_of(const struct api_key *key, const struct sign_on_group *row)
{
	if (!text_same(key->group, row->group) || key->role != row->role ||
		key->organizations.n != row->organizations.n)
		return false;
	for (size_t i = 0; i < row->organizations.n; i++)
		if (strcmp(key->organizations.item[i], row->organizations.item[i]) != 0)
			return false;
	return true;
}

/* Binds the key, and extends it if it is a group's. Its sessions continue. */
static int renew_key(struct grant *g)
{
	struct api_key *key = object_copy(&key_type, g->old);

	mem_set(&key->subject, g->subject);
	if (g->row) {
		key->expires_wall_ms = clock_wall_ms() + SIGN_ON_MS;
		mem_set(&key->name, g->name);
	}
	return registry_replace(g->registry, &key_type, key, &g->problems, g->done, g->arg);
}

static json_t *key_document(const struct grant *g)
{
	char until[TIME_TEXT_SIZE];

	return json_pack("{s:s, s:s, s:s, s:s, s:o, s:s}", "name", g->name, "user", g->person->user,
		"purpose", "single sign-on", "role", role_names[g->row->role], "organizations",
		json_strings(&g->row->organizations), "expires_at",
		time_format(clock_wall_ms() + SIGN_ON_MS, until));
}

/* These members cannot be written in a document. */
static enum plan_kind finish_key(const void *arg, const struct draft *draft, enum plan_kind kind)
{
	const struct grant *g = arg;
	struct api_key *key = draft->object;

	mem_set(&key->subject, g->subject);
	mem_set(&key->group, g->row->group);
	return kind;
}

/* A key with other rights is removed, so the sessions that had those rights end. */
static int replace_key(struct grant *g)
{
	struct transaction *t = transaction_new(g->registry, NULL);
	json_t *in = key_document(g);
	char secret[KEY_TEXT_SIZE];

	if (g->old)
		transaction_remove(t, &key_type, &g->old->id, &g->problems);
	registry_key_text(secret);
	transaction_put(t,
		&(struct put){.type = &key_type,
			.in = in,
			.name = secret,
			.finish = finish_key,
			.finish_arg = g},
		&g->problems);
	explicit_bzero(secret, sizeof(secret));
	json_decref(in);
	if (transaction_check(t, &g->problems) == -1) {
		transaction_free(t);
		return -1;
	}
	ensure(transaction_commit(t, g->done, g->arg) == 0);
	return 0;
}

static enum rights_result refuse_stranger(struct grant *g, struct oidc_error *error)
{
	/* The person has left the group, so other browsers lose access now, too. If that fails, the
	 * key still expires. */
	if (g->old)
		(void)registry_remove(
			g->registry, &key_type, &g->old->id, &g->problems, NULL, NULL);
	oidc_fail(error, OIDC_NO_ACCESS,
		"single sign-on identifies you as '%.256s', who has no access; an operator can grant it with 'quorate key add --user'",
		g->person->user);
	return RIGHTS_REFUSED;
}

static enum rights_result decide(
	struct grant *g, const struct sign_on_conf *conf, struct oidc_error *error)
{
	bool by_operator = g->old && !g->old->group;

	if (g->old && is_bound_to_other(g->old, g->subject)) {
		oidc_fail(error, OIDC_NO_ACCESS,
			"the key of '%.256s' belongs to another account with this name; an operator can remove it with 'quorate key remove'",
			g->person->user);
		return RIGHTS_REFUSED;
	}
	if (by_operator && text_same(g->old->subject, g->subject))
		return RIGHTS_READY;
	/* Unknown groups do not show that the person has left one, so the key and its sessions
	 * stay. */
	if (!by_operator && conf->groups.n &&
		claims_omit_groups(g->person->claims, conf->groups_claim)) {
		oidc_fail(error, OIDC_NO_ACCESS,
			"the provider left the groups of '%.256s' out of the token, probably because there are too many; an operator can limit the groups that it sends, or use 'quorate key add --user'",
			g->person->user);
		return RIGHTS_REFUSED;
	}
	if (!by_operator && !(g->row = find_row(conf, g->person->claims)))
		return refuse_stranger(g, error);
	bool keeps_key = by_operator || (g->old && has_rights_of(g->old, g->row));

	if ((keeps_key ? renew_key(g) : replace_key(g)) == 0)
		return RIGHTS_PENDING;
	oidc_fail(error, OIDC_UNAVAILABLE, "the key of '%.256s' cannot be stored: %s: %s",
		g->person->user, g->problems.item[0].path, g->problems.item[0].message);
	return RIGHTS_REFUSED;
}

bool rights_need_groups(
	struct registry *registry, const struct sign_on_conf *conf, const json_t *claims)
{
	const char *user = json_string_value(json_object_get(claims, conf->user_claim));
	const struct api_key *key = registry_key_of_user(registry, user);

	return conf->groups.n && (!key || key->group);
}

enum rights_result rights_grant(struct registry *registry, const struct sign_on_conf *conf,
	const struct sign_on_person *person, struct oidc_error *error, registry_done_fn done,
	void *arg)
{
	struct grant g = {.registry = registry,
		.person = person,
		.old = registry_key_of_user(registry, person->user),
		.done = done,
		.arg = arg};

	put_digest(g.subject, conf->issuer);
	put_digest(g.subject + DIGEST_DIGITS, value_text(person->claims, "sub", ""));
	choose_name(&g, conf->name_claim);
	registry_set_author(
		registry, &(struct author){.name = "single sign-on", .client = person->client});
	enum rights_result result = decide(&g, conf, error);

	registry_set_author(registry, NULL);
	return result;
}
