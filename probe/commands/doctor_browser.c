// SPDX-License-Identifier: MIT
/* Examines whether browser checks can run, by starting a browser that opens no page. */
#include "probe/commands/doctor_internal.h"

#include "proto/browser/message.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* Returns the connection on which an order without actions was sent, or -1 with errno. */
static int start_browser(const char *path)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};
	struct browser_message order = {
		.type = BROWSER_ORDER, .order = {.timeout_ms = 1, .verify = true}};
	int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	if (fd == -1 || (connect(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
				browser_message_send(fd, &order, -1) == 0))
		return fd;
	int error = errno;
	close(fd);
	errno = error;
	return -1;
}

/* Chromium's own requests for connections are left without a response. */
static void await_start(int fd, struct browser_message *m)
{
	struct problems problems = {0};
	enum browser_receipt receipt;
	do {
		browser_message_clear(m);
		if (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, BROWSER_START_MS) != 1)
			return;
		receipt = browser_message_receive(fd, m, NULL, &problems);
	} while (receipt == RECEIPT_NOTHING_YET || m->type == BROWSER_CONNECT);
}

static void try_browser(struct doctor *d, int fd)
{
	struct browser_message m = {0};
	await_start(fd, &m);
	if (m.type == BROWSER_READY) {
		doctor_add_finding(d, MARK_OK, "browser",
			"%s starts; %" PRId64 " at a time, %" PRId64 " checks per minute",
			m.ready.version, d->conf.browsers_at_once,
			d->conf.browser_checks_per_minute);
	} else {
		doctor_add_finding(d, MARK_FAIL, "browser", "%s",
			m.type == BROWSER_OUTCOME && m.outcome.detail != NULL
				? m.outcome.detail
				: "quorate-browser does not respond");
		doctor_advise(d,
			"see journalctl -u 'quorate-browser@*' and quorate-browser(8); with "
			"browsers_at_once: 0 this probe gets no browser checks");
	}
	browser_message_clear(&m);
}

void doctor_browser_report(struct doctor *d)
{
	const char *path = d->conf.browser_socket;
	struct stat st;
	if (!d->readable || d->options->quiet) /* a browser is too heavy for a health check */
		return;
	if (d->conf.browsers_at_once == 0 ||
		!strings_have(&d->conf.types, check_kind_names[CHECK_BROWSER])) {
		doctor_add_finding(d, MARK_NOTE, "browser",
			"not in types, or browsers_at_once is 0: this probe runs none");
		return;
	}
	if (stat(path, &st) == -1) {
		doctor_add_finding(d, MARK_NOTE, "browser",
			"none at %s: browser checks need the package quorate-browser", path);
		return;
	}
	int fd = start_browser(path), error = errno;
	if (fd != -1) {
		try_browser(d, fd);
		close(fd);
	} else if (error == EACCES && doctor_is_other_user(d)) {
		doctor_add_finding(d, MARK_NOTE, "browser",
			"user %s may not use %s, so it was not tried", d->our_name, path);
	} else {
		doctor_add_finding(d, MARK_FAIL, "browser", "%s: %s", path, strerror(error));
		doctor_advise(d,
			"systemctl restart quorate-browser.socket; the probe's user needs the socket's group");
	}
}
