// SPDX-License-Identifier: MIT
/*
 * "follow: true" means what a browser does: HOPS_MAX redirects, with cookies. It exists only in the
 * input form. Stored monitors and messages have the number and request.cookies, which every
 * released version reads, and in them a step without a number follows five. So probes of all
 * versions agree, and a stored monitor keeps its meaning in both directions.
 */
#include "proto/monitor/follow.h"

#include "proto/monitor/monitor_internal.h"

#include <strings.h>

static const json_t *option_of(const json_t *monitor, const char *part, const char *name)
{
	return json_object_get(json_object_get(monitor, part), name);
}

/* A monitor that states its cookies sends only those, unless it asks for the site's too. */
static bool has_cookie_header(const json_t *monitor)
{
	const char *name;
	json_t *value;

	json_object_foreach (
		json_object_get(json_object_get(monitor, "request"), "headers"), name, value)
		if (strcasecmp(name, "Cookie") == 0 && !json_is_null(value))
			return true;
	return false;
}

bool follow_is_on(const json_t *monitor)
{
	const json_t *follow = option_of(monitor, "expect", "follow");

	return json_is_true(follow) || json_integer_value(follow) > 0;
}

bool follow_keeps_cookies(const json_t *monitor)
{
	if (monitor_is_given(json_object_get(monitor, "request"), "cookies"))
		return json_is_true(option_of(monitor, "request", "cookies"));
	return json_is_true(option_of(monitor, "expect", "follow")) && !has_cookie_header(monitor);
}

bool follow_would_make_valid(const json_t *monitor)
{
	if (option_of(monitor, "expect", "follow") != NULL || !json_is_object(monitor))
		return false;
	json_t *copy = json_deep_copy(monitor);
	struct problems ignored = {0};
	struct monitor m;

	json_object_set_new(monitor_own_object(copy, "expect"), "follow", json_true());
	bool valid = monitor_decode(copy, SCHEMA_STRICT, "", &m, &ignored) == 0;
	monitor_clear(&m);
	json_decref(copy);
	return valid;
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
