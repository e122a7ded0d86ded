// SPDX-License-Identifier: MIT
/*
 * A notification is the human-readable form of an outbox message. The first line states what is
 * wrong, for whom, and since when. Rows with the reason, the regions, the case, the memo and the
 * link follow. A notification has no markup: each channel type escapes and truncates it as its
 * receivers require.
 */
#ifndef QUORATE_NOTIFICATION_H
#define QUORATE_NOTIFICATION_H

#include "coordinator/explain/language.h"
#include "coordinator/messages/effect.h"
#include "proto/base/text.h"
#include "proto/schema/schema.h"

/* Notifications for customers omit probes, people and other customers. */
enum notification_audience : int { NOTIFICATION_FOR_OPERATORS, NOTIFICATION_FOR_CUSTOMERS };

/* A channel's settings for its notifications, from the keys `language`, `audience` and `text` of
 * its type. */
struct notification_style {
	enum notification_language language;
	enum notification_audience audience;
	/* A template for the whole text (notification_template.h); NULL: the default text. */
	char *text;
};
extern const char *const notification_languages[], *const notification_audiences[];
/* The rows of these two keys for the table of a channel type, whose struct has a notification_style
 * at OFFSET. */
// clang-format off
#define NOTIFICATION_STYLE_FIELDS(at) \
	{.name = "language", .type = FIELD_ENUM, .offset = (at) + offsetof(struct notification_style, language), \
		.names = notification_languages, .fallback = "\"en\"", .doc = "The language of the messages. A new channel of an organization defaults to the language of its sender, " \
			"or else of the organization."}, \
	{.name = "audience", .type = FIELD_ENUM, .offset = (at) + offsetof(struct notification_style, audience), \
		.names = notification_audiences, .fallback = "\"operator\"", \
		.doc = "For a customer, names of probes and people, internal addresses, memos and links are omitted, and so " \
			"are messages about probes and the coordinator."}

/* The row of the key `text`, for types whose receivers show the whole text. */
#define NOTIFICATION_TEXT_FIELD(at) \
	{.name = "text", .type = FIELD_STRING, .offset = (at) + offsetof(struct notification_style, text), .min = 1, \
		.max = NOTIFICATION_TEMPLATE_MAX_BYTES, .doc = "A template for the text of the messages."}
// clang-format on
#define NOTIFICATION_TEMPLATE_MAX_BYTES 65536

enum notification_mood { NOTIFICATION_BAD, NOTIFICATION_GOOD, NOTIFICATION_NEUTRAL };

struct notification_row {
	const char *label; /* static */
	char *text;        /* owned; only that of the memo may have several lines */
	bool is_optional;  /* it is left out if a receiver has no room for all rows */
};
#define NOTIFICATION_ROWS_MAX 27

/* An alert that a digest or a bundle lists. Only the fields that the list includes are set. */
struct notification_item {
	struct alert alert;
	const char *title; /* of its organization, if the digest has several; may be NULL */
	const char *event; /* its event in a digest, such as "opened"; NULL in a bundle */
	/* The number of alerts with this organization, reason or cause, if this item is the first
	 * of them in the digest; otherwise 0. */
	long long of_organization, of_reason, of_cause;
};

struct notification {
	enum notification_language language;
	enum notification_mood mood;
	enum message_effect effect;
	int64_t wall_ms;        /* when it happened */
	int64_t worded_wall_ms; /* when the notification was made; a message may have waited */
	/* The same for all messages about an alert, except for a tag such as [Recovered], which
	 * threads ignore (RFC 5256, 2.1). */
	char *subject;
	char *headline;
	struct notification_row row[NOTIFICATION_ROWS_MAX];
	size_t n;
	char *case_id;            /* "K7F-2QX"; NULL: the message is about no single alert */
	char *alert;              /* the alert's id; NULL if case_id is */
	char *url;                /* where to see more; NULL: there is no link */
	const char *url_label;    /* static */
	char *ack_url;            /* a link that lets anyone acknowledge the alert; NULL: none */
	const char *ack_label;    /* static */
	const char *repeated;     /* a note that the message may be a duplicate; NULL: it is not */
	json_t *message;          /* without the fields that the audience may not see */
	struct alert_event event; /* `message`, decoded */
	struct notification_item *items; /* the alerts that it lists */
	size_t n_items;
	const char *time_zone; /* of its organization; NULL: that of this machine */
	const char *title;     /* of its organization; NULL: that has none */
	bool spoken;           /* the text is for a call */
	bool for_customer;
	bool for_program;  /* its texts stay as released, since a program may parse them */
	bool is_short;     /* it is for an SMS or a call, and has no optional rows */
	bool comment_only; /* the alert has a new comment, and is unchanged otherwise */
	/* The rendered template of the channel, with marks around the values; NULL: no template
	 * applies. */
	char *own_text;
};

/* Whether MESSAGE has something for the audience of STYLE. */
bool notification_is_for(const struct alert_event *message, const struct notification_style *style);
/* Validates the template in STYLE, which belongs to the channel at PATH, and adds errors to
 * PROBLEMS. */
void notification_check_style(
	const struct notification_style *style, const char *path, struct problems *problems);
/* Defines the message filter, hears(), of a channel type whose options are a TYPE with a member
 * `style`. */
#define NOTIFICATION_HEARS(type)                                                                   \
	static bool hears(const void *options, const struct alert_event *message)                  \
	{                                                                                          \
		return notification_is_for(message, &((const type *)options)->style);              \
	}
/* The check() of such a channel type's option table. */
#define NOTIFICATION_CHECK(type)                                                                   \
	static void check_style(const void *options, const char *path, struct problems *problems)  \
	{                                                                                          \
		notification_check_style(&((const type *)options)->style, path, problems);         \
	}

struct registry;
/* For receivers that can be loud or silent. */
bool notification_is_loud(const struct notification *n);
/* A copy of DATA, an alert or a digest, with the "time_zone" and the "organization_title" of its
 * organization, if these are set. REGISTRY may be NULL. */
json_t *notification_with_zone(const json_t *data, struct registry *registry);
/* Writes WALL_MS to TEXT in ZONE, or in that of this machine if ZONE is NULL, and names the zone.
 * Returns TEXT. */
char *notification_time(char text[TEXT_SIZE], const char *zone, int64_t wall_ms);

/* Builds the notification for BODY, an outbox message. NULL: it has nothing for this audience. */
struct notification *notification_new(const char *body, const struct notification_style *style);
/* Like notification_new(), for a parsed MESSAGE. The notification may keep a reference to it. */
struct notification *notification_of(json_t *message, const struct notification_style *style);
/* Like notification_of(), for an SMS or a call. */
struct notification *notification_short_of(json_t *message, const struct notification_style *style);
/* The style for receivers that are programs. */
extern const struct notification_style notification_for_programs;
/* Adds the headers and the beginning of the failed response as rows, if N is about an open alert
 * that has one. Short messages have no space for it. */
void notification_add_response(struct notification *n);
void notification_free(struct notification *notification);
/* The mood that the color of NOTIFICATION shows. Every closed alert has a good mood, but only a
 * recovery is green. */
enum notification_mood notification_color(const struct notification *notification);
/* The subject for a receiver without threads, where that of a recovery need not repeat the failure.
 * The caller frees it. */
char *notification_title(const struct notification *notification);
/* Whether a receiver has room for TEXT. */
typedef bool (*notification_fits_fn)(const void *arg, const char *text);
/* A short text, including the reason, for receivers that show nothing else. For a message about
 * many alerts, it names as many as FITS permits, and at least one. The caller frees it. */
char *notification_brief(
	const struct notification *notification, notification_fits_fn fits, const void *arg);
/* Like notification_brief(), but returns NULL unless the text fits with every organization and
 * every reason. */
char *notification_brief_whole(
	const struct notification *notification, notification_fits_fn fits, const void *arg);
/* The spoken text of NOTIFICATION for a phone call, without a final period. It always names up to
 * three organizations. The caller frees it. */
char *phone_say_alert(const struct notification *notification);
/* The whole notification as lines of plain text; the caller frees it. */
char *notification_text(const struct notification *notification);

#endif
