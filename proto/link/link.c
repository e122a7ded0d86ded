// SPDX-License-Identifier: MIT
/* What both ends of the link share: addresses, socket options. */
#include "proto/link/link_internal.h"

#include "proto/base/log.h"
#include "proto/base/url.h"
#include "proto/policy.h"
#include "quorate/limits.h"

#include <nanomsg/nn.h>
#include <nanomsg/reqrep.h>
#include <stdio.h>
#include <string.h>

#define IPC_PATH_MAX 100 /* one past 107 aborts the process inside nanomsg */

/* The pauses grow, because the attempts of a probe that is cut off cost as much as its checks. */
#define RECONNECT_MS     100
#define RECONNECT_MAX_MS 200

/*
 * The callers have time-outs of their own, and a new request cancels the old one, so nanomsg's
 * timer must never repeat a request.
 */
#define RESEND_MS (24 * 60 * 60 * 1000)

const char *const link_stream_names[] = {"report", "orders", NULL};

static int check_tcp(const char *rest, const char **why)
{
	const struct url url = url_split(rest);

	*why = "tcp:// on loopback only: tcp://127.0.0.1:PORT or tcp://[::1]:PORT";
	if (!policy_literal_is_loopback(url.written_host) || url.port.at == NULL ||
		url.host_port.at != rest)
		return -1;
	*why = "a port from 1 to 65535";
	return url.port.n <= 5 && url_port(&url, -1) != -1 && *url.path.at == '\0' ? 0 : -1;
}

int link_address_check(const char *address, const char **why)
{
	const char *tcp = url_after(address, "tcp"), *path = url_after(address, "ipc");

	if (tcp)
		return check_tcp(tcp, why);
	if (!path) {
		*why = "ipc:///PATH or tcp://127.0.0.1:PORT";
		return -1;
	}
	*why = "ipc:// with an absolute path of at most 100 bytes";
	return *path == '/' && strlen(path) <= IPC_PATH_MAX ? 0 : -1;
}

static int set_int(int socket, int level, int option, int value)
{
	return nn_setsockopt(socket, level, option, &value, sizeof value);
}

int link_socket_new(int domain, int protocol, const char *address)
{
	int socket = nn_socket(domain, protocol);
	if (socket == -1)
		goto failed;
	/* Without IPV4ONLY nanomsg binds an IPv4 connection to "::", fails, and aborts at its
	 * second attempt. */
	int ipv4_only = strchr(address, '[') ? 0 : 1;
	if (set_int(socket, NN_SOL_SOCKET, NN_RCVMAXSIZE, NANOMSG_RCVMAX_BYTES) == -1 ||
		set_int(socket, NN_SOL_SOCKET, NN_IPV4ONLY, ipv4_only) == -1)
		goto failed;
	if (protocol == NN_REQ &&
		(set_int(socket, NN_SOL_SOCKET, NN_RECONNECT_IVL, RECONNECT_MS) == -1 ||
			set_int(socket, NN_SOL_SOCKET, NN_RECONNECT_IVL_MAX, RECONNECT_MAX_MS) ==
				-1 ||
			set_int(socket, NN_REQ, NN_REQ_RESEND_IVL, RESEND_MS) == -1))
		goto failed;
	return socket;
failed:
	log_error("link.socket error=%s", log_quote(nn_strerror(nn_errno())));
	if (socket != -1)
		nn_close(socket);
	return -1;
}

int link_socket_fd(int socket)
{
	int fd;
	size_t size_bytes = sizeof fd;
	if (nn_getsockopt(socket, NN_SOL_SOCKET, NN_RCVFD, &fd, &size_bytes) == -1) {
		log_error("link.fd error=%s", log_quote(nn_strerror(nn_errno())));
		return -1;
	}
	return fd;
}
