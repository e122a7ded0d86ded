// SPDX-License-Identifier: MIT
/*
 * A notification of Uptime Kuma as a channel. The coordinator rejects a whole file for one invalid
 * channel, and its schemas are not in this program, so each key has the form that it accepts here.
 * No value of a notification is ever quoted in the report.
 */
#include "cli/import/kuma_internal.h"

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/percent.h"
#include "quorate/limits.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

#define RECIPIENTS_MAX    50    /* of an email channel */
#define SETTING_MAX_BYTES 16384 /* more than any key accepts */
#define NAMES_MAX_BYTES   1024  /* of the settings that the report lists */

/* POSIX extended regular expressions for whole values. */
#define HOST    "([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+\\])"
#define PORT    "(:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}))?"
#define ORIGIN  "https?://([^/?#@[:space:]]+@)?" HOST PORT
#define ANY_URL ORIGIN "([/?][^[:space:][:cntrl:]]*)?"
#define SERVER  "https?://" HOST PORT "(/[^?#[:space:][:cntrl:]]*)?"
#define TOKEN   "[^[:space:]]+"
#define LINE    "[^[:cntrl:]]+"
#define ADDRESS "[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9.-]+"
#define PHONE   "\\+[1-9][0-9]{6,14}"

enum {
	KEY_SECRET = 1,
	KEY_OPTIONAL = 2,
	KEY_LIST = 4,  /* the value is a list with commas */
	KEY_NUMBER = 8 /* the value is an integer */
};

struct key {
	const char *from, *to; /* the setting in Uptime Kuma, and the key of the channel */
	const char *form;
	size_t max_bytes;
	int flags;
};

/* The settings of a notification. Each one that is read is removed from `rest`. */
struct settings {
	struct import *im;
	json_t *all, *rest;
	json_t *channel;
	const char *why; /* why there can be no channel; NULL: there can be one */
};

static const char *read_setting(struct settings *s, const char *name)
{
	const char *text = value_text(s->all, name, "");

	json_object_del(s->rest, name);
	if (strlen(text) <= SETTING_MAX_BYTES)
		return text;
	s->why = "one of its settings is longer than 16 KiB";
	return "";
}

static bool read_flag_setting(struct settings *s, const char *name)
{
	json_object_del(s->rest, name);
	return import_flag(json_object_get(s->all, name)) == 1;
}

/* Replaces the setting NAME by TEXT, and frees TEXT. */
static void rewrite(struct settings *s, const char *name, char *text)
{
	json_object_set_new(s->all, name, json_string(text));
	mem_free_secret(text);
}

/* ---- providers whose settings need more than a table */

static void prepare_discord(struct settings *s)
{
	const char *kind = read_setting(s, "discordChannelType"),
		   *url = read_setting(s, "discordWebhookUrl");

	if (strcmp(kind, "createNewForumPost") == 0)
		s->why = "a channel cannot create forum posts; it can write to one post";
	if (strcmp(kind, "postToThread") == 0)
		rewrite(s, "discordWebhookUrl",
			mem_printf("%s%cthread_id=%s", url, strchr(url, '?') ? '&' : '?',
				read_setting(s, "threadId")));
}

static void append_escaped(char **url, const char *text, char end)
{
	char *escaped = percent_encode(text);

	mem_append(url, "%s%c", escaped, end);
	free(escaped);
}

/* The topic, and a login with a password, are parts of the URL. */
static void prepare_ntfy(struct settings *s)
{
	const char *server = read_setting(s, "ntfyserverurl"), *host = url_after_scheme(server),
		   *method = read_setting(s, "ntfyAuthenticationMethod");

	if (strcmp(method, "accessToken") != 0)
		json_object_del(s->all, "ntfyaccesstoken");
	if (!*server || !url_is_http(server))
		return;
	char *url = mem_strndup(server, (size_t)(host - server));
	if (strcmp(method, "usernamePassword") == 0) {
		append_escaped(&url, read_setting(s, "ntfyusername"), ':');
		append_escaped(&url, read_setting(s, "ntfypassword"), '@');
	}
	mem_append(&url, "%s%s%s", host, server[strlen(server) - 1] == '/' ? "" : "/",
		read_setting(s, "ntfytopic"));
	rewrite(s, "ntfyserverurl", url);
}

static void prepare_pushover(struct settings *s)
{
	static const char *const fields[][2] = {{"pushoverapptoken", "token"},
		{"pushoveruserkey", "user"}, {"pushoverdevice", "device"},
		{"pushoversounds", "sound"}};
	json_t *body = json_object();

	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		if (*read_setting(s, fields[i][0]))
			json_object_set_new(
				body, fields[i][1], json_string(read_setting(s, fields[i][0])));
	/* Only an emergency repeats until it is confirmed. Other priorities follow the alert. */
	if (strcmp(value_text(s->all, "pushoverpriority", ""), "2") == 0) {
		json_object_del(s->rest, "pushoverpriority");
		json_object_update_new(body,
			json_pack("{s:i, s:i, s:i}", "priority", 2, "retry", 30, "expire", 3600));
	}
	if (!json_object_get(body, "token") || !json_object_get(body, "user"))
		s->why = "its token or its user key is missing";
	rewrite(s, "pushoverapptoken", dump_json(body, JSON_COMPACT));
	rewrite(s, "url", mem_strdup("https://api.pushover.net/1/messages.json"));
	json_object_set_new(s->channel, "format", json_string("pushover"));
	json_decref(body);
}

static void prepare_teams(struct settings *s)
{
	if (strstr(value_text(s->all, "webhookUrl", ""), ".webhook.office.com/"))
		import_report_field(s->im, IMPORT_APPROXIMATED, "notification: teams", "teams",
			"Microsoft has retired the URLs at webhook.office.com; create a workflow in Teams, "
			"and put its URL into the channel's secret");
}

static void remove_separators(struct settings *s, const char *name)
{
	char *number = mem_strdup(value_text(s->all, name, "")), *to = number;

	for (const char *c = number; *c; c++)
		if (!strchr(" -()", *c))
			*to++ = *c;
	*to = '\0';
	rewrite(s, name, number);
}

static void prepare_twilio(struct settings *s)
{
	remove_separators(s, "twilioToNumber");
	remove_separators(s, "twilioFromNumber");
	if (*read_setting(s, "twilioApiKey"))
		s->why = "it uses an API key; an sms channel needs the account's auth token";
}

static void prepare_webhook(struct settings *s)
{
	json_t *headers = json_loads(value_text(s->all, "webhookAdditionalHeaders", ""), 0, NULL),
	       *value;
	const char *name;

	json_object_foreach (headers, name, value)
		if (!import_is_plain_header(name))
			s->why =
				"its headers may be credentials, and a header cannot refer to a secret; "
				"a channel in coordinator.yml can have them";
	json_decref(headers);
	if (strcmp(read_setting(s, "httpMethod"), "get") == 0)
		s->why = "a webhook cannot use the method GET";
	if (!s->why)
		import_report_field(s->im, IMPORT_APPROXIMATED, "notification: webhook", NULL,
			"the receiver gets the JSON of quorate, not that of Uptime Kuma; "
			"adapt the receiver, or give the channel a body");
}

/* Appends the addresses in LIST, such as `"Doe, J." <j@example.com>, k@example.com`, with
 * commas. */
static void append_addresses(char **out, const char *list)
{
	while (*list) {
		size_t n = strcspn(list, " \t,;<>\"");

		if (memchr(list, '@', n))
			mem_append(out, "%s%.*s", **out ? "," : "", (int)n, list);
		list += n;
		if (*list == '"' && strchr(list + 1, '"'))
			list = strchr(list + 1, '"');
		list += *list != '\0';
	}
}

static void prepare_smtp(struct settings *s)
{
	char *to = mem_strdup(""), *from = mem_strdup("");
	const char *host = read_setting(s, "smtpHost"), *tls = "starttls";
	bool has_user = *read_setting(s, "smtpUsername"),
	     implicit = read_flag_setting(s, "smtpSecure");

	if (has_user != (*read_setting(s, "smtpPassword") != '\0'))
		s->why = "a login needs a user and a password";
	if (implicit)
		tls = "implicit";
	else if (read_flag_setting(s, "smtpIgnoreSTARTTLS") && !has_user)
		tls = "none";
	else
		import_report_field(s->im, IMPORT_APPROXIMATED, "notification: smtp", "tls",
			"STARTTLS is required; for a server without it, set 'tls: none'");
	json_object_set_new(s->channel, "tls", json_string(tls));
	char *server = mem_printf(strchr(host, ':') ? "[%s]:%s" : "%s:%s", host,
		*read_setting(s, "smtpPort") ? read_setting(s, "smtpPort")
		: implicit                   ? "465"
					     : "587");
	rewrite(s, "smtpHost", server);
	append_addresses(&to, read_setting(s, "smtpTo"));
	append_addresses(&to, read_setting(s, "smtpCC"));
	append_addresses(&to, read_setting(s, "smtpBCC"));
	if (*read_setting(s, "smtpBCC"))
		import_report_field(s->im, IMPORT_APPROXIMATED, "notification: smtp", "email",
			"blind copies become recipients that the others can see");
	rewrite(s, "smtpTo", to);
	append_addresses(
		&from, read_setting(s, *read_setting(s, "smtpFrom") ? "smtpFrom" : "smtpUsername"));
	rewrite(s, "smtpFrom", from);
}

/* ---- the table */

#define KEYS_MAX 5

// clang-format off
#define URL_KEY(from, to) {from, to, ANY_URL, 2048, KEY_SECRET}
static const struct provider {
	const char *type; /* in Uptime Kuma */
	void (*prepare)(struct settings *s);
	struct key keys[KEYS_MAX + 1]; /* the first one selects the type of the channel */
} providers[] = {
	{"slack", NULL, {URL_KEY("slackwebhookURL", "slack")}},
	{"mattermost", NULL, {URL_KEY("mattermostWebhookUrl", "mattermost")}},
	{"discord", prepare_discord, {URL_KEY("discordWebhookUrl", "discord")}},
	{"teams", prepare_teams, {URL_KEY("webhookUrl", "teams")}},
	{"GoogleChat", NULL, {URL_KEY("googleChatWebhookURL", "google_chat")}},
	{"webhook", prepare_webhook, {URL_KEY("webhookURL", "webhook")}},
	{"pushover", prepare_pushover, {
		URL_KEY("url", "webhook"),
		{"pushoverapptoken", "body", "[{][^{]*", 2048, KEY_SECRET}}},
	{"telegram", NULL, {
		{"telegramBotToken", "telegram", "[0-9]+:[A-Za-z0-9_-]+", 256, KEY_SECRET},
		{"telegramChatID", "to", "-?[0-9]+|@[A-Za-z0-9_]+", 64, 0},
		{"telegramMessageThreadID", "topic", "[1-9][0-9]*", 9, KEY_OPTIONAL | KEY_NUMBER},
		{"telegramServerUrl", "api_url", SERVER, 2048, KEY_OPTIONAL}}},
	{"matrix", NULL, {
		{"accessToken", "matrix", TOKEN, 2048, KEY_SECRET},
		{"homeserverUrl", "server_url", SERVER, 2048, 0},
		{"internalRoomId", "room_id", "!" TOKEN, 255, 0}}},
	{"ntfy", prepare_ntfy, {
		{"ntfyserverurl", "ntfy", ORIGIN "(/[^/?#[:space:][:cntrl:]]+)*/[A-Za-z0-9_-]{1,64}", 2048, KEY_SECRET},
		{"ntfyaccesstoken", "token", TOKEN, 256, KEY_SECRET | KEY_OPTIONAL}}},
	{"gotify", NULL, {
		{"gotifyapplicationToken", "gotify", TOKEN, 1024, KEY_SECRET},
		{"gotifyserverurl", "server_url", SERVER, 2048, 0}}},
	{"line", NULL, {
		{"lineChannelAccessToken", "line", TOKEN, 1024, KEY_SECRET},
		{"lineUserID", "to", TOKEN, 64, 0}}},
	{"PagerDuty", NULL, {
		{"pagerdutyIntegrationKey", "pagerduty", "[A-Za-z0-9]{32}", 32, KEY_SECRET},
		{"pagerdutyIntegrationUrl", "events_url", ANY_URL, 2048, KEY_SECRET | KEY_OPTIONAL}}},
	{"twilio", prepare_twilio, {
		{"twilioToNumber", "sms", PHONE, 16, KEY_SECRET | KEY_LIST},
		{"twilioFromNumber", "from", PHONE, 16, 0},
		{"twilioAccountSID", "account", "AC[0-9A-Fa-f]{32}", 34, KEY_SECRET},
		{"twilioAuthToken", "token", TOKEN, 128, KEY_SECRET}}},
	{"smtp", prepare_smtp, {
		{"smtpTo", "email", ADDRESS, 254, KEY_SECRET | KEY_LIST},
		{"smtpFrom", "from", ADDRESS, 254, 0},
		{"smtpHost", "server", HOST PORT, 300, 0},
		/* Some providers use a token as the user name. */
		{"smtpUsername", "user", LINE, 320, KEY_SECRET | KEY_OPTIONAL},
		{"smtpPassword", "password", LINE, 1023, KEY_SECRET | KEY_OPTIONAL}}},
};
// clang-format on

/* ---- keys */

static bool has_form(const struct key *key, const char *text)
{
	char *whole = mem_printf("^(%s)$", key->form);
	regex_t regex;

	ensure(regcomp(&regex, whole, REG_EXTENDED | REG_NOSUB) == 0);
	bool matches = strlen(text) <= key->max_bytes && regexec(&regex, text, 0, NULL, 0) == 0;
	regfree(&regex);
	free(whole);
	return matches;
}

static bool is_too_short(const struct key *key, const char *text)
{
	return (key->flags & KEY_SECRET) && strlen(text) < SECRET_VALUE_MIN_BYTES &&
	       strcmp(key->to, "user") != 0;
}

/* The values of KEY as a new list of strings, or NULL if the channel would not accept them. */
static json_t *values_of(struct settings *s, const struct key *key)
{
	const char *text = read_setting(s, key->from);
	json_t *values = json_array();
	bool valid = *text || (key->flags & KEY_OPTIONAL);

	while (valid && *text) {
		size_t n = strcspn(text, key->flags & KEY_LIST ? "," : "");
		char *one = mem_strndup(text, n);

		valid = has_form(key, one) && !is_too_short(key, one) &&
			json_array_size(values) < (strcmp(key->to, "email") ? 1 : RECIPIENTS_MAX);
		json_array_append_new(values, json_string(one));
		mem_free_secret(one);
		text += n + (text[n] != '\0');
	}
	if (valid)
		return values;
	json_decref(values);
	return NULL;
}

static void set_key(struct settings *s, json_t *channel, const struct key *key, json_t *values)
{
	json_t *value, *secret;
	size_t i;

	json_array_foreach (values, i, value) {
		const char *text = json_string_value(value);

		if (key->flags & KEY_NUMBER)
			json_array_set_new(values, i, json_integer(strtol(text, NULL, 10)));
		else if ((key->flags & KEY_SECRET) &&
			 (secret = import_secret(s->im, key->to, text)))
			json_array_set_new(values, i, secret);
	}
	if (json_array_size(values) > 0)
		json_object_set(channel, key->to,
			key->flags & KEY_LIST ? values : json_array_get(values, 0));
}

static void report_rest(const struct settings *s, const char *field)
{
	static const char *const general[] = {
		"id", "name", "type", "active", "userId", "isDefault", "applyExisting", NULL};
	char *names = mem_strdup("");
	const char *name;
	json_t *value;

	json_object_foreach (s->rest, name, value)
		if (!import_is_empty(value) && !json_is_false(value) &&
			name_index(general, name, -1) == -1 && strlen(names) < NAMES_MAX_BYTES)
			mem_append(&names, "%s%s", *names ? ", " : "", name);
	if (*names)
		import_report_field(s->im, IMPORT_APPROXIMATED, field, NULL,
			"these settings are not imported: %s", names);
	free(names);
}

/* Uptime Kuma stores what was pasted, and its libraries ignore blanks around it. In a password,
 * they may be intended. */
static void trim_settings(json_t *all)
{
	const char *name;
	json_t *value;

	json_object_foreach (all, name, value) {
		const char *text = json_string_value(value);

		if (!text || strcasestr(name, "password"))
			continue;
		text += strspn(text, " \t");
		size_t n = strlen(text);
		while (n > 0 && strchr(" \t\r\n", text[n - 1]))
			n--;
		json_object_set_new(all, name, json_stringn(text, n));
	}
}

/* All keys are validated before the first secret is made, so that a rejection leaves none
 * behind. */
static json_t *convert(struct settings *s, const struct provider *provider, const char *field)
{
	json_t *values = json_array(), *channel = NULL;
	const struct key *keys = provider->keys, *wrong = NULL;

	trim_settings(s->all);
	if (provider->prepare)
		provider->prepare(s);
	for (size_t i = 0; keys[i].from && !wrong; i++)
		if (json_array_append_new(values, values_of(s, &keys[i])) == -1)
			wrong = &keys[i];
	if (s->why) {
		import_report_field(s->im, IMPORT_IMPOSSIBLE, field, NULL, "%s", s->why);
	} else if (wrong) {
		import_report_field(s->im, IMPORT_IMPOSSIBLE, field, NULL,
			"%s is missing, or is not valid as the key '%s' of a channel", wrong->from,
			wrong->to);
	} else {
		channel = json_object();
		for (size_t i = 0; keys[i].from; i++)
			set_key(s, channel, &keys[i], json_array_get(values, i));
		json_object_update(channel, s->channel);
		import_report_field(s->im, IMPORT_MAPPED, field, "channels", "%s", keys[0].to);
		report_rest(s, field);
	}
	json_decref(values);
	return channel;
}

json_t *kuma_channel(struct import *im, const json_t *config)
{
	struct settings s = {.im = im,
		.all = json_deep_copy(config),
		.rest = json_deep_copy(config),
		.channel = json_object()};
	const char *type = member_text_or_empty(config, "type");
	char *field = mem_printf("notification: %s", *type ? type : "?");
	json_t *channel = NULL;
	size_t i = 0;

	while (i < ARRAY_LEN(providers) && strcmp(providers[i].type, type) != 0)
		i++;
	if (i < ARRAY_LEN(providers))
		channel = convert(&s, &providers[i], field);
	else
		import_report_field(im, IMPORT_IMPOSSIBLE, field, NULL,
			"quorate has no channel of this type; a webhook with a custom body may reach the service");
	json_decref(s.all);
	json_decref(s.rest);
	json_decref(s.channel);
	free(field);
	return channel;
}
