// SPDX-License-Identifier: MIT
/* Rules for monitors of the type browser. Only the browser can tell whether a selector is valid
 * CSS. */
#include "proto/monitor/browser.h"

#include "proto/base/mem.h"
#include "proto/base/slot.h"
#include "proto/base/url.h"
#include "proto/base/utf8.h"
#include "proto/monitor/host_name.h"
#include "proto/monitor/monitor_internal.h"
#include "quorate/duration.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- hosts */

bool browser_is_own_host(const struct monitor *m, const char *host)
{
	char own[MONITOR_HOST_SIZE];
	int port;

	monitor_named_host(m, own, &port);
	return strcasecmp(own, host) == 0;
}

static bool covers(const char *pattern, const char *host)
{
	size_t n = strlen(host), tail = strlen(pattern) - 1;

	if (*pattern != '*')
		return strcasecmp(pattern, host) == 0;
	return n > tail && strcasecmp(pattern + 1, host + n - tail) == 0;
}

static bool is_www_of(const char *longer, const char *apex)
{
	return strncasecmp(longer, "www.", 4) == 0 && strcasecmp(longer + 4, apex) == 0;
}

bool browser_allows_host(const struct monitor *m, const char *host)
{
	char own[MONITOR_HOST_SIZE];
	int port;

	for (size_t i = 0; i < m->request->credential_hosts.n; i++)
		if (strcasecmp(m->request->credential_hosts.item[i], host) == 0)
			return true;
	for (size_t i = 0; i < m->request->hosts.n; i++)
		if (covers(m->request->hosts.item[i], host))
			return true;
	monitor_named_host(m, own, &port);
	return strcasecmp(own, host) == 0 || is_www_of(host, own) || is_www_of(own, host);
}

int browser_hosts_check(const void *value, const char **why)
{
	const struct strings *hosts = value;
	const char *ignored;

	*why = "host names in ASCII or addresses, without scheme and port; *.example.net for all "
	       "names below one; or \"*\" for all";
	for (size_t i = 0; i < hosts->n; i++) {
		const char *host = hosts->item[i];
		bool below = strncmp(host, "*.", 2) == 0;
		if (strcmp(host, "*") == 0)
			continue;
		host += below ? 2 : 0;
		if (*host == '[' || host_name_is_international(host, strlen(host)) ||
			(below ? host_check : target_host_check)(&host, &ignored) != 0)
			return -1;
	}
	return 0;
}

/* ---- selectors */

static bool is_selector(const char *text)
{
	return text != NULL && *text != '\0' && strlen(text) <= SELECTOR_MAX_BYTES &&
	       !utf8_has_control(text);
}

int selectors_check(const void *value, const char **why)
{
	const struct strings *selectors = value;

	*why = "CSS selectors of 1 to 256 bytes, each in one line";
	for (size_t i = 0; i < selectors->n; i++)
		if (!is_selector(selectors->item[i]))
			return -1;
	return 0;
}

/* WebDriver types a line feed as Enter, which would submit the form of a monitor that is repeated
 * at once. */
int browser_fill_check(const void *value, const char **why)
{
	const struct pairs *fill = value;

	*why = "values of one line without control characters";
	for (size_t i = 0; i < fill->n; i++)
		if (fill->item[i].secret == NULL && utf8_has_control(fill->item[i].value))
			return -1;
	return 0;
}

static int click_decode(const json_t *in, void *out, const char **why)
{
	struct click *click = out;
	bool by_text = json_object_size(in) == 1;
	const char *text = json_string_value(by_text ? json_object_get(in, "text") : in);

	*why = "a CSS selector, or {text: TEXT}, of 1 to 256 bytes in one line";
	if (!is_selector(text))
		return -1;
	*(by_text ? &click->text : &click->selector) = mem_strdup(text);
	return 0;
}

static json_t *click_encode(const void *in)
{
	const struct click *click = in;

	if (click->text != NULL)
		return json_pack("{ss}", "text", click->text);
	return click->selector != NULL ? json_string(click->selector) : NULL;
}

static void click_unset(void *out)
{
	*(struct click *)out = (struct click){NULL, NULL};
}

static void click_clear(void *out)
{
	struct click *click = out;

	free(click->selector);
	free(click->text);
}

const struct field_custom click_custom = {
	.decode = click_decode,
	.encode = click_encode,
	.unset = click_unset,
	.clear = click_clear,
	.json_schema =
		"{\"oneOf\": [{\"type\": \"string\"}, {\"type\": \"object\", \"properties\": "
		"{\"text\": {\"type\": \"string\"}}, \"required\": [\"text\"], "
		"\"additionalProperties\": false}]}",
};

/* ---- the whole monitor */

char *browser_hide_fragment(char *url)
{
	for (char *c = url; (c = strchr(c, '#')) != NULL;)
		*c = '?';
	return url;
}

static void check_url(const struct monitor *m, const char *url, const char *path, const char *name,
	struct problems *problems)
{
	const struct monitor page = {.type = CHECK_BROWSER, .target = (char *)(uintptr_t)url};
	char host[MONITOR_HOST_SIZE];
	struct slot slot;
	int port;

	if (slot_next(url, &slot)) {
		problems_add_at(problems, path, name,
			"{{%s}} is not replaced in a browser; accepted: a URL without it",
			slot.name);
		return;
	}
	if (!url_is_http(url))
		return;
	monitor_named_host(&page, host, &port);
	if (!host_name_is_international(host, strlen(host)) && !browser_allows_host(m, host))
		problems_add_at(problems, path, name,
			"%.80s is not the target's host; accepted: a host of request.hosts", host);
}

static void check_headers(const struct monitor *m, const char *path, struct problems *problems)
{
	for (size_t i = 0; i < m->request->headers.n; i++)
		if (strcasecmp(m->request->headers.item[i].name, "Host") == 0)
			problems_add_at(problems, path, "request.headers",
				"a browser sets Host itself; accepted: other headers");
}

void browser_check(const struct monitor *m, const char *path, struct problems *problems)
{
	const struct journey_step *steps = m->steps.item;
	char interval[DURATION_TEXT_SIZE], at[160];

	if (m->interval_ms < BROWSER_INTERVAL_MIN_MS)
		problems_add_at(problems, path, "interval",
			"%s is too often for a browser; accepted: 1m or more",
			duration_format(m->interval_ms, interval));
	if (m->request->family == FAMILY_BOTH)
		problems_add_at(problems, path, "request.family",
			"'both' would need two browsers at once; accepted: auto, ipv4 or ipv6");
	check_url(m, m->target, path, "target", problems);
	check_headers(m, path, problems);
	for (size_t i = 0; i < m->steps.n; i++) {
		snprintf(at, sizeof(at), "%s%ssteps[%zu]", path, *path != '\0' ? "." : "", i);
		if (steps[i].url != NULL)
			check_url(m, steps[i].url, at, "url", problems);
		if (steps[i].optional && steps[i].fill.n == 0 && steps[i].click.selector == NULL &&
			steps[i].click.text == NULL)
			problems_add_at(problems, at, "optional",
				"the step has no element that could be absent; accepted with: fill or click");
		journey_check_name(m, i, at, problems);
	}
}
