// SPDX-License-Identifier: MIT
#include "proto/monitor/login_services.h"

#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <string.h>

#define PORTS_MAX 6

/* The packet has a length of three bytes and the number 0, and begins with the protocol version
 * 10. */
static bool is_mysql_greeting(const uint8_t *in, size_t n)
{
	return n > 4 && ((size_t)in[0] | (size_t)in[1] << 8) == n - 4 && in[2] == 0 && in[3] == 0 &&
	       in[4] == 10;
}

// clang-format off
static const struct {
	const char *greeting;                        /* the first bytes from the server */
	bool (*greets)(const uint8_t *in, size_t n); /* instead of `greeting` */
	enum starttls_protocol starttls; /* -1: none */
	uint16_t ports[PORTS_MAX];
	/* Here the service tolerates the goodbye of probe/dialogue/goodbye.c, which also works
	 * through a TCP proxy. On all other ports, a plain check stays half-open. */
	uint16_t goodbye_ports[PORTS_MAX];
} services[LOGIN_SERVICE_COUNT] = {
	[LOGIN_SERVICE_SSH]   = {.greeting = "SSH-", .starttls = -1, .ports = {22}},
	[LOGIN_SERVICE_VNC]   = {.greeting = "RFB ", .starttls = -1, .ports = {5900, 5901, 5902, 5903, 5904, 5905}},
	[LOGIN_SERVICE_MYSQL] = {.greets = is_mysql_greeting, .starttls = STARTTLS_MYSQL, .ports = {MYSQL_PORT}},
	[LOGIN_SERVICE_IMAP]  = {.greeting = "* OK", .starttls = STARTTLS_IMAP, .ports = {143, 993}},
	[LOGIN_SERVICE_POP3]  = {.greeting = "+OK", .starttls = STARTTLS_POP3, .ports = {110, 995}},
	[LOGIN_SERVICE_SMTP]  = {.greeting = "220", .starttls = STARTTLS_SMTP, .ports = {465}, .goodbye_ports = {21, 25, 587}},
};
// clang-format on

static bool has_port(const uint16_t ports[PORTS_MAX], int port)
{
	for (int i = 0; i < PORTS_MAX && ports[i] != 0; i++)
		if (ports[i] == port)
			return true;
	return false;
}

static enum login_service service_at(int port)
{
	for (enum login_service s = LOGIN_SERVICE_NONE + 1; s < LOGIN_SERVICE_COUNT; s++)
		if (has_port(services[s].ports, port))
			return s;
	return LOGIN_SERVICE_NONE;
}

enum login_service login_service_of_greeting(const void *data, size_t n)
{
	for (enum login_service s = LOGIN_SERVICE_NONE + 1; s < LOGIN_SERVICE_COUNT; s++) {
		const char *text = services[s].greeting;
		if (text != NULL ? n >= strlen(text) && memcmp(data, text, strlen(text)) == 0
				 : services[s].greets(data, n))
			return s;
	}
	return LOGIN_SERVICE_NONE;
}

static bool expects_greeting(const struct request *r, const char *greeting)
{
	const struct dialogue_step *first = r->dialogue.item;
	if (r->dialogue.n == 0 || greeting == NULL)
		return false;
	const char *expected = first->expect != NULL ? first->expect : first->expect_regex;
	return expected != NULL && strstr(expected, greeting) != NULL;
}

bool login_service_awaits_default_greeting(const struct monitor *m)
{
	const struct request *r = m->request;
	const struct dialogue_step *first = r->dialogue.item;
	char host[MONITOR_HOST_SIZE];
	int port;

	monitor_destination(m, host, &port);
	return login_service_takes_goodbye(port) && !r->tls && r->starttls < 0 &&
	       r->dialogue.n == 1 && text_same(first->expect_regex, DEFAULT_GREETING_REGEX);
}

enum login_service login_service_of_monitor(const struct monitor *m)
{
	const struct request *r = m->request;
	char host[MONITOR_HOST_SIZE];
	int port;

	if (login_service_awaits_default_greeting(m))
		return LOGIN_SERVICE_NONE;
	monitor_destination(m, host, &port);
	for (enum login_service s = LOGIN_SERVICE_NONE + 1; s < LOGIN_SERVICE_COUNT; s++)
		if (r->starttls >= 0 ? r->starttls == services[s].starttls
				     : expects_greeting(r, services[s].greeting))
			return s;
	return service_at(port);
}

const char *login_service_full_check(int port)
{
	static const uint16_t tls_ports[PORTS_MAX] = {465, 993, 995};
	static const char *const options[LOGIN_SERVICE_COUNT] = {
		[LOGIN_SERVICE_SSH] = "--dialogue 'expect: SSH-'",
		[LOGIN_SERVICE_VNC] = "--dialogue 'expect: RFB'",
		[LOGIN_SERVICE_MYSQL] = "--starttls mysql",
		[LOGIN_SERVICE_IMAP] = "--dialogue 'expect: \"* OK\"'",
		[LOGIN_SERVICE_POP3] = "--dialogue 'expect: +OK'",
	};

	return has_port(tls_ports, port) ? "--tls HOST:PORT" : options[service_at(port)];
}

bool login_service_takes_goodbye(int port)
{
	return has_port(services[LOGIN_SERVICE_SMTP].goodbye_ports, port);
}

bool login_service_needs_half_open(int port, enum login_service greeted)
{
	enum login_service s = greeted != LOGIN_SERVICE_NONE ? greeted : service_at(port);
	return s != LOGIN_SERVICE_NONE && !has_port(services[s].goodbye_ports, port);
}
