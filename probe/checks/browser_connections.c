// SPDX-License-Identifier: MIT
#include "probe/checks/browser_connections.h"

#include "probe/checks/connect.h"
#include "probe/net/url.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/monitor/browser.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

struct browser_connection {
	struct browser_connections *all;
	struct browser_connection *older;
	int64_t id, requested_at_us;
	char *host;
	int port;
	struct connect *connect; /* NULL: its host name was rejected */
	bool is_over;
	enum reason reason;
	char *detail;
};

/* Chromium's own services, which its options do not reliably turn off. "*" does not cover them. */
static bool is_chromiums_own(const char *host)
{
	static const char *const hosts[] = {"update.googleapis.com",
		"content-autofill.googleapis.com", "passwordsleakcheck-pa.googleapis.com",
		"optimizationguide-pa.googleapis.com", "safebrowsing.googleapis.com",
		"clientservices.googleapis.com", "clients2.google.com",
		"android.clients.google.com", "mtalk.google.com", NULL};

	return name_index(hosts, host, -1) != -1;
}

static void respond(struct browser_connections *all, int64_t id, int fd)
{
	struct browser_message m = {.type = BROWSER_CONNECTION, .connect.id = id};
	/* A browser that has exited may have left an outcome, which is still to be read. */
	if (browser_message_send(all->fd, &m, fd) == -1 && errno != EPIPE && errno != ECONNRESET)
		check_end(all->check, REASON_INTERNAL_BROWSER,
			"a connection could not be handed to the browser: %s", strerror(errno));
}

static void on_connected(void *arg, int fd)
{
	struct browser_connection *c = arg;
	struct browser_connections *all = c->all;
	c->is_over = true;
	if (all->address == NULL && browser_is_own_host(all->check->monitor, c->host)) {
		all->address = mem_strdup(c->connect->connector.at);
		all->resolve_us =
			c->connect->connector.race.attempt[0]->began_at_us - c->requested_at_us;
		all->connect_us = all->check->result.phases.connect_us;
	}
	respond(all, c->id, fd);
	close(fd);
}

static void on_failed(void *arg, enum reason reason, bool contacted UNUSED, const char *detail)
{
	struct browser_connection *c = arg;
	c->is_over = true;
	c->reason = reason;
	c->detail = mem_strdup(detail);
	respond(c->all, c->id, -1);
}

static struct browser_connection *find(
	const struct browser_connections *all, const char *host, int port)
{
	struct browser_connection *c = all->newest;
	while (c != NULL && (c->port != port || strcmp(c->host, host) != 0))
		c = c->older;
	return c;
}

static struct browser_connection *add(
	struct browser_connections *all, const struct browser_connect *request)
{
	struct browser_connection *c = mem_alloc(sizeof(*c));
	*c = (struct browser_connection){.all = all,
		.older = all->newest,
		.id = request->id,
		.requested_at_us = clock_now_us(),
		.host = mem_strdup(request->host),
		.port = (int)request->port};
	return all->newest = c;
}

static void reject_connection(struct browser_connections *all,
	const struct browser_connect *request, enum reason reason, const char *detail)
{
	const struct browser_connection *last = find(all, request->host, (int)request->port);
	if ((last != NULL && last->reason == reason) || all->n_refused == BROWSER_CONNECTIONS_MAX) {
		respond(all, request->id, -1);
		return;
	}
	all->n_refused++;
	check_trace(all->check, "%s is refused: %s", request->host, detail);
	on_failed(add(all, request), reason, false, detail);
}

void browser_connections_open(
	struct browser_connections *all, const struct browser_connect *request)
{
	const struct monitor *m = all->check->monitor;
	const char *host = request->host;
	if (is_chromiums_own(host) && !browser_is_own_host(m, host) &&
		!strings_have(&m->request->hosts, host)) {
		respond(all, request->id, -1);
	} else if (!browser_allows_host(m, host)) {
		reject_connection(
			all, request, REASON_HTTP_REDIRECT_FOREIGN, "not in request.hosts");
	} else if (all->n_tried == BROWSER_CONNECTIONS_MAX) {
		reject_connection(all, request, REASON_INTERNAL_POLICY,
			"the check has reached its limit of connections");
	} else {
		struct browser_connection *c = add(all, request);
		all->n_tried++;
		c->connect = mem_alloc(sizeof(*c->connect));
		c->connect->connector.race.is_concurrent = true;
		c->connect->connector.race.is_third_party = !browser_is_own_host(m, host);
		connect_start(c->connect, all->check, host, c->port, on_connected, on_failed, c);
	}
}

/* Returns the last connection for URL, whose scheme may also be ws or wss; or NULL. */
static const struct browser_connection *find_for(
	const struct browser_connections *all, const char *url)
{
	char *as_http =
		strncmp(url, "ws", 2) == 0 ? mem_printf("http%s", url + 2) : mem_strdup(url);
	char host[NET_HOST_SIZE];
	int port, status = http_url_split(as_http, host, &port);
	free(as_http);
	if (status == -1)
		return NULL;
	host[strcspn(host, "]")] = '\0';
	return find(all, host + (host[0] == '['), port);
}

struct browser_refusal browser_connections_explain(
	const struct browser_connections *all, const char *url)
{
	const struct browser_connection *c = url != NULL ? find_for(all, url) : NULL;
	if (c == NULL)
		return (struct browser_refusal){.reason = REASON_OK};
	if (c->connect == NULL)
		return (struct browser_refusal){c->reason, c->detail, c->detail};
	if (c->is_over)
		return (struct browser_refusal){c->reason, c->detail,
			c->reason == REASON_INTERNAL_POLICY
				? "refused by the probe's address policy"
				: reason_text_en(c->reason)};
	enum reason reason = c->connect->query != NULL ? resolver_expired(c->connect->query)
						       : REASON_TCP_TIMEOUT;
	return (struct browser_refusal){reason, reason_text_en(reason), reason_text_en(reason)};
}

void browser_connections_init(struct browser_connections *all, struct check *check, int fd)
{
	*all = (struct browser_connections){
		.check = check, .fd = fd, .resolve_us = UNSET, .connect_us = UNSET};
}

void browser_connections_clear(struct browser_connections *all)
{
	for (struct browser_connection *c = all->newest, *older; c != NULL; c = older) {
		older = c->older;
		if (c->connect != NULL)
			connect_stop(c->connect);
		free(c->connect);
		free(c->host);
		free(c->detail);
		free(c);
	}
	free(all->address);
}
