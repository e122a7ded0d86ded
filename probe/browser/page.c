// SPDX-License-Identifier: MIT
#include "probe/browser/page.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "quorate/monitor.h"

#include <stdlib.h>

#define WIDTH  1280
#define HEIGHT 720

// clang-format off
static const char page_script[] = {
#embed "page.js" suffix(, 0)
};
// clang-format on

/* Returns a copy of the string at PATH in TAKE, or NULL. Releases TAKE. */
static char *extract_text(json_t *take, const char *path)
{
	char *text = mem_strdup(json_string_value(value_at(take, path)));
	json_decref(take);
	return text;
}

static void set_window(struct page *p, int width, int height, double scale)
{
	json_decref(driver_devtools(p->driver, "Emulation.setDeviceMetricsOverride",
		json_pack("{si si sf sb}", "width", width, "height", height, "deviceScaleFactor",
			scale, "mobile", false)));
}

/* Sites can recognize the probe as they do for other checks. An override without metadata would
 * turn the client hints off. */
static void set_user_agent(struct page *p)
{
	char *own = extract_text(
		driver_devtools(p->driver, "Browser.getVersion", json_object()), "userAgent");
	if (own != NULL)
		json_decref(driver_devtools(p->driver, "Emulation.setUserAgentOverride",
			json_pack("{ss+ s{ss ss ss ss sb}}", "userAgent", own,
				" quorate/" QUORATE_VERSION, "userAgentMetadata", "platform",
				"Linux", "platformVersion", "", "architecture", "", "model", "",
				"mobile", false)));
	free(own);
}

int page_init(struct page *p, struct driver *driver, const char *target)
{
	*p = (struct page){.driver = driver};
	p->frame = extract_text(
		driver_devtools(driver, "Page.getFrameTree", json_object()), "frameTree.frame.id");
	requests_init(&p->requests, p->frame, target);
	if (p->frame == NULL)
		return -1;
	set_window(p, WIDTH, HEIGHT, 1);
	set_user_agent(p);
	/* The page keeps running and painting when it has opened another tab. */
	json_decref(driver_devtools(
		driver, "Emulation.setFocusEmulationEnabled", json_pack("{sb}", "enabled", true)));
	return 0;
}

static void forget_document(struct page *p)
{
	mem_set(&p->methods, NULL);
	mem_set(&p->origin, NULL);
}

void page_clear(struct page *p)
{
	forget_document(p);
	requests_clear(&p->requests);
	free(p->frame);
	free(p->exception);
}

void page_follow_requests(struct page *p)
{
	json_t *log = driver_post(p->driver, "/se/log", json_pack("{ss}", "type", "performance"));
	for (size_t i = 0; i < json_array_size(log); i++) {
		json_t *entry = json_loads(
			value_text(json_array_get(log, i), "message", ""), JSON_ALLOW_NUL, NULL);
		requests_note(&p->requests, json_object_get(entry, "message"));
		json_decref(entry);
	}
	json_decref(log);
}

/* An entry is "URL LINE:COLUMN Uncaught ...". The URL is left out, because its query may be
 * confidential. */
void page_follow_exceptions(struct page *p)
{
	json_t *log = driver_post(p->driver, "/se/log", json_pack("{ss}", "type", "browser"));
	const char *found = NULL;
	for (size_t i = 0; found == NULL && i < json_array_size(log); i++)
		if (text_same(value_text(json_array_get(log, i), "source", ""), "javascript"))
			found = strstr(
				value_text(json_array_get(log, i), "message", ""), " Uncaught");
	if (found != NULL)
		mem_set(&p->exception, found + 1);
	json_decref(log);
}

/* ---- methods */

static json_t *call(struct page *p, const char *function, json_t *take_arguments)
{
	return driver_devtools(p->driver, "Runtime.callFunctionOn",
		json_pack("{ss ss so sb sb}", "objectId", p->methods, "functionDeclaration",
			function, "arguments", take_arguments, "returnByValue", true,
			"awaitPromise", true));
}

const char *page_origin(struct page *p)
{
	if (p->origin != NULL)
		return p->origin;
	json_t *world = driver_devtools(p->driver, "Page.createIsolatedWorld",
		json_pack("{ss ss}", "frameId", p->frame, "worldName", "quorate"));
	forget_document(p);
	if (world != NULL)
		p->methods = extract_text(
			driver_devtools(p->driver, "Runtime.evaluate",
				json_pack("{ss sO?}", "expression", page_script, "contextId",
					json_object_get(world, "executionContextId"))),
			"result.objectId");
	json_decref(world);
	/* No script can replace location.origin. */
	if (p->methods != NULL)
		p->origin = extract_text(
			call(p, "function () { return location.origin; }", json_array()),
			"result.value");
	return p->origin;
}

json_t *page_call(struct page *p, const char *method, json_t *take)
{
	json_t *arguments = json_pack("[{ss} {so}]", "value", method, "value", take);
	json_t *response = NULL, *value = NULL;
	if (page_origin(p) != NULL)
		response = call(p, "function (name, list) { return this[name](...list); }",
			json_incref(arguments));
	if (response == NULL)
		forget_document(p);
	else if (json_object_get(response, "exceptionDetails") == NULL)
		value = json_incref(value_at(response, "result.value"));
	json_decref(response);
	json_decref(arguments);
	return value;
}

/* A failure is not repeated, because the click may have had its effect. */
void page_click(struct page *p, int64_t x, int64_t y)
{
	json_t *moves = json_pack("[{ss sI sI si} {ss si} {ss si}]", "type", "pointerMove", "x",
		(json_int_t)x, "y", (json_int_t)y, "duration", 0, "type", "pointerDown", "button",
		0, "type", "pointerUp", "button", 0);
	json_decref(driver_post(p->driver, "/actions",
		json_pack("{s[{ss ss so}]}", "actions", "type", "pointer", "id", "mouse", "actions",
			moves)));
}

/* ---- measurements */

static int64_t time_us(const json_t *measures, const char *name)
{
	const json_t *ms = json_object_get(measures, name);
	return json_is_number(ms) ? (int64_t)(json_number_value(ms) * 1000) : UNSET;
}

void page_measure(struct page *p, struct browser_outcome *out)
{
	json_t *measures = page_call(p, "measures", json_array());
	out->first_byte_us = time_us(measures, "firstByte");
	out->largest_paint_us = time_us(measures, "largestPaint");
	if (measures != NULL)
		out->layout_shift = json_number_value(json_object_get(measures, "layoutShift"));
	json_decref(measures);
}

/* ---- the picture */

static void *decode_jpeg(const char *base64, size_t *size_bytes)
{
	size_t n = strlen(base64);
	if (n == 0 || n / 4 * 3 > PICTURE_MAX_BYTES)
		return NULL;
	unsigned char *jpeg = mem_alloc(n);
	ssize_t decoded = base64_decode(jpeg, base64, n);
	if (decoded <= 0) {
		free(jpeg);
		return NULL;
	}
	*size_bytes = (size_t)decoded;
	return jpeg;
}

void *page_picture(struct page *p, size_t *size_bytes)
{
	static const struct {
		int quality;
		double scale;
	} attempts[] = {{70, 1}, {35, 1}, {50, 0.5}, {20, 0.4}};
	void *jpeg = NULL;
	for (size_t i = 0; i < ARRAY_LEN(attempts) && jpeg == NULL; i++) {
		if (attempts[i].scale != 1)
			set_window(p, WIDTH, HEIGHT, attempts[i].scale);
		json_t *shot = driver_devtools(p->driver, "Page.captureScreenshot",
			json_pack("{ss si}", "format", "jpeg", "quality", attempts[i].quality));
		jpeg = decode_jpeg(value_text(shot, "data", ""), size_bytes);
		json_decref(shot);
	}
	return jpeg;
}
