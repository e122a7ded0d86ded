// SPDX-License-Identifier: MIT
/*
 * Which certificate a client sees if it requests no particular one. Such clients are plain curl
 * commands, also in the scripts of jobs that are still installed. They fail when that
 * certificate changes, so the operator is warned first. An empty file in the state directory
 * records that the door had a public certificate, because --check-config and a restart do not know
 * the former configuration.
 */
#include "coordinator/door/internal.h"

#include "coordinator/door/acme.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define PUBLIC_MARK "door.public"

/* A URL with a port that is not the door's leads to a proxy. */
static bool is_door_port(const struct door *d, int port)
{
	const struct strings *addresses = &d->c->conf.door_addresses;

	for (size_t i = 0; i < addresses->n; i++) {
		const struct url address = url_split(addresses->item[i]);
		if (url_port(&address, 443) == port)
			return true;
	}
	return port == door_port(d);
}

bool door_shows_own(const struct door *d, const char *url)
{
	const struct url parts = url_split(url);
	char host[URL_HOST_SIZE];

	url_host(url, host);
	return d && is_door_port(d, url_port(&parts, -1)) && !d->tls.public &&
	       !door_acme_context(d, host, false);
}

static bool wants_public(const struct coordinator_conf *conf)
{
	return conf->door_certificate || conf->door_acme.directory;
}

static bool state_has(const struct coordinator_conf *conf, const char *name)
{
	char *path = mem_printf("%s/%s", conf->state_dir, name);
	bool found = access(path, F_OK) == 0;

	free(path);
	return found;
}

void door_warn_of_change(const struct coordinator_conf *conf)
{
	/* A door without a key has handed out nothing yet. */
	if (!conf->door_listen || !state_has(conf, "door.key") ||
		wants_public(conf) == state_has(conf, PUBLIC_MARK))
		return;
	if (wants_public(conf))
		log_warning(
			"door.certificate_changes to=public detail=\"curl commands and heartbeat "
			"scripts that rely on a pin will fail\" "
			"hint=\"generate the scripts again\"");
	else
		log_warning("door.certificate_changes to=self-signed detail=\"heartbeat scripts, "
			    "curl commands and logins will fail if they have no pin\" "
			    "hint=\"generate the scripts again, and log in with --pin\"");
}

/* A failure only repeats the warning. */
void default_certificate_record(const struct coordinator_conf *conf)
{
	char *path = mem_printf("%s/" PUBLIC_MARK, conf->state_dir);
	int fd = -1;

	if (wants_public(conf))
		fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	else
		(void)unlink(path);
	if (fd != -1)
		close(fd);
	free(path);
}
