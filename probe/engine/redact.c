// SPDX-License-Identifier: MIT
#include "probe/engine/redact.h"

#include "proto/base/encoding.h"
#include "proto/base/mem.h"
#include "proto/base/needles.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"
#include "proto/monitor/monitor_keys.h"
#include "proto/percent.h"
#include "quorate/limits.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define WHOLE_MIN 8 /* shortest request body that is looked for as a whole, if it is no secret */

/* ---- what is looked for */

static void add_needle(struct needles *needles, const char *text, size_t n, size_t window)
{
	if (n >= SECRET_VALUE_MIN_BYTES)
		needles_add(needles, text, n, window);
}

/* Adds "user:password", and the password alone, from the ENCODED credentials of Basic
 * authentication. */
static void add_basic(struct needles *needles, const char *encoded)
{
	size_t room = strlen(encoded) + 1;
	char *decoded = mem_alloc(room);
	size_t n = base64_decode_prefix(decoded, encoded);
	const char *colon = memchr(decoded, ':', n);
	if (colon != NULL) {
		size_t at = (size_t)(colon - decoded) + 1;
		add_needle(needles, decoded, n, NEEDLE_WINDOW);
		add_needle(needles, colon + 1, n - at, NEEDLE_WINDOW);
	}
	explicit_bzero(decoded, room);
	free(decoded);
}

/* Adds VALUE without the name of its scheme, since a page may show the word "Bearer". */
static void add_value(struct needles *needles, const char *value)
{
	static const char *const schemes[] = {"Basic ", "Bearer ", "Token ", "ApiKey "};
	for (size_t i = 0; i < ARRAY_LEN(schemes); i++) {
		size_t n = strlen(schemes[i]);
		if (strncasecmp(value, schemes[i], n) != 0)
			continue;
		if (i == 0)
			add_basic(needles, value + n);
		value += n;
		break;
	}
	add_needle(needles, value, strlen(value), NEEDLE_WINDOW);
}

static bool is_sensitive(const struct credential_place *at)
{
	const char *const *name = at->field->sensitive;
	while (name != NULL && *name != NULL && strcasecmp(*name, at->member) != 0)
		name++;
	return name != NULL && *name != NULL;
}

static void collect(void *arg, const struct credential_place *at)
{
	struct needles *needles = arg;
	const char *value = *at->value;
	/* The key of a client certificate is never sent, and parts of its PEM text occur in every
	 * certificate. */
	if (value == NULL || strcmp(at->field->name, "client_certificate") == 0)
		return;
	if (at->secret != NULL || (at->field->flags & FIELD_SECRET) != 0 ||
		(at->member != NULL && is_sensitive(at)))
		add_value(needles, value);
	else if (at->member == NULL && strlen(value) >= WHOLE_MIN)
		add_needle(needles, value, strlen(value), strlen(value));
}

/* Adds the text in which Basic authentication sends user and password. */
static void add_login(struct needles *needles, const struct auth *auth)
{
	if (auth->user == NULL || auth->password.value == NULL)
		return;
	char *login = mem_printf("%s:%s", auth->user, auth->password.value);
	size_t n = strlen(login);
	char *sent = mem_alloc(BASE64_SIZE(n));
	base64_encode(sent, login, n);
	add_needle(needles, sent, strlen(sent), NEEDLE_WINDOW);
	explicit_bzero(sent, BASE64_SIZE(n));
	explicit_bzero(login, n);
	free(sent);
	free(login);
}

/* A site may put the whole URL into base64. */
static void add_url_secrets(struct needles *needles, const struct pairs *secrets)
{
	for (size_t i = 0; i < secrets->n; i++) {
		char *sent =
			percent_encode_once(secrets->item[i].value ? secrets->item[i].value : "");

		if (strchr(sent, '%'))
			add_needle(needles, sent, strlen(sent), strlen(sent));
		mem_free_secret(sent);
	}
}

static struct needles collect_all(
	const struct monitor *m, const struct strings *learned, enum key_search search)
{
	struct needles needles = {};

	monitor_each_credential(m, "", collect, &needles);
	add_login(&needles, &m->request->auth);
	add_url_secrets(&needles, &m->request->url_secrets);
	monitor_add_url_keys(&needles, m, search);
	for (size_t i = 0; i < learned->n; i++)
		add_value(&needles, learned->item[i]);
	return needles;
}

/* ---- every text of a result */

static void redact_text(const struct needles *needles, char **text, size_t max_bytes)
{
	char *shown = *text != NULL ? needles_hide(needles, *text) : NULL;

	if (shown == NULL)
		return;
	shown[strnlen(shown, max_bytes)] = '\0';
	mem_free_secret(*text);
	*text = utf8_trim(shown);
}

static void redact_object(const struct needles *needles, const struct schema *schema, void *object)
{
	for (size_t i = 0; i < schema->n_fields; i++) {
		const struct field *f = &schema->fields[i];
		void *value = (char *)object + f->offset;
		const struct list *list = value;
		if (f->type == FIELD_STRING)
			redact_text(needles, value, (size_t)f->max);
		else if (f->type == FIELD_OBJECT)
			redact_object(needles, f->sub, value);
		for (size_t k = 0; f->type == FIELD_LIST && k < list->n; k++)
			redact_object(needles, f->sub, (char *)list->item + k * f->sub->size_bytes);
	}
}

void redact_result(struct result *result, const struct monitor *m, const struct strings *learned)
{
	struct needles needles = collect_all(m, learned, KEYS_IN_RESULTS);
	if (needles.n > 0)
		redact_object(&needles, &result_schema, result);
	needles_clear(&needles);
}

/* Takes NEEDLES. */
static void redact_with(struct needles needles, char **text)
{
	redact_text(&needles, text, strlen(*text) + sizeof("[redacted]"));
	needles_clear(&needles);
}

void redact_words(char **text, const struct monitor *m, const struct strings *learned)
{
	redact_with(collect_all(m, learned, KEYS_IN_RESULTS), text);
}

void redact_guessable(char **text, const struct monitor *m)
{
	redact_with(collect_all(m, &(struct strings){}, KEYS_GUESSABLE), text);
}

/* A short value may be an ordinary word, unless the request has it in its URL. */
static void collect_secret(void *needles, const struct credential_place *at)
{
	size_t n = at->secret != NULL && *at->value != NULL ? strlen(*at->value) : 0;

	if (n >= WHOLE_MIN || (n > 0 && strcmp(at->field->name, "url_secrets") == 0))
		needles_add(needles, *at->value, n, n + NEEDLE_WINDOW); /* only as a whole */
}

bool redact_finds_secret(const struct monitor *m, const char *text)
{
	struct needles needles = {};

	monitor_each_credential(m, "", collect_secret, &needles);
	char *hidden = needles_hide(&needles, text);

	needles_clear(&needles);
	free(hidden);
	return hidden != NULL;
}
