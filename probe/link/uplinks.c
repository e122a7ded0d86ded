// SPDX-License-Identifier: MIT
/*
 * The directory for the sockets is created at each start by mkdtemp(), which gives it mode 0700. It
 * is in RUNTIME_DIRECTORY (systemd), XDG_RUNTIME_DIR, /tmp, or /dev/shm, which is writable even in
 * a container with a read-only root. Its name is short, because nanomsg aborts the process when a
 * path is too long.
 */
#include "probe/link/uplinks.h"

#include "probe/conf/token.h"
#include "probe/link/scout.h"
#include "probe/link/uplink.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define SOCKET_DIR_MAX 80 /* an ipc:// path may have 100 bytes */

static const char *const socket_names[LINK_STREAM_COUNT] = {"report", "orders"};

struct uplinks {
	struct curl_loop *cl;
	struct dial_config dial;
	char *password; /* the password of the proxy */
	char directory[SOCKET_DIR_MAX];
	char address[LINK_STREAM_COUNT][SOCKET_DIR_MAX + 20]; /* ipc://PATH */
	struct uplink *uplink[LINK_STREAM_COUNT];
	struct scout *scout;
};

static int make_socket_dir(struct uplinks *u)
{
	const char *const bases[] = {
		getenv("RUNTIME_DIRECTORY"), getenv("XDG_RUNTIME_DIR"), "/tmp", "/dev/shm"};
	for (size_t i = 0; i < ARRAY_LEN(bases); i++) {
		if (!bases[i] || bases[i][0] != '/')
			continue;
		int n = snprintf(u->directory, SOCKET_DIR_MAX, "%s/quorate-probe-XXXXXX", bases[i]);
		if (n < SOCKET_DIR_MAX && mkdtemp(u->directory))
			return 0;
	}
	log_errno(
		"uplinks.folder path=%s detail=\"the probe needs a writable directory for its sockets: set one in "
		"RUNTIME_DIRECTORY, or mount a tmpfs at /tmp\"",
		log_quote(u->directory));
	u->directory[0] = 0;
	return -1;
}

static int read_password(struct uplinks *u, const char *path)
{
	char why[TOKEN_WHY_SIZE];
	if (!path || secret_read("password file", path, 1, &u->password, why) == 0)
		return 0;
	log_error("uplinks.proxy error=%s", log_quote(why));
	return -1;
}

static void found_cb(void *arg, size_t address)
{
	struct uplinks *u = arg;

	for (int i = 0; i < LINK_STREAM_COUNT; i++)
		uplink_move(u->uplink[i], address);
}

int uplinks_open(struct uplinks **out, struct loop *loop, const struct door_address *conf,
	const char *probe, const char *token, uplinks_connected_fn connected, void *arg)
{
	struct uplinks *u = mem_alloc(sizeof *u);
	if (read_password(u, conf->proxy_password_file) || make_socket_dir(u)) {
		uplinks_close(u);
		return -1;
	}
	u->cl = curl_loop_new(loop);
	u->dial = (struct dial_config){.coordinator = conf, .proxy_password = u->password};
	for (int i = 0; i < LINK_STREAM_COUNT; i++) {
		snprintf(u->address[i], sizeof u->address[i], "ipc://%s/%s", u->directory,
			socket_names[i]);
		struct uplink_config config = {.dial = &u->dial,
			.stream = (enum link_stream)i,
			.probe = probe,
			.token = token,
			.connected = connected,
			.arg = arg,
			.path = url_after_scheme(u->address[i])};
		u->uplink[i] = uplink_new(loop, u->cl, &config);
	}
	u->scout = scout_new(loop, u->cl, &u->dial, probe, token, found_cb, u);
	*out = u;
	return 0;
}

void uplinks_close(struct uplinks *u)
{
	if (!u)
		return;
	scout_free(u->scout);
	for (int i = 0; i < LINK_STREAM_COUNT; i++)
		uplink_free(u->uplink[i]);
	curl_loop_free(u->cl);
	if (u->directory[0] && rmdir(u->directory) == -1)
		log_errno(
			"uplinks.folder path=%s detail=\"the probe needs a writable directory for its sockets: set one in "
			"RUNTIME_DIRECTORY, or mount a tmpfs at /tmp\"",
			log_quote(u->directory));
	mem_free_secret(u->password);
	free(u);
}

const char *uplinks_address(const struct uplinks *u, enum link_stream stream)
{
	return u->address[stream];
}

void uplinks_cut(struct uplinks *u, enum link_stream stream)
{
	uplink_cut(u->uplink[stream]);
}

const char *uplinks_working_address(const struct uplinks *u)
{
	return uplink_working_address(u->uplink[LINK_REPORT]);
}

void uplinks_relist(struct uplinks *u)
{
	for (int i = 0; i < LINK_STREAM_COUNT; i++)
		uplink_relist(u->uplink[i]);
}

void uplinks_find_active(struct uplinks *u)
{
	scout_search(u->scout, uplink_address(u->uplink[LINK_REPORT]));
}

void uplinks_retry(struct uplinks *u)
{
	for (int i = 0; i < LINK_STREAM_COUNT; i++)
		uplink_move(u->uplink[i], uplink_address(u->uplink[i]));
}

void uplinks_reread_password(struct uplinks *u)
{
	char *old = u->password;

	if (!old || read_password(u, u->dial.coordinator->proxy_password_file) == -1)
		return;
	u->dial.proxy_password = u->password;
	mem_free_secret(old);
}
