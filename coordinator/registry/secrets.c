// SPDX-License-Identifier: MIT
/*
 * Secrets, which monitors refer to as {secret: NAME}. A value comes in once, is sealed in the
 * store, and goes out only to the probes that check such a monitor, at the moment when their
 * orders are written. Monitors themselves hold names. There is no way to read a value back.
 *
 * A name belongs to an organization: "acme/shop-token" is acme's, and a name without a slash is
 * that of the organization "default". A monitor may use secrets of its own organization only;
 * otherwise somebody could have another customer's secret sent to a server of his own.
 */
#include "coordinator/registry/internal.h"
#include "coordinator/registry/references.h"

#include "proto/base/clock.h"
#include "proto/base/i18n.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "quorate/limits.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct field secret_fields[] = {
	{.name = "id",
		.type = FIELD_ID,
		.offset = offsetof(struct secret, id),
		.flags = FIELD_READONLY,
		.doc = "Made by the coordinator."},
	{.name = "name",
		.type = FIELD_STRING,
		.offset = offsetof(struct secret, name),
		.flags = FIELD_READONLY,
		.min = 1,
		.max = SECRET_NAME_MAX_BYTES,
		.check = secret_name_check,
		.doc = "What monitors name: NAME or ORGANIZATION/NAME."},
	{.name = "value",
		.type = FIELD_STRING,
		.offset = offsetof(struct secret, value),
		.flags = FIELD_WIRE | FIELD_SECRET,
		.max = SECRET_VALUE_MAX_BYTES},
	{.name = "revision",
		.type = FIELD_INT,
		.offset = offsetof(struct secret, revision),
		.flags = FIELD_READONLY,
		.min = 0,
		.max = INT64_C(1) << 53,
		.doc = "Rises with every new value."},
	{.name = "created_at",
		.type = FIELD_TIME,
		.offset = offsetof(struct secret, created_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When it was made."},
	{.name = "changed_at",
		.type = FIELD_TIME,
		.offset = offsetof(struct secret, changed_wall_ms),
		.flags = FIELD_READONLY,
		.doc = "When it got its value."},
};
const struct schema secret_schema = {.name = "secret",
	.fields = secret_fields,
	.n_fields = ARRAY_LEN(secret_fields),
	.size_bytes = sizeof(struct secret)};

static const struct field value_fields[] = {
	{.name = "value",
		.type = FIELD_STRING,
		.offset = 0,
		.flags = FIELD_REQUIRED | FIELD_SECRET,
		.min = SECRET_VALUE_MIN_BYTES,
		.max = SECRET_VALUE_MAX_BYTES,
		.doc = "The whole of what stands in the monitor's place, \"Bearer …\" included. It "
		       "is never told again."},
};
const struct schema secret_value_schema = {.name = "secret value",
	.fields = value_fields,
	.n_fields = ARRAY_LEN(value_fields),
	.size_bytes = sizeof(char *)};

const struct secret *registry_secret(struct registry *r, const char *name)
{
	return objects_named(r, &secret_type, secret_name_short(name));
}

const struct secret *registry_next_secret(struct registry *r, const struct secret *after)
{
	return objects_next(r, &secret_type, after);
}

/* ---- monitors with their values */

struct filling {
	struct registry *registry;
	const struct secret *instead; /* of the registered one with its name; NULL: none */
};

static void fill(void *arg, const struct credential_place *at)
{
	const struct filling *filling = arg;
	const struct secret *secret = filling->instead;

	if (!at->secret)
		return;
	if (!secret || strcmp(secret->name, secret_name_short(at->secret)) != 0)
		secret = registry_secret(filling->registry, at->secret);
	*at->value = secret ? secret->value : NULL;
}

static void empty(void *arg, const struct credential_place *at)
{
	(void)arg;
	if (at->secret)
		*at->value = NULL;
}

/* M borrows the values only while it is encoded. */
static json_t *encode_filled(struct filling *filling, struct monitor *m)
{
	json_t *out;

	monitor_each_credential(m, "", fill, filling);
	out = monitor_encode(m, SCHEMA_WIRE);
	monitor_each_credential(m, "", empty, NULL);
	return out;
}

json_t *registry_monitor_for_voters(struct registry *r, struct monitor *m)
{
	struct filling filling = {.registry = r};
	json_t *out = encode_filled(&filling, m);

	json_object_del(out, "source"); /* older probes do not know it, and none needs it */
	return out;
}

/* Whether M can be checked with the values in place, since a probe will read it that way. */
static bool fits(struct filling *filling, struct monitor *m, const char *base, struct problems *p)
{
	json_t *filled = encode_filled(filling, m);
	struct monitor read;
	int result = monitor_decode(filled, SCHEMA_WIRE, base, &read, p);

	monitor_clear(&read);
	json_decref(filled);
	return result == 0;
}

/* ---- what a monitor names */

struct checking {
	struct registry *registry;
	const char *organization; /* of the monitor */
	struct problems *problems;
	size_t n; /* secrets named */
};

bool secret_is_of(const char *name, const char *organization)
{
	const char *slash = strchr(name, '/');
	size_t n = strlen(organization);

	if (!slash)
		return strcmp(organization, ORGANIZATION_DEFAULT) == 0;
	return (size_t)(slash - name) == n && memcmp(name, organization, n) == 0;
}

void registry_check_secret(struct registry *r, const char *organization, const char *name,
	const char *path, struct problems *p)
{
	const char *near;

	if (registry_secret(r, name) && !change_reserves(r, STORE_SECRET, secret_name_short(name)))
		return;
	if (registry_secret(r, name)) {
		problems_add(p, path, "the secret '%s' is being changed just now; try again", name);
		return;
	}
	near = registry_nearest(r, STORE_SECRET, secret_name_short(name), organization);
	if (near)
		problems_add(p, path, "there is no secret '%s'; did you mean '%s'?", name, near);
	else
		problems_add(p, path, "there is no secret '%s'; 'quorate secret set %s' makes it",
			name, name);
}

static void check_named(void *arg, const struct credential_place *at)
{
	struct checking *checking = arg;

	if (!at->secret)
		return;
	checking->n++;
	if (secret_is_of(at->secret, checking->organization))
		registry_check_secret(checking->registry, checking->organization, at->secret,
			at->path, checking->problems);
	else
		problems_add(checking->problems, at->path,
			"the secret '%s' is not one of organization '%s', whose monitor this is",
			at->secret, checking->organization);
}

void registry_check_secrets(
	struct registry *r, struct monitor *m, const char *base, struct problems *p)
{
	struct checking checking = {.registry = r, .organization = m->organization, .problems = p};
	struct filling filling = {.registry = r};
	struct problems misfits = {0};
	size_t before = p->total;

	monitor_each_credential(m, base, check_named, &checking);
	if (checking.n == 0 || p->total > before || fits(&filling, m, base, &misfits))
		return;
	for (size_t i = 0; i < misfits.n; i++)
		problems_add(p, misfits.item[i].path, "with its secret in place: %s",
			misfits.item[i].message);
}

static void refuse_monitor(
	const struct monitor *m, bool in_flight, const char *name, struct problems *p)
{
	if (!monitor_uses_secret(m, name))
		return;
	if (in_flight)
		problems_add(p, "name",
			"monitor '%s', which is being registered just now, uses the secret '%s'",
			m->name, name);
	else
		problems_add(p, "name", "monitor '%s' uses the secret '%s'; change it first",
			m->name, name);
}

static void refuse_removal(struct registry *r, const void *secret, struct problems *p)
{
	const char *name = object_name(&secret_type, secret);

	for (const struct reference *at = references_first(r, REFERENT_SECRET, name); at;
		at = at->next)
		if (!staged_supersedes(r, &at->entry->m))
			refuse_monitor(&at->entry->m, false, name, p);
	registry_refuse_channel_secret(r, name, p);
	staged_each_monitor(r, refuse_monitor, name, p);
}

/* ---- coming and going */

/* One sentence is enough: the value is wrong for all monitors that use it in the same way. */
static void check_users(struct registry *r, const struct secret *secret, struct problems *p)
{
	struct filling filling = {.registry = r, .instead = secret};
	struct monitor *oldest = NULL; /* the order of the references changes with every edit */
	struct problems misfits = {0};

	for (const struct reference *at = references_first(r, REFERENT_SECRET, secret->name);
		at && !p->total; at = at->next) {
		struct monitor *m = &at->entry->m;
		struct problems found = {0};

		if ((oldest && id_compare(&m->id, &oldest->id) > 0) ||
			fits(&filling, m, "", &found))
			continue;
		oldest = m;
		misfits = found;
	}
	if (oldest)
		problems_add(p, "value", "does not fit into monitor '%s': %s: %s", oldest->name,
			misfits.item[0].path, misfits.item[0].message);
}

static void derive(void *object)
{
	struct secret *secret = object;
	const char *slash = strchr(secret->name, '/');

	free(secret->organization);
	secret->organization = slash ? mem_strndup(secret->name, (size_t)(slash - secret->name))
				     : mem_strdup(ORGANIZATION_DEFAULT);
}

static void clear(void *secret)
{
	mem_set(&((struct secret *)secret)->organization, NULL);
}

static void decode(const struct draft *d, struct problems *p)
{
	struct secret *secret = d->object;
	const char *name = secret_name_short(d->name), *why;

	if (secret_name_check(&name, &why) == -1)
		problems_add(p, "name", "'%.64s' cannot be used; accepted: %s", name, why);
	(void)!schema_decode(&secret_value_schema, SCHEMA_STRICT, d->in, &secret->value, p);
	secret->name = mem_strdup(name);
	derive(secret);
}

static void check(const struct draft *d, struct problems *p)
{
	const struct secret *old = d->old;
	struct secret *secret = d->object;

	secret->revision = old ? old->revision + 1 : 1;
	secret->changed_wall_ms = old ? clock_wall_ms() : secret->created_wall_ms;
	check_users(d->registry, secret, p);
}

static void applied(struct registry *r, void *object, bool removed)
{
	struct secret *secret = object;

	if (removed) {
		log_info("secret.removed name=%s", log_quote(secret->name));
		return;
	}
	log_info("secret.set name=%s revision=%" PRId64, log_quote(secret->name), secret->revision);
	registry_tell(r, CHANGED_SECRET, secret);
}

const struct object_type secret_type = {
	.kind = STORE_SECRET,
	.noun = "secret",
	.plural = "secrets",
	.schema = &secret_schema,
	.size_bytes = sizeof(struct secret),
	.owner = offsetof(struct secret, organization),
	.name = offsetof(struct secret, name),
	.created = offsetof(struct secret, created_wall_ms),
	.sorted = true,
	.most = SECRETS_MAX,
	.quota = "secrets",
	.decode = decode,
	.check = check,
	.refuse_removal = refuse_removal,
	.applied = applied,
	.derive = derive,
	.clear = clear,
};

int registry_set_secret(struct registry *r, const char *name, const json_t *in, struct problems *p,
	registry_done_fn done, void *arg)
{
	return registry_put(
		r, NULL, &(struct put){.type = &secret_type, .in = in, .name = name}, p, done, arg);
}
