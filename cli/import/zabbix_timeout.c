// SPDX-License-Identifier: MIT
/* Since Zabbix 7.0, an item without a timeout has that of its proxy, or else the global one. */
#include "cli/import/zabbix_internal.h"

#include "proto/base/member.h"

/* The proxy that checks HOST, borrowed, or NULL. A group of proxies assigns one of its members. */
static const json_t *proxy_of_host(const json_t *proxies, const json_t *host)
{
	const json_t *own = json_object_get(proxies, member_text_or_empty(host, "proxyid"));

	return own ? own : json_object_get(proxies, member_text_or_empty(host, "assigned_proxyid"));
}

void zabbix_resolve_timeouts(const json_t *responses)
{
	const json_t *global = json_object_get(responses, "timeouts");
	json_t *hosts = zabbix_index_by(
		       json_object(), json_object_get(responses, "hosts"), "hostid"),
	       *proxies = zabbix_index_by(
		       json_object(), json_object_get(responses, "proxies"), "proxyid"),
	       *item;
	size_t i;

	json_array_foreach (global ? json_object_get(responses, "items") : NULL, i, item) {
		const json_t *proxy = proxy_of_host(proxies,
				     json_object_get(hosts, member_text_or_empty(item, "hostid"))),
			     *settings =
				     zabbix_flag(proxy, "custom_timeouts", false) ? proxy : global;
		const char *name = zabbix_is_type(item, "HTTP_AGENT", "19")
					   ? "timeout_http_agent"
					   : "timeout_simple_check";

		json_object_set(item, "resolved_timeout",
			*member_text_or_empty(item, "timeout") ? json_object_get(item, "timeout")
							       : json_object_get(settings, name));
	}
	json_decref(hosts);
	json_decref(proxies);
}
