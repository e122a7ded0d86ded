// SPDX-License-Identifier: MIT
#include "proto/monitor/monitor_warnings.h"

#include "proto/monitor/domain.h"
#include "proto/monitor/monitor_internal.h"

static void warn_of_family(const struct monitor *m, const char *path, struct problems *warnings)
{
	char host[MONITOR_HOST_SIZE];
	int port;

	monitor_destination(m, host, &port);
	int family = (int)address_family_of(host);
	if (family != FAMILY_AUTO && m->request.family > FAMILY_AUTO && m->request.family != family)
		problems_add_at(warnings, path, "request.family",
			"%.60s is not an address of the family '%s', so every check fails", host,
			address_family_names[m->request.family]);
}

/* A check that loses all packets is down, so a threshold has to be reached with fewer. */
static void warn_of_loss(const struct monitor *m, const char *path, struct problems *warnings)
{
	const struct threshold_percent *t = &m->expect.loss;
	double lowest = t->warning >= 0 ? t->warning : t->critical;
	double packets = (double)m->request.packets;

	if (lowest >= 0 && (m->request.packets == 1 || lowest > 100 * (packets - 1) / packets))
		problems_add_at(warnings, path, "expect.loss",
			"is reached only when all packets are lost, which is down; raise request.packets");
}

void monitor_warn_of_check(const struct monitor *m, const char *path, struct problems *warnings)
{
	if (m->target == NULL)
		return;
	warn_of_family(m, path, warnings);
	if (m->type == CHECK_PING)
		warn_of_loss(m, path, warnings);
	if (m->type == CHECK_REGISTRATION)
		domain_warn(m, path, warnings);
}
