// SPDX-License-Identifier: MIT
/*
 * The lock is a read lock on one byte of the state directory, or of the token file if that
 * directory is missing, so it needs no write access. Name and token select the byte, because
 * different probes may share the directory.
 */
#include "probe/instance_lock.h"

#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"

#include <fcntl.h>
#include <openssl/sha.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#define PAUSE_MAX_MS 100

static int held_fd = -1;

static off_t offset_of(const char *name, const char *token)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char *text = mem_printf("%s %s", name, token);
	uint32_t bits;

	SHA256((const unsigned char *)text, strlen(text), digest);
	mem_free_secret(text);
	memcpy(&bits, digest, sizeof(bits));
	return (off_t)(bits >> 1);
}

/* Read locks do not exclude each other, so this sets one, and then looks for that of another
 * process. */
static bool try_lock(int fd, off_t offset)
{
	struct flock own = {.l_type = F_RDLCK, .l_whence = SEEK_SET, .l_start = offset, .l_len = 1};
	struct flock other = own;

	other.l_type = F_WRLCK;
	if (fcntl(fd, F_OFD_SETLK, &own) == -1 || fcntl(fd, F_OFD_GETLK, &other) == -1 ||
		other.l_type == F_UNLCK)
		return true;
	own.l_type = F_UNLCK;
	(void)fcntl(fd, F_OFD_SETLK, &own);
	return false;
}

int instance_lock_acquire(const struct probe_conf *conf, const char *token, int wait_ms)
{
	off_t offset = offset_of(conf->name, token);
	int fd = open(conf->state_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd == -1)
		fd = open(conf->token_file, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	while (fd != -1 && !try_lock(fd, offset)) {
		if (wait_ms <= 0) {
			log_error(
				"probe.duplicate name=%s state_dir=%s error=\"this probe is already "
				"running; stop that process or its service first\"",
				log_quote(conf->name), log_quote(conf->state_dir));
			close(fd);
			return -1;
		}
		/* Random pauses let one of two processes win that have started together. */
		int pause_ms = 1 + (int)rand_below(PAUSE_MAX_MS);
		(void)poll(NULL, 0, pause_ms);
		wait_ms -= pause_ms;
	}
	if (held_fd != -1)
		close(held_fd);
	held_fd = fd;
	return 0;
}
