// SPDX-License-Identifier: MIT
#include "probe/host_id.h"

#include "proto/base/clock.h"
#include "proto/base/file.h"

#include <ctype.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>

#define SALT           "quorate host "
#define BOOT_ID_DIGITS 32
#define BOOT_ID_FILE   "/proc/sys/kernel/random/boot_id"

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

/* LXC mounts a random boot id over that of the kernel. The systemd unit hides /proc/sys, but
 * systemd names the container manager. */
static bool is_in_lxc(void)
{
	char *manager = file_read_text("/run/systemd/container", 0, 64);
	struct statfs mount;
	bool is = manager ? strncmp(manager, "lxc", 3) == 0
			  : statfs(BOOT_ID_FILE, &mount) == 0 && mount.f_type != PROC_SUPER_MAGIC;

	free(manager);
	return is;
}

const char *host_id(void)
{
	static char id[HOST_ID_SIZE];
	const char *passed = getenv("QUORATE_BOOT_ID"); /* by the systemd unit */

	if (is_in_lxc()) {
		char offset[BOOT_ID_DIGITS + 1];

		snprintf(offset, sizeof(offset), "%032" PRIx64, (uint64_t)clock_offset_us());
		return host_id_from(offset, id) ? id : NULL;
	}
	if (passed && host_id_from(passed, id))
		return id;
	char *text = file_read_text(BOOT_ID_FILE, 0, 64);
	bool found = text && host_id_from(text, id);
	free(text);
	return found ? id : NULL;
}
