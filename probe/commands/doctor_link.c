// SPDX-License-Identifier: MIT
/* For a coordinator on the same machine: finds out whether nanomsg responds at both addresses. This
 * does not open a session, so the token is not tested. */
#include "probe/commands/doctor_internal.h"

#include "probe/net/net.h"
#include "proto/base/url.h"
#include "proto/link/greeting.h"
#include "proto/link/link.h"

#include <errno.h>
#include <string.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#define GREETING_MS 1000 /* short, since it is the same machine */

/* Converts an address for connect(). Returns 0 if it is invalid. */
static socklen_t parse_address(const char *text, struct sockaddr_storage *out)
{
	struct sockaddr_un *local = (struct sockaddr_un *)(void *)out;
	char host[NET_HOST_SIZE];
	int port;
	const char *path = url_after(text, "ipc"), *tcp = url_after(text, "tcp");
	memset(out, 0, sizeof *out);
	if (path && strlen(path) < sizeof local->sun_path) {
		local->sun_family = AF_UNIX;
		strcpy(local->sun_path, path);
		return sizeof *local;
	}
	if (!tcp || net_split_target(tcp, host, &port) || !net_parse_literal(host, out))
		return 0;
	net_set_port((struct sockaddr *)out, port);
	return net_length((struct sockaddr *)out);
}

/* Exchanges greetings. Returns NULL if the response is correct, otherwise what is wrong. */
static const char *greet(const char *text)
{
	unsigned char greeting[GREETING_BYTES];
	struct timeval timeout = {.tv_sec = GREETING_MS / 1000};
	struct sockaddr_storage address;
	socklen_t n = parse_address(text, &address);
	const char *why = NULL;
	int fd = n ? socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0) : -1;
	greeting_make(greeting, GREETING_REQ);
	if (fd == -1)
		return strerror(errno);
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
	/* Also limits connect(). */
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
	if (connect(fd, (struct sockaddr *)&address, n) == -1 ||
		send(fd, greeting, sizeof greeting, MSG_NOSIGNAL) != sizeof greeting)
		why = strerror(errno);
	else if (recv(fd, greeting, sizeof greeting, MSG_WAITALL) != sizeof greeting ||
		 !greeting_is(greeting, GREETING_REP))
		why = "a server is listening, but it is not a coordinator";
	close(fd);
	return why;
}

static void examine_stream(struct doctor *d, const char *step, const char *address)
{
	const char *why = greet(address);
	if (!why) {
		doctor_add_finding(d, MARK_OK, step, "%s answers", address);
		return;
	}
	doctor_add_finding(d, MARK_FAIL, step, "%s: %s", address, why);
	doctor_advise(d,
		"check that quorate-coordinator runs on this machine, with the same link.%s as here. For a remote "
		"coordinator, run quorate-probe join",
		step);
}

void doctor_link_report(struct doctor *d)
{
	if (!d->joined || d->conf.coordinator.addresses.n)
		return;
	examine_stream(d, link_stream_names[LINK_REPORT], d->conf.report_address);
	examine_stream(d, link_stream_names[LINK_ORDERS], d->conf.orders_address);
	doctor_add_finding(d, MARK_NOTE, "token",
		"not tried: on one machine only the probe itself can, by opening a session");
}
