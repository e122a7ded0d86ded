// SPDX-License-Identifier: MIT
#include "probe/host_id.h"

#include <ctype.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>

#define SALT           "quorate host "
#define BOOT_ID_DIGITS 32

bool host_id_from(const char *boot_id, char out[HOST_ID_SIZE])
{
	unsigned char text[sizeof(SALT) - 1 + BOOT_ID_DIGITS] = SALT, digest[SHA256_DIGEST_LENGTH];
	size_t used = sizeof(SALT) - 1;

	for (const unsigned char *at = (const unsigned char *)boot_id; *at && *at != '\n'; at++) {
		if (*at == '-')
			continue;
		if (!isxdigit(*at) || used == sizeof(text))
			return false;
		text[used++] = (unsigned char)tolower(*at);
	}
	if (used < sizeof(text))
		return false;
	SHA256(text, sizeof(text), digest);
	for (size_t i = 0; i < HOST_ID_SIZE / 2; i++)
		snprintf(out + 2 * i, 3, "%02x", digest[i]);
	return true;
}

const char *host_id(void)
{
	static char id[HOST_ID_SIZE];
	/* The systemd unit hides /proc/sys, and passes the boot id instead. */
	const char *passed = getenv("QUORATE_BOOT_ID");
	char line[64];

	if (passed && host_id_from(passed, id))
		return id;
	FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
	if (!file)
		return NULL;
	bool found = fgets(line, sizeof(line), file) && host_id_from(line, id);
	fclose(file);
	return found ? id : NULL;
}
