// SPDX-License-Identifier: MIT
/*
 * The services that count connections without a login against the client's address, by themselves
 * or through fail2ban. The probe chooses by this table how a plain port check ends, and the
 * coordinator warns of checks that have no harmless ending. tests/e2e/checks/test_goodbye.py
 * tries each service with a real server.
 */
#ifndef QUORATE_PROTO_LOGIN_SERVICES_H
#define QUORATE_PROTO_LOGIN_SERVICES_H

#include "quorate/monitor.h"

#define MYSQL_PORT 3306 /* also that of MariaDB */

enum login_service {
	LOGIN_SERVICE_NONE,
	LOGIN_SERVICE_SSH,
	LOGIN_SERVICE_VNC,
	LOGIN_SERVICE_MYSQL,
	LOGIN_SERVICE_IMAP,
	LOGIN_SERVICE_POP3,
	LOGIN_SERVICE_SMTP, /* also FTP, which has the same greeting and goodbye */
	LOGIN_SERVICE_COUNT
};

/* What a check expects by default where login_service_takes_goodbye(). */
#define DEFAULT_GREETING_REGEX "^220"

/* The service that begins a connection with the N bytes of DATA. */
enum login_service login_service_of_greeting(const void *data, size_t n);
/* Whether the dialogue of the tcp or tls monitor M is only the default greeting. */
bool login_service_awaits_default_greeting(const struct monitor *m);
/* The service of the tcp or tls monitor M, inferred from request.starttls, the greeting that its
 * dialogue expects, or its port. The default greeting does not count, because the server cannot
 * tell such a check from a plain one. */
enum login_service login_service_of_monitor(const struct monitor *m);
/* The options of `monitor add` for a check that needs a response from the service at PORT. NULL: it
 * is no such service. */
const char *login_service_full_check(int port);
/* Whether PORT is one of SMTP or FTP at which even a plain check awaits the greeting, and says
 * goodbye. */
bool login_service_takes_goodbye(int port);
/* Whether a plain check of PORT has to leave the TCP handshake unfinished. GREETED is what an
 * earlier check has recognized. */
bool login_service_needs_half_open(int port, enum login_service greeted);

#endif
