// SPDX-License-Identifier: MIT
#include "coordinator/acme/conf.h"

#include "coordinator/acme/crypto.h"
#include "proto/base/secret.h"
#include "proto/base/url.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>

#define OF(member)      offsetof(struct acme_conf, member)
#define NAMES_MAX       16
#define NAME_MAX_BYTES  253
#define LABEL_MAX_BYTES 63

/* An IP address is no host name: its last label begins with a digit, or it has colons. */
static bool is_host_name(const char *name)
{
	const char *last = strrchr(name, '.');

	if (!last || !islower((unsigned char)last[1]) || strlen(name) > NAME_MAX_BYTES)
		return false;
	for (;;) {
		size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");
		if (n == 0 || n > LABEL_MAX_BYTES || name[n] != '.')
			return n > 0 && n <= LABEL_MAX_BYTES && !name[n];
		name += n + 1;
	}
}

static int check_names(const void *value, const char **why)
{
	const struct strings *names = value;

	*why = "host names in lower case, such as monitor.example.com, without ports, wildcards "
	       "and IP addresses";
	for (size_t i = 0; i < names->n; i++)
		if (!is_host_name(names->item[i]))
			return -1;
	return 0;
}

static int check_directory(const void *value, const char **why)
{
	const char *url = *(char *const *)value;

	*why = "an https:// URL without credentials";
	return !url || acme_is_url(url) ? 0 : -1;
}

static int check_email(const void *value, const char **why)
{
	const char *email = *(char *const *)value, *at = email ? strchr(email, '@') : NULL;

	*why = "one email address, such as ops@example.com";
	return !email || (at && at > email && at[1] && !strpbrk(email, " ,?:")) ? 0 : -1;
}

static int check_key_id(const void *value, const char **why)
{
	*why = "the key identifier from the CA, in printable ASCII";
	for (const char *p = *(char *const *)value; p && *p; p++)
		if (*p < ' ' || *p > '~')
			return -1;
	return 0;
}

EVP_PKEY *acme_conf_eab_key(const struct acme_conf *conf, char why[ACME_WHY_SIZE])
{
	char text[1024];
	EVP_PKEY *key = NULL;

	if (secret_load(conf->eab_key_file, text, sizeof(text), why, ACME_WHY_SIZE) == 0 &&
		!(key = acme_eab_key_parse(text)))
		snprintf(why, ACME_WHY_SIZE,
			"%s contains no valid key; accepted: the CA's HMAC key in base64url or base64",
			conf->eab_key_file);
	explicit_bzero(text, sizeof(text));
	return key;
}

static void check_eab(const struct acme_conf *conf, const char *path, struct problems *problems)
{
	char why[ACME_WHY_SIZE];
	EVP_PKEY *key = NULL;

	if (!conf->eab_key_id != !conf->eab_key_file)
		problems_add_at(problems, path, conf->eab_key_id ? "eab_key_file" : "eab_key_id",
			"missing; external account binding requires both eab_key_id and eab_key_file");
	else if (conf->eab_key_file && !(key = acme_conf_eab_key(conf, why)))
		problems_add_at(problems, path, "eab_key_file", "%s", why);
	EVP_PKEY_free(key);
}

static void check_acme(const void *object, const char *path, struct problems *problems)
{
	const struct acme_conf *conf = object;

	check_eab(conf, path, problems);
	if (conf->directory && !conf->agree_to_terms)
		problems_add_at(problems, path, "agree_to_terms",
			"the CA issues certificates only under its terms of service, which its "
			"directory links to; accepted: true, if you agree to them");
	if (!conf->directory && (conf->agree_to_terms || conf->status_pages || conf->email ||
					conf->ca_file || conf->eab_key_id || conf->names.n > 0))
		problems_add_at(problems, path, "directory",
			"missing; accepted: the URL of the CA's ACME directory");
}

// clang-format off
static const struct field fields[] = {
	{.name = "directory", .type = FIELD_STRING, .offset = OF(directory), .max = 500, .check = check_directory,
	 .doc = "The URL of the ACME directory of a certificate authority (CA). Default: ACME is off."},
	{.name = "agree_to_terms", .type = FIELD_BOOL, .offset = OF(agree_to_terms),
	 .doc = "Must be true: you agree to the CA's terms of service."},
	{.name = "email", .type = FIELD_STRING, .offset = OF(email), .max = 254, .check = check_email,
	 .doc = "The contact address of the account at the CA. Default: none."},
	{.name = "names", .type = FIELD_STRINGS, .offset = OF(names), .max = NAMES_MAX, .check = check_names,
	 .doc = "The host names that get a certificate. Default: those in url and door.addresses."},
	{.name = "status_pages", .type = FIELD_BOOL, .offset = OF(status_pages),
	 .doc = "Whether the host names of status pages get certificates, too. Default: false."},
	{.name = "ca_file", .type = FIELD_STRING, .offset = OF(ca_file), .min = 1,
	 .doc = "File with the root certificates for connections to a private CA. Default: those of the system."},
	{.name = "eab_key_id", .type = FIELD_STRING, .offset = OF(eab_key_id), .min = 1, .max = 500, .check = check_key_id,
	 .doc = "The key identifier for a CA that requires external account binding (EAB). Default: none."},
	{.name = "eab_key_file", .type = FIELD_STRING, .offset = OF(eab_key_file), .min = 1,
	 .doc = "File with the HMAC key of eab_key_id, in base64url or base64; it must not be readable by others."},
};
// clang-format on
const struct schema acme_conf_schema = {.name = "acme",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct acme_conf),
	.check = check_acme};

/* ADDRESS is a URL, or host:port. */
static void add_host(json_t *names, const char *address)
{
	char host[URL_HOST_SIZE];

	url_host(address, host);
	if (is_host_name(host))
		json_object_set_new(names, host, json_true());
}

json_t *acme_conf_names(const struct coordinator_conf *conf)
{
	const struct strings *named = &conf->door_acme.names;
	const struct strings *list = named->n > 0 ? named : &conf->door_addresses;
	json_t *names = json_object();

	if (named->n == 0 && conf->url)
		add_host(names, conf->url);
	for (size_t i = 0; i < list->n; i++)
		add_host(names, list->item[i]);
	return names;
}

void acme_conf_check(const struct coordinator_conf *conf, struct problems *problems)
{
	if (!conf->door_acme.directory)
		return;
	json_t *names = acme_conf_names(conf);

	if (!conf->door_listen)
		problems_add(problems, "door.listen",
			"missing; the CA validates the names of door.acme at this port");
	if (conf->door_certificate)
		problems_add(problems, "door.certificate",
			"cannot be combined with door.acme; accepted: one of the two");
	if (json_object_size(names) == 0 && !conf->door_acme.status_pages)
		problems_add(problems, "door.acme.names",
			"missing, and neither url nor door.addresses has a host name; accepted: "
			"host names such as monitor.example.com");
	json_decref(names);
}
