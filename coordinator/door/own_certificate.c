// SPDX-License-Identifier: MIT
/*
 * The door's own keys and certificate, as files in the state directory. The P-256 key is
 * generated once, and probes pin it, so the certificate may be regenerated at any time. The next
 * key is generated in advance: probes learn both pins, and are prepared when the key changes.
 */
#include "coordinator/door/internal.h"

#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/log_long.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"
#include "quorate/duration.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define NEXT_KEY       "door.next.key"
#define OWN_VALID_DAYS (20 * 366L)

/* ---- files */

/* Writes either KEY or CERTIFICATE. */
static int write_pem(const char *path, EVP_PKEY *key, X509 *certificate)
{
	BIO *pem = BIO_new(BIO_s_secmem());
	char *text;

	ensure(pem && (key ? PEM_write_bio_PrivateKey(pem, key, NULL, NULL, 0, NULL, NULL)
			   : PEM_write_bio_X509(pem, certificate)) == 1);
	long size = BIO_get_mem_data(pem, &text);
	int rc = file_replace(path, text, (size_t)size, key ? 0600 : 0644, 0);
	if (rc == -1)
		log_errno("door.unwritable path=%s", log_quote(path));
	BIO_free(pem);
	return rc;
}

static EVP_PKEY *read_key(const char *path)
{
	FILE *f = fopen(path, "re");
	EVP_PKEY *key = f ? PEM_read_PrivateKey(f, NULL, NULL, NULL) : NULL;

	if (f)
		fclose(f);
	return key;
}

/* ---- the certificate */

static int add_name(X509 *x, const char *name)
{
	char *names = mem_printf("DNS:%s", name);
	X509_EXTENSION *e = X509V3_EXT_conf_nid(NULL, NULL, NID_subject_alt_name, names);
	X509_NAME *subject = X509_NAME_new();
	int ok = e && subject && X509_add_ext(x, e, -1) &&
		 X509_NAME_add_entry_by_txt(
			 subject, "CN", MBSTRING_ASC, (const unsigned char *)name, -1, -1, 0) &&
		 X509_set_subject_name(x, subject);

	X509_NAME_free(subject);
	X509_EXTENSION_free(e);
	free(names);
	return ok;
}

/* The certificate is valid from yesterday on, since clocks differ. */
static X509 *sign_own(EVP_PKEY *key)
{
	X509 *x = X509_new();
	BIGNUM *serial = BN_new();

	if (x && serial && X509_set_version(x, 2) && BN_rand(serial, 127, 0, 0) &&
		BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(x)) &&
		X509_gmtime_adj(X509_getm_notBefore(x), -DAY_S) &&
		X509_gmtime_adj(X509_getm_notAfter(x), OWN_VALID_DAYS * DAY_S) &&
		add_name(x, DOOR_OWN_NAME) && X509_set_issuer_name(x, X509_get_subject_name(x)) &&
		X509_set_pubkey(x, key) && X509_sign(x, key, EVP_sha256())) {
		BN_free(serial);
		return x;
	}
	BN_free(serial);
	X509_free(x);
	return NULL;
}

static X509 *read_certificate(const char *path)
{
	FILE *f = fopen(path, "re");
	X509 *certificate = f ? PEM_read_X509(f, NULL, NULL, NULL) : NULL;

	if (f)
		fclose(f);
	return certificate;
}

static EVP_PKEY *make_key(const char *path)
{
	EVP_PKEY *key = EVP_EC_gen("P-256");

	if (!key) {
		log_error("door.key file=%s why=%s", log_quote(path), log_quote(door_tls_error()));
	} else if (write_pem(path, key, NULL) == 0) {
		log_info("door.key_made file=%s", log_quote(path));
		return key;
	}
	EVP_PKEY_free(key);
	return NULL;
}

/* Reads the key from the file, or generates it if there is no file and MAY_MAKE. Returns NULL after
 * logging the error with REMEDY. */
static EVP_PKEY *ensure_key(const char *path, bool may_make, const char *remedy)
{
	int error = access(path, R_OK) == 0 ? 0 : errno;
	EVP_PKEY *key = error ? NULL : read_key(path);
	char why[2 * DOOR_WHY_SIZE];

	if (error == ENOENT && may_make)
		return make_key(path);
	if (error && error != ENOENT)
		log_error("door.key why=%s",
			log_quote_long(permission_explain_file(why, sizeof(why), path, error)));
	else if (!key)
		log_error("door.key file=%s why=%s hint=%s", log_quote(path),
			error ? "missing" : "damaged", log_quote(remedy));
	return key;
}

/*
 * Keeps the certificate at PATH if it belongs to KEY, and otherwise generates one, as after a
 * rotation. Returns 0 or -1.
 */
static int ensure_certificate(const char *path, EVP_PKEY *key)
{
	X509 *certificate = read_certificate(path);
	int rc = 0;

	ERR_clear_error();
	if (certificate && X509_check_private_key(certificate, key) == 1)
		goto out;
	ERR_clear_error();
	X509_free(certificate);
	certificate = sign_own(key);
	if (!certificate) {
		log_error("door.certificate file=%s why=%s", log_quote(path),
			log_quote(door_tls_error()));
		return -1;
	}
	rc = write_pem(path, NULL, certificate);
	if (rc == 0)
		log_info("door.certificate_made file=%s", log_quote(path));
out:
	X509_free(certificate);
	return rc;
}

/* ---- keys and certificate together */

static char *in_state(const struct coordinator_conf *conf, const char *name)
{
	return mem_printf("%s/%s", conf->state_dir, name);
}

int own_certificate_ensure(const struct coordinator_conf *conf, struct own_certificate *out)
{
	*out = (struct own_certificate){
		.certificate = in_state(conf, "door.crt"), .key = in_state(conf, "door.key")};
	char *next = in_state(conf, NEXT_KEY);
	/* door.key is made first, so a certificate shows that probes may have pinned it. */
	bool is_new = access(out->certificate, F_OK) == -1;
	EVP_PKEY *now = ensure_key(out->key, is_new,
		"restore it from a backup; or rename " NEXT_KEY
		" to door.key, which the probes trust too; "
		"or delete door.*, and let all probes join again");
	EVP_PKEY *later = now ? ensure_key(next, true,
					"restore it from a backup, or delete it to get a new one")
			      : NULL;
	int rc = -1;

	if (later && ensure_certificate(out->certificate, now) == 0 &&
		pin_of_key(later, out->next_pin) == 0)
		rc = 0;
	EVP_PKEY_free(now);
	EVP_PKEY_free(later);
	free(next);
	return rc;
}

void own_certificate_clear(struct own_certificate *own)
{
	free(own->certificate);
	free(own->key);
}

/*
 * If the program exits right after this rename, the next start finds a certificate of another key
 * and no next key, and makes both.
 */
int own_certificate_rotate(const struct coordinator_conf *conf)
{
	char *key = in_state(conf, "door.key"), *next = in_state(conf, NEXT_KEY);
	int rc = rename(next, key);

	if (rc == -1)
		log_errno("door.rotation file=%s", log_quote(next));
	free(key);
	free(next);
	return rc;
}
