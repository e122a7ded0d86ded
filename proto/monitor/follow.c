// SPDX-License-Identifier: MIT
/*
 * "follow: true" means what a browser does: HOPS_MAX redirects, with cookies. It exists only in the
 * input form. Stored monitors and messages have the number and request.cookies, which every
 * released version reads, and in them a step without a number follows five. So probes of all
 * versions agree, and a stored monitor keeps its meaning in both directions.
 */
#include "proto/monitor/follow.h"

#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor_internal.h"

#include <strings.h>

static const json_t *option_of(const json_t *monitor, const char *part, const char *name)
{
	return json_object_get(json_object_get(monitor, part), name);
}

/* A monitor that states its cookies sends only those, unless it asks for the site's too. */
static bool has_cookie_header(const json_t *monitor)
{
	return monitor_states_header(monitor, "Cookie");
}

struct accepted {
	bool redirect; /* a status that is followed */
	bool other;    /* one outside of 3xx */
};

/* An invalid status accepts no redirect; the decoder reports it later. */
static struct accepted accepted_by(const json_t *monitor)
{
	static const int followed[] = {301, 302, 303, 307, 308};
	const json_t *status = option_of(monitor, "expect", "status");
	struct accepted found = {0};
	struct status_set set = {0};
	const char *why;

	if (status != NULL && status_custom.decode(status, &set, &why) == 0) {
		for (size_t i = 0; i < ARRAY_LEN(followed); i++)
			found.redirect |= status_set_has(&set, followed[i]);
		for (int code = STATUS_MIN; found.redirect && !found.other && code <= STATUS_MAX;
			code++)
			found.other = code / 100 != 3 && status_set_has(&set, code);
	}
	status_custom.clear(&set);
	return found;
}

static bool expects_location(const json_t *monitor)
{
	const json_t *rule = monitor_header_rule(monitor, "Location");

	return rule != NULL && !json_is_true(json_object_get(rule, "absent"));
}

bool follow_can_succeed(const json_t *monitor)
{
	const struct accepted accepted = accepted_by(monitor);

	return !expects_location(monitor) && (!accepted.redirect || accepted.other);
}

/* expect.follow, or its default. */
static const json_t *follow_of(const json_t *monitor)
{
	if (monitor_is_given(json_object_get(monitor, "expect"), "follow"))
		return option_of(monitor, "expect", "follow");
	return json_boolean((text_same(member_text(monitor, "type"), "http") ||
				    member_text(monitor, "http") != NULL) &&
			    follow_can_succeed(monitor));
}

bool follow_is_on(const json_t *monitor)
{
	const json_t *follow = follow_of(monitor);

	return json_is_true(follow) || json_integer_value(follow) > 0;
}

bool follow_keeps_cookies(const json_t *monitor)
{
	if (monitor_is_given(json_object_get(monitor, "request"), "cookies"))
		return json_is_true(option_of(monitor, "request", "cookies"));
	return json_is_true(follow_of(monitor)) && !has_cookie_header(monitor);
}

static void fill_in_steps(json_t *monitor)
{
	json_t *steps = json_object_get(monitor, "steps"), *step;
	size_t i;

	if (!json_is_array(steps))
		return;
	steps = json_deep_copy(steps);
	json_array_foreach (steps, i, step) {
		json_t *expect = json_is_object(step) ? monitor_own_object(step, "expect") : NULL;
		if (expect != NULL && !monitor_is_given(expect, "follow"))
			json_object_set_new(expect, "follow", json_true());
	}
	json_object_set_new(monitor, "steps", steps);
}

void follow_fill_in(json_t *monitor, int kind)
{
	json_t *request;

	if (kind == CHECK_JOURNEY)
		fill_in_steps(monitor);
	if (kind == CHECK_HTTP && follow_keeps_cookies(monitor) &&
		(request = monitor_own_object(monitor, "request")) != NULL)
		json_object_set_new(request, "cookies", json_true());
}

/* Removes the option NAME from the object PART of OWNER, and PART if it has no other. */
static void remove_option(json_t *owner, const char *part, const char *name)
{
	json_t *options = json_object_get(owner, part);

	json_object_del(options, name);
	if (json_object_size(options) == 0)
		json_object_del(owner, part);
}

void follow_abridge(json_t *monitor, const struct monitor *m)
{
	const struct journey_step *steps = m->steps.item;

	/* Otherwise request.cookies would remain, and be rejected, when a user turns `follow` off
	 * again. */
	if (m->type == CHECK_HTTP && m->expect->follow == HOPS_MAX && m->request->cookies &&
		!has_cookie_header(monitor)) {
		json_object_set_new(json_object_get(monitor, "expect"), "follow", json_true());
		remove_option(monitor, "request", "cookies");
	}
	for (size_t i = 0; m->type == CHECK_JOURNEY && i < m->steps.n; i++) {
		json_t *step = json_array_get(json_object_get(monitor, "steps"), i);

		if (steps[i].expect.follow == HOPS_MAX)
			remove_option(step, "expect", "follow");
		else if (steps[i].expect.follow != UNSET)
			json_object_set_new(monitor_own_object(step, "expect"), "follow",
				json_integer(steps[i].expect.follow));
	}
}
