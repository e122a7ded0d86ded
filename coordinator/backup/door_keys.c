// SPDX-License-Identifier: MIT
#include "coordinator/backup/door_keys.h"

#include "coordinator/installation/identity.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <fcntl.h>
#include <openssl/pem.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PEM_MAX_BYTES 16384

/* A pin is empty, and the certificate is NULL, if the file is missing or damaged. */
struct door_files {
	char pin[PIN_SIZE], next_pin[PIN_SIZE];
	X509 *certificate;
};

/* The caller frees the result, which is empty if the file cannot be read. */
static BIO *read_pem(const char *directory, const char *name)
{
	char *path = mem_printf("%s/%s", directory, name);
	char *text = file_read_text(path, O_NONBLOCK, PEM_MAX_BYTES);
	BIO *pem = BIO_new(BIO_s_secmem());

	ensure(pem);
	if (text)
		(void)BIO_puts(pem, text);
	mem_free_secret(text);
	free(path);
	return pem;
}

static void read_pin(const char *directory, const char *name, char pin[PIN_SIZE])
{
	BIO *pem = read_pem(directory, name);
	char no_password[] = "";
	EVP_PKEY *key = PEM_read_bio_PrivateKey(pem, NULL, NULL, no_password);

	(void)pin_of_key(key, pin);
	EVP_PKEY_free(key);
	BIO_free(pem);
}

static void read_files(const char *directory, struct door_files *out)
{
	BIO *pem = read_pem(directory, "door.crt");

	read_pin(directory, "door.key", out->pin);
	read_pin(directory, "door.next.key", out->next_pin);
	out->certificate = PEM_read_bio_X509(pem, NULL, NULL, NULL);
	BIO_free(pem);
}

/* Whether the installation of the backup has last run on this host with PIN. */
static bool is_recorded(const struct coordinator_conf *conf, const char *prepared, const char *pin)
{
	char *path = mem_printf("%s/state.key", prepared), *id = identity_id_of(path);
	json_t *record = identity_read(conf);
	bool found = record && text_same(id, value_text(record, "id", "")) &&
		     (text_same(pin, value_text(record, "pin", "")) ||
			     text_same(pin, value_text(record, "next_pin", "")));

	json_decref(record);
	free(id);
	free(path);
	return found;
}

/* One rotation shows in the keys. After more, only the certificates give the order, because each
 * rotation makes one. */
static bool is_later(const struct door_files *a, const struct door_files *b)
{
	if (text_same(a->pin, b->pin) || text_same(a->next_pin, b->pin))
		return false;
	return a->certificate && b->certificate &&
	       ASN1_TIME_compare(X509_get0_notBefore(a->certificate),
		       X509_get0_notBefore(b->certificate)) >= 0;
}

static void drop(const char *prepared, const char *name)
{
	char *path = mem_printf("%s/%s", prepared, name);

	(void)unlink(path);
	free(path);
}

void door_keys_choose(
	const struct coordinator_conf *conf, const char *prepared, struct door_keys *out)
{
	struct door_files own, saved;

	read_files(conf->state_dir, &own);
	read_files(prepared, &saved);
	out->source = DOOR_KEYS_NONE;
	if (saved.pin[0])
		out->source = DOOR_KEYS_RESTORED;
	else if (saved.certificate &&
		 pin_of_key(X509_get0_pubkey(saved.certificate), saved.pin) == 0)
		out->source = text_same(own.pin, saved.pin) ? DOOR_KEYS_NONE : DOOR_KEYS_OMITTED;
	memcpy(out->pin, saved.pin, PIN_SIZE);
	if (own.pin[0] &&
		(text_same(own.pin, saved.next_pin) ||
			(is_later(&own, &saved) && is_recorded(conf, prepared, own.pin)))) {
		out->source = DOOR_KEYS_KEPT;
		memcpy(out->pin, own.pin, PIN_SIZE);
		drop(prepared, "door.key");
		drop(prepared, "door.next.key");
	}
	/* The door takes a certificate without its key for a loss, and does not start. */
	if (out->source != DOOR_KEYS_RESTORED)
		drop(prepared, "door.crt");
	X509_free(own.certificate);
	X509_free(saved.certificate);
}
