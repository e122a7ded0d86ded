// SPDX-License-Identifier: MIT
/*
 * quorate-browser: runs one browser check for a probe. systemd starts it for each connection to its
 * socket, which becomes the standard input (proto/browser/message.h). The main thread relays the
 * browser's connections, and a second thread drives the browser.
 */
#include "probe/browser/online.h"
#include "probe/browser/relay.h"
#include "probe/browser/visit.h"
#include "proto/base/mem.h"
#include "proto/base/output.h"
#include "proto/base/version.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#define PROBE_FD STDIN_FILENO

static const char usage[] =
	"Usage: quorate-browser [--help] [--version]\n"
	"Runs one browser check for quorate-probe. systemd starts it through quorate-browser.socket.\n"
	"To try it: quorate-probe check browser URL --picture FILE\n";

struct program {
	const struct browser_order *order;
	struct loop *loop;
	struct relay *relay;
	struct driver *driver;
	struct loop_waker *visited;
};

static void stop(void *arg)
{
	struct program *p = arg;
	loop_stop(p->loop);
}

static void on_signal(void *arg, int number UNUSED)
{
	stop(arg);
}

static void on_probe(void *arg, int fd, int what UNUSED)
{
	struct program *p = arg;
	struct browser_message m = {0};
	struct problems problems = {0};
	int passed_fd;
	enum browser_receipt receipt = browser_message_receive(fd, &m, &passed_fd, &problems);
	if (m.type == BROWSER_CONNECTION)
		relay_connected(p->relay, m.connect.id, passed_fd);
	else if (receipt != RECEIPT_NOTHING_YET)
		stop(p);
	browser_message_clear(&m);
}

static void *visit(void *arg)
{
	struct program *p = arg;
	visit_run(p->order, p->driver, relay_port(p->relay), PROBE_FD);
	loop_waker_wake(p->visited);
	return NULL;
}

static void serve(struct program *p)
{
	struct loop_fd probe;
	struct loop_signal term;
	pthread_t thread;
	p->visited = loop_waker_new(p->loop, stop, p);
	loop_fd_init(&probe, p->loop, PROBE_FD, on_probe, p);
	loop_fd_set(&probe, WATCH_READ);
	loop_signal_start(&term, p->loop, SIGTERM, on_signal, p);
	ensure(pthread_create(&thread, NULL, visit, p) == 0);
	loop_run(p->loop);
	driver_kill(p->driver);
	pthread_join(thread, NULL);
	loop_signal_stop(&term);
	loop_fd_clear(&probe);
	loop_waker_free(p->visited);
}

/* Whether an interface is up whose flag IFF_LOOPBACK is LOOPBACK. */
static bool has_interface(unsigned loopback)
{
	struct ifaddrs *all;
	bool has = false;
	ensure(getifaddrs(&all) == 0);
	for (const struct ifaddrs *i = all; i != NULL; i = i->ifa_next)
		has = has || (i->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == (IFF_UP | loopback);
	freeifaddrs(all);
	return has;
}

static void run_order(const struct browser_order *order)
{
	struct program p = {.order = order, .loop = loop_new()};
	/* systemd ignores PrivateNetwork= where it cannot create a namespace. The proxy setting
	 * alone would then be all that keeps a page from the probe's network. */
	if (has_interface(0))
		visit_decline(PROBE_FD,
			"quorate-browser has access to a network; it needs a namespace "
			"with only loopback (PrivateNetwork=yes)");
	else if (!has_interface(IFF_LOOPBACK))
		visit_decline(PROBE_FD,
			"the loopback interface of quorate-browser is down; in a container, systemd needs CAP_NET_ADMIN");
	else if (geteuid() == 0)
		visit_decline(
			PROBE_FD, "quorate-browser runs as root, for whom Chromium has no sandbox");
	else if (online_hide_interfaces() == -1)
		visit_decline(PROBE_FD, "quorate-browser cannot install a seccomp filter: %s",
			strerror(errno));
	else if ((p.relay = relay_new(p.loop, PROBE_FD)) == NULL)
		visit_decline(
			PROBE_FD, "quorate-browser cannot listen on loopback: %s", strerror(errno));
	else if ((p.driver = driver_new()) == NULL)
		visit_decline(PROBE_FD, "chromedriver could not be started: %s", strerror(errno));
	else
		serve(&p);
	driver_free(p.driver);
	relay_free(p.relay);
	loop_free(p.loop);
}

static bool input_is_packet_socket(void)
{
	int type = 0;
	socklen_t length = sizeof(type);
	return getsockopt(PROBE_FD, SOL_SOCKET, SO_TYPE, &type, &length) == 0 &&
	       type == SOCK_SEQPACKET;
}

int main(int argc, char **argv)
{
	struct browser_message m = {0};
	struct problems problems = {0};
	if (argc == 2 && strcmp(argv[1], "--version") == 0) {
		printf("quorate-browser %s\n", version_of_build);
		return output_flush("quorate-browser") == -1;
	}
	if (argc == 2 && strcmp(argv[1], "--help") == 0) {
		fputs(usage, stdout);
		return output_flush("quorate-browser") == -1;
	}
	if (argc > 1 || !input_is_packet_socket()) {
		fputs(usage, stderr);
		return 2;
	}
	/* The browser runs as the same user, and must not get at this process's sockets and
	 * secrets. */
	ensure(prctl(PR_SET_DUMPABLE, 0) == 0);
	poll(&(struct pollfd){.fd = PROBE_FD, .events = POLLIN}, 1, BROWSER_START_MS);
	if (browser_message_receive(PROBE_FD, &m, NULL, &problems) == RECEIPT_INVALID)
		visit_decline(PROBE_FD,
			"quorate-browser %s cannot read the order, and may need an update: %s: %s",
			version_of_build, problems.item[0].path, problems.item[0].message);
	else if (m.type == BROWSER_ORDER)
		run_order(&m.order);
	browser_message_clear(&m);
	return 0;
}
