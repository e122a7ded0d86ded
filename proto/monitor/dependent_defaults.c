// SPDX-License-Identifier: MIT
/* The defaults of a monitor that depend on its other fields. */
#include "proto/monitor/monitor_internal.h"

#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/url.h"
#include "proto/monitor/follow.h"
#include "proto/monitor/target_defaults.h"
#include "quorate/certificate_days.h"
#include "quorate/duration.h"

#include <string.h>
#include <strings.h>

bool monitor_is_given(const json_t *object, const char *name)
{
	const json_t *value = json_object_get(object, name);

	return value != NULL && !json_is_null(value);
}

bool monitor_states_header(const json_t *monitor, const char *wanted)
{
	const char *name;
	json_t *value;

	json_object_foreach (
		json_object_get(json_object_get(monitor, "request"), "headers"), name, value)
		if (strcasecmp(name, wanted) == 0 && !json_is_null(value))
			return true;
	return false;
}

const json_t *monitor_header_rule(const json_t *monitor, const char *wanted)
{
	const json_t *rule;
	size_t i;

	json_array_foreach (json_object_get(json_object_get(monitor, "expect"), "headers"), i, rule)
		if (strcasecmp(member_text_or_empty(rule, "name"), wanted) == 0)
			return rule;
	return NULL;
}

json_t *monitor_own_object(json_t *monitor, const char *name)
{
	json_t *inner = json_object_get(monitor, name), *copy;

	if (inner != NULL && !json_is_null(inner) && !json_is_object(inner))
		return NULL;
	copy = json_is_object(inner) ? json_copy(inner) : json_object();
	ensure(json_object_set_new(monitor, name, copy) == 0);
	return copy;
}

/* The type that is given, or -1. */
static int kind_of(const json_t *monitor)
{
	return check_kind_find(member_text_or_empty(monitor, "type"));
}

static int method_of(const json_t *request)
{
	const char *method = member_text_or_empty(request, "method");

	for (int i = 0; http_method_names[i] != NULL; i++)
		if (strcmp(method, http_method_names[i]) == 0)
			return i;
	return -1;
}

/* Whether a request of MONITOR changes something at the target. monitor_changes_target() is the
 * equivalent for a decoded monitor. */
static bool changes_target(const json_t *monitor)
{
	static const char *const sent[] = {"body", "form", "json", "click"};
	int kind = kind_of(monitor);
	const json_t *step;
	size_t i;

	json_array_foreach (json_object_get(monitor, "steps"), i, step) {
		bool sends = false;
		for (size_t k = 0; k < ARRAY_LEN(sent); k++)
			sends |= monitor_is_given(step, sent[k]);
		if (method_changes(kind, method_of(step)) ||
			(sends && !monitor_is_given(step, "method")))
			return true;
	}
	return method_changes(kind, method_of(json_object_get(monitor, "request")));
}

static bool dialogue_starts_tls(const json_t *dialogue)
{
	for (size_t i = 0; i < json_array_size(dialogue); i++)
		if (json_is_true(json_object_get(json_array_get(dialogue, i), "starttls")))
			return true;
	return false;
}

bool monitor_asks_for_tls(const json_t *request)
{
	return json_is_true(json_object_get(request, "tls")) ||
	       monitor_is_given(request, "starttls") || dns_asks_for_tls(request) ||
	       dialogue_starts_tls(json_object_get(request, "dialogue"));
}

/* Like monitor_may_see_certificate(), for MONITOR as the user wrote it. */
static bool watches_certificates(const json_t *monitor)
{
	switch (check_traits(kind_of(monitor))->tls) {
	case TLS_NEVER:
		break;
	case TLS_WHEN_ASKED:
		return monitor_asks_for_tls(json_object_get(monitor, "request"));
	case TLS_BY_SCHEME:
		return url_is_https(member_text_or_empty(monitor, "target")) ||
		       follow_is_on(monitor) || kind_of(monitor) == CHECK_REDIRECT ||
		       kind_of(monitor) == CHECK_JOURNEY;
	case TLS_ALWAYS:
		return true;
	}
	return false;
}

static json_t *default_certificate_days(void)
{
	return json_pack(
		"{sisi}", "warning", CERTIFICATE_WARNING, "critical", CERTIFICATE_CRITICAL);
}

/* A probe runs one browser at a time, so a second round would wait for the first one to time
 * out. */
static void fill_in_browser(json_t *monitor)
{
	json_t *quorum = monitor_own_object(monitor, "quorum");

	if (!monitor_is_given(monitor, "interval"))
		json_object_set_new(monitor, "interval", json_string("5m"));
	if (!monitor_is_given(monitor, "timeout"))
		json_object_set_new(monitor, "timeout", json_string("1m"));
	if (quorum != NULL && !monitor_is_given(quorum, "rounds"))
		json_object_set_new(quorum, "rounds", json_integer(!changes_target(monitor)));
}

/* `unusual: {}` turns it on, so its defaults apply only if it is given. */
static void fill_in_unusual(json_t *monitor)
{
	json_t *unusual;

	if (!json_is_object(json_object_get(json_object_get(monitor, "alert"), "unusual")))
		return;
	unusual = monitor_own_object(monitor_own_object(monitor, "alert"), "unusual");
	if (!monitor_is_given(unusual, "factor"))
		json_object_set_new(unusual, "factor", json_real(1.5));
	if (!monitor_is_given(unusual, "for"))
		json_object_set_new(unusual, "for", json_string("15m"));
}

/* wss:// and https:// are the same connection, so the second one is stored. */
static void normalize_websocket_scheme(json_t *monitor)
{
	const char *target = member_text_or_empty(monitor, "target");

	if (url_scheme_is(target, "ws") || url_scheme_is(target, "wss"))
		json_object_set_new(monitor, "target", json_sprintf("http%s", target + 2));
}

void monitor_add_defaults(json_t *monitor)
{
	int kind = kind_of(monitor);
	int64_t interval_ms;
	json_t *inner;

	fill_in_unusual(monitor);
	follow_fill_in(monitor, kind);
	target_defaults_fill_in(monitor);
	if (kind == CHECK_REGISTRATION && !monitor_is_given(monitor, "interval"))
		json_object_set_new(monitor, "interval", json_string("1d"));
	if (kind == CHECK_BROWSER)
		fill_in_browser(monitor);
	if (kind == CHECK_WEBSOCKET)
		normalize_websocket_scheme(monitor);
	if (kind == CHECK_DNS && (inner = monitor_own_object(monitor, "request")) != NULL)
		dns_settle_server(inner);
	if (!monitor_is_given(monitor, "timeout") &&
		duration_parse(member_text_or_empty(monitor, "interval"), &interval_ms) == 0 &&
		interval_ms >= INTERVAL_MIN_MS && interval_ms < TIMEOUT_DEFAULT_MS)
		json_object_set(monitor, "timeout", json_object_get(monitor, "interval"));
	if (changes_target(monitor) && (inner = monitor_own_object(monitor, "quorum")) != NULL &&
		!monitor_is_given(inner, "rounds"))
		json_object_set_new(inner, "rounds", json_integer(0));
	if (watches_certificates(monitor) &&
		(inner = monitor_own_object(monitor, "expect")) != NULL &&
		!monitor_is_given(inner, "certificate_days"))
		json_object_set_new(inner, "certificate_days", default_certificate_days());
}
