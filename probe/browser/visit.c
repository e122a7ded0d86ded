// SPDX-License-Identifier: MIT
#include "probe/browser/visit.h"

#include "probe/browser/actions.h"
#include "probe/browser/headers.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/utf8.h"
#include "quorate/monitor.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* The probe's limits include the start of this program and the delivery of a message. */
#define START_MS    (BROWSER_START_MS - 5000)
#define EVIDENCE_MS (BROWSER_AFTERMATH_MS / 3)
#define PICTURE_MS  (BROWSER_AFTERMATH_MS - 1000)

/* A probe that has closed the connection wants nothing more, so a failure needs no handling. */
static void send_and_clear(int probe_fd, struct browser_message *m)
{
	if (browser_message_send(probe_fd, m, -1) == -1)
		log_debug("browser.unsent type=%c", m->type);
	browser_message_clear(m);
} // NOLINT(clang-analyzer-unix.Malloc): the analyzer loses the pointers in M's union

static struct browser_message new_outcome(void)
{
	return (struct browser_message){.type = BROWSER_OUTCOME,
		.outcome = {.end = BROWSER_END_BROKEN,
			.first_byte_us = UNSET,
			.largest_paint_us = UNSET,
			.layout_shift = UNSET}};
}

void visit_decline(int probe_fd, const char *format, ...)
{
	struct browser_message m = new_outcome();
	char text[BROWSER_TEXT_MAX_BYTES];
	va_list args;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	log_error("browser.declined error=%s", log_quote(text));
	m.outcome.detail = utf8_clean(text, strlen(text), sizeof(text));
	send_and_clear(probe_fd, &m);
}

static bool machine_is_busy(void)
{
	double load;
	return getloadavg(&load, 1) == 1 && load > (double)sysconf(_SC_NPROCESSORS_ONLN);
}

static bool has_secret(const struct browser_order *order, const char *text)
{
	const struct browser_action *a = order->actions.item;
	const struct browser_header *header = order->headers.item;
	for (size_t i = 0; i < order->actions.n; i++) {
		const struct browser_field *field = a[i].fill.item;
		for (size_t k = 0; k < a[i].fill.n; k++)
			if (field[k].is_secret && strcasestr(text, field[k].value) != NULL)
				return true;
	}
	for (size_t i = 0; i < order->headers.n; i++)
		if (header[i].is_secret && strcasestr(text, header[i].value) != NULL)
			return true;
	return false;
}

static bool shows_secret(const struct browser_order *order, const json_t *shown)
{
	return has_secret(order, value_text(shown, "text", "")) ||
	       has_secret(order, value_text(shown, "values", "")) ||
	       json_is_true(json_object_get(shown, "hasSecretField"));
}

/* The probe redacts whole secrets, but not one that was cut off. */
static char *shown_exception(const struct browser_order *order, const char *exception)
{
	if (exception == NULL)
		return NULL;
	if (has_secret(order, exception))
		return mem_strdup("Uncaught exception, whose message has a secret");
	return utf8_clean(exception, strcspn(exception, "\n"), BROWSER_TEXT_MAX_BYTES);
}

static void move_failures(struct requests *from, struct browser_outcome *to)
{
	to->failures.item =
		memcpy(mem_alloc(sizeof(from->failures)), from->failures, sizeof(from->failures));
	to->failures.n = from->n_failures;
	from->n_failures = 0;
}

/* Adds the evidence to OUT. Returns whether a picture is wanted, and would show no secret. */
static bool inspect(
	struct page *page, const struct browser_order *order, struct browser_outcome *out)
{
	bool has_failed = out->end != BROWSER_END_DONE;
	bool is_wanted = order->picture == PICTURE_ALWAYS ||
			 (order->picture == PICTURE_OF_FAILURE && has_failed);
	json_t *shown = NULL;
	for (int i = 0; i < 3 && shown == NULL && (has_failed || is_wanted); i++)
		shown = page_call(page, "shown", json_array());
	page_follow_requests(page);
	page_follow_exceptions(page);
	const char *text = value_text(shown, "text", "");
	if (has_failed)
		requests_give_up(&page->requests);
	if (has_failed && text[0] != '\0' && out->end != BROWSER_END_NOT_LOADED)
		out->excerpt = utf8_clean(text, strlen(text), BROWSER_TEXT_MAX_BYTES);
	out->exception = shown_exception(order, page->exception);
	move_failures(&page->requests, out);
	/* A page that does not respond gives no picture either. */
	is_wanted = is_wanted && shown != NULL && !shows_secret(order, shown);
	json_decref(shown);
	return is_wanted;
}

static void visit_page(
	struct page *page, const struct browser_order *order, bool is_busy, int probe_fd)
{
	struct browser_message m = new_outcome();
	m.outcome.busy = is_busy;
	actions_perform(page, order, &m.outcome);
	int64_t ended_at_ms = clock_now_ms();
	driver_set_deadline(page->driver, ended_at_ms + EVIDENCE_MS);
	bool takes_picture = inspect(page, order, &m.outcome);
	send_and_clear(probe_fd, &m);
	driver_set_deadline(page->driver, ended_at_ms + PICTURE_MS);
	m.type = BROWSER_PICTURE;
	if (takes_picture && (m.picture.jpeg = page_picture(page, &m.picture.size_bytes)) != NULL)
		send_and_clear(probe_fd, &m);
}

/* Returns the browser's version; or NULL, after it has declined the order. */
static const char *start(struct page *page, struct driver *driver,
	const struct browser_order *order, const char *extension, int proxy_port, int probe_fd)
{
	const struct browser_action *first = order->actions.item;
	const char *target = order->actions.n > 0 && first->url != NULL ? first->url : "";
	driver_set_deadline(driver, clock_now_ms() + START_MS);
	const char *version = driver_open(driver, proxy_port, order->verify, extension);
	if (version != NULL && extension != NULL &&
		(*target == '\0' || headers_start(driver, order) == -1))
		visit_decline(probe_fd,
			"%s did not accept request.headers: a value has a line break, or a policy forbids extensions",
			version);
	else if (version == NULL || page_init(page, driver, target) == -1)
		visit_decline(probe_fd, "the browser did not start: %s", driver_error(driver));
	else
		return version;
	return NULL;
}

void visit_run(
	const struct browser_order *order, struct driver *driver, int proxy_port, int probe_fd)
{
	bool is_busy = machine_is_busy(); /* before the browser adds its own load */
	struct page page = {0};
	char *extension = NULL;
	if (order->headers.n > 0 && (extension = headers_extension_new()) == NULL) {
		visit_decline(probe_fd, "the extension for request.headers cannot be written: %s",
			strerror(errno));
		return;
	}
	const char *version = start(&page, driver, order, extension, proxy_port, probe_fd);
	if (version != NULL) {
		struct browser_message ready = {
			.type = BROWSER_READY, .ready = {mem_strdup(version)}};
		send_and_clear(probe_fd, &ready);
		visit_page(&page, order, is_busy, probe_fd);
	}
	page_clear(&page);
	headers_extension_free(extension);
}
