// SPDX-License-Identifier: MIT
/* What messages and digests say about certificates, and about alerts that have become critical. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/messages/notification.h"
#include "coordinator/notify/digest/digest.h"
#include "proto/base/mem.h"
#include "tests/unit/alert_kit.h"

#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX 8

#define CERTIFICATE(fingerprint, name, at, more)                                                   \
	"'kind':'certificate','certificate':{'fingerprint':'" fingerprint "','name':'" name        \
	"'," more "'expires_at':'" at "'}"
#define AT(at)   CERTIFICATE("1", "*.shop.test", at, "")
#define WILDCARD AT("2027-01-03T20:00:00Z")
#define LATER    CERTIFICATE("2", "wiki.test", "2027-01-10T12:00:00Z", "")
#define LONE                                                                                       \
	CERTIFICATE("3", "proxy.test", "2026-12-29T15:30:00Z", "'region':'osaka',")                \
	",'reason':{'unconfirmed':true}"
#define CRITICAL ",'severity':'critical'"
#define WARNING  ",'severity':'warning'"
#define WORSE    CRITICAL ",'opening':{'at':'2026-12-20T00:00:00Z','severity':'warning'}"

struct message {
	const char *type, *monitor, *members;
};

static char *body_of(const struct message *m)
{
	char *body = mem_printf(
		"{'type':'alert.%s','timestamp':'2026-12-29T12:00:00Z','data':{'case':'K','monitor':{'name':'%s'},%s}}",
		m->type, m->monitor, m->members);

	for (char *c = body; *c; c++)
		*c = *c == '\'' ? '"' : *c;
	return body;
}

/* Takes BODY. */
static struct notification *notification_in(char *body, int language, int audience)
{
	struct notification *b =
		notification_new(body, &(struct notification_style){language, audience, NULL});

	free(body);
	assert_non_null(b);
	return b;
}

static void test_headlines(void **state)
{
	static const struct {
		const char *members, *headline[NOTIFICATION_LANGUAGES];
	} table[] = {
		{WILDCARD, {"The certificate of shop expires in 5 days, on 3 January",
				   "shopの証明書はあと5日で、1月3日に有効期限が切れます"}},
		{WILDCARD ",'time_zone':'Asia/Tokyo'",
			{"The certificate of shop expires in 5 days, on 4 January"}},
		{AT("2026-12-31T12:00:00Z"),
			{"The certificate of shop expires in 2 days, on 31 December"}},
		{AT("2026-12-31T11:59:59Z"),
			{"The certificate of shop expires in 47 hours, on 31 December"}},
		{AT("2026-12-29T12:01:00Z"),
			{"The certificate of shop expires in 1 minute, on 29 December"}},
		{AT("2026-12-29T12:00:59Z"),
			{"The certificate of shop expires in 59 seconds, on 29 December",
				"shopの証明書はあと59秒で、12月29日に有効期限が切れます"}},
		{AT("2026-12-29T12:00:00Z"),
			{"The certificate of shop expired on 29 December",
				"shopの証明書は12月29日に有効期限が切れました"}},
		{AT("2025-03-01T12:00:00Z"),
			{"The certificate of shop expired on 1 March 2025",
				"shopの証明書は2025年3月1日に有効期限が切れました"}},
		{LONE, {"The certificate of shop expires in 3 hours, on 29 December (seen only from osaka)",
			       "shopの証明書はあと3時間で、12月29日に有効期限が切れます（osakaからのみ検知）"}},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++)
		for (int k = 0; k < 2 * NOTIFICATION_LANGUAGES && table[i].headline[k / 2]; k++) {
			struct notification *b = notification_in(
				body_of(&(struct message){"opened", "shop", table[i].members}),
				k / 2, k % 2);
			assert_string_equal(b->headline, table[i].headline[k / 2]);
			notification_free(b);
		}
}

static void test_reminder_after_expiry(void **state)
{
	const struct message m = {"reminder", "shop",
		AT("2026-12-28T12:00:00Z") ",'reason':{'code':'tls.expires_soon','text':'the certificate expires soon'}"};
	struct notification *b =
		notification_in(body_of(&m), NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);
	char *text = notification_text(b);

	(void)state;
	assert_string_equal(b->subject, "shop: certificate expiry 2026-12-28 (K)");
	assert_string_equal(text,
		"Reminder: The certificate of shop expired on 28 December\nCertificate: *.shop.test\n"
		"Reason: the certificate has expired\nCase: K\n");
	free(text);
	notification_free(b);
}

/* MESSAGES end with one that has no type. */
static struct notification *digest_of(const struct message *messages, int language, int audience)
{
	struct digest_facts facts[ITEMS_MAX];
	struct digest_item items[ITEMS_MAX];
	char *bodies[ITEMS_MAX];
	size_t n = 0;

	for (; messages[n].type; n++) {
		bodies[n] = body_of(&messages[n]);
		json_t *body = json_loads(bodies[n], 0, NULL);
		digest_facts_read(kit_event(body), &facts[n]);
		json_decref(body);
		items[n] = (struct digest_item){
			&facts[n], &facts[n], bodies[n], false, (int64_t)n, false};
	}
	char *text = digest_compose(items, n, &(struct digest_frame){.id = "1"});
	for (size_t i = 0; i < n; i++) {
		digest_facts_clear(&facts[i]);
		free(bodies[i]);
	}
	return notification_in(text, language, audience);
}

static void test_digest_groups_by_certificate(void **state)
{
	static const struct message messages[] = {{"opened", "a", LONE WARNING},
		{"opened", "b", LATER WARNING}, {"changed", "c", WILDCARD WORSE},
		{"changed", "d", WILDCARD WORSE},
		{"closed", "e", WILDCARD WARNING ",'state':'closed'"}, {0}};

	(void)state;
	for (int audience = 0; audience < 2; audience++) {
		struct notification *b = digest_of(messages, NOTIFICATION_ENGLISH, audience);
		char *text = notification_text(b);
		assert_string_equal(text,
			"2 new alerts; 2 alerts are now critical; 1 alert is over; "
			"certificate *.shop.test expires in 5 days, on 3 January; 2 more certificates\n"
			"Certificate: *.shop.test expires in 5 days, on 3 January: c, d; wiki.test expires in 12 days, on 10 January: b; "
			"proxy.test expires in 3 hours, on 29 December (seen only from osaka): a\n"
			"New: a: certificate (K), b: certificate (K)\nNow critical: c: certificate (K), d: certificate (K)\n"
			"Over: e: certificate (K)\n");
		assert_non_null(strstr(b->subject, "expires in"));
		free(text);
		notification_free(b);
	}
	struct notification *b =
		digest_of(messages + 2, NOTIFICATION_JAPANESE, NOTIFICATION_FOR_OPERATORS);
	assert_string_equal(b->headline,
		"2件のアラートが重大になりました、アラート1件が終了しました、"
		"証明書*.shop.testはあと5日で、1月3日に有効期限が切れます");
	notification_free(b);
}

static void test_digest_counts_what_has_become_critical(void **state)
{
	static const struct message messages[] = {{"changed", "a", "'kind':'slow'" WORSE},
		{"changed", "b", "'kind':'down'" WORSE},
		{"changed", "again",
			"'kind':'loss','superseded':[{'severity':'warning'}]" CRITICAL},
		{"reminder", "old", "'kind':'slow'" WORSE},
		{"changed", "same", "'kind':'down'" CRITICAL},
		{"changed", "milder", "'kind':'slow'" WARNING}, {0}};
	struct notification *b =
		digest_of(messages, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);

	(void)state;
	assert_string_equal(b->subject,
		"3 alerts are now critical: a (slow); b (down); again (packet loss) (+3 updates)");
	assert_int_equal(b->mood, NOTIFICATION_BAD);
	notification_free(b);
}

static void test_a_digest_that_wakes_begins_with_its_cause(void **state UNUSED)
{
	static const struct message messages[] = {{"closed", "blog", "'kind':'down'" CRITICAL},
		{"escalated", "shop", "'kind':'slow'" CRITICAL}, {0}};
	struct notification *quiet =
		digest_of(messages, NOTIFICATION_ENGLISH, NOTIFICATION_FOR_OPERATORS);
	json_t *message = json_deep_copy(quiet->message);

	json_object_set_new(message, EVENT_WAKES_MEMBER, json_true());
	struct notification *loud = notification_of(message, &(struct notification_style){0});
	assert_string_equal(quiet->headline, "1 monitor works again; 1 alert was updated");
	assert_string_equal(loud->subject, "1 alert is critical: shop (slow) (+1 update)");
	notification_free(loud);
	notification_free(quiet);
	json_decref(message);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_headlines),
		cmocka_unit_test(test_reminder_after_expiry),
		cmocka_unit_test(test_digest_groups_by_certificate),
		cmocka_unit_test(test_digest_counts_what_has_become_critical),
		cmocka_unit_test(test_a_digest_that_wakes_begins_with_its_cause),
	};

	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
