// SPDX-License-Identifier: MIT
/* What keeps a mail account usable for alerts: the budget of subscribers, the limit of connections, and renewed credentials. */
#include "tests/unit/channel_kit.h"
#include "tests/unit/smtp_kit.h"
#include "tests/unit/virtual_time.h"
#include "quorate/monitor.h"

#define TOKEN                                                                                      \
	"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{\"access_token\":\"a\",\"expires_in\":3599}"
#define REVOKED "HTTP/1.1 400 Bad\r\nConnection: close\r\n\r\n{\"error\":\"invalid_grant\"}"

static const struct script agreeing[16];
static struct channel_conf conf;

/* Makes the stage's channel one for email with KEYS, which are taken. */
static void use_email(struct stage *s, char *keys)
{
	struct problems p = {0};
	server_open(s);
	server.script = agreeing;
	char *all = mem_printf(
		"\"email\":\"ops@example.com\",\"from\":\"q@example.com\",\"server\":\"127.0.0.1:%d\",%s",
		server.port, keys);
	if (channel_decode(all, &conf, &p) == -1)
		fail_msg("%s: %s", p.item[0].path, p.item[0].message);
	s->channel[0].to = conf.to;
	notify_configure(s->notify, s->channel, 1);
	free(all);
	free(keys);
}

static int teardown_email(void **state)
{
	server_close();
	teardown(state);
	schema_clear(&channel_conf_schema, &conf);
	return 0;
}

static bool resolve(void *arg UNUSED, const struct id *id UNUSED, bool unconfirmed UNUSED,
	struct direct_recipient *out)
{
	out->address = mem_strdup("subscriber@example.net");
	out->footer = mem_strdup("");
	return true;
}

static void announce(struct stage *s, size_t n)
{
	struct id to[8];
	for (size_t i = 0; i < n; i++)
		to[i] = id_of(100 + (int)i);
	direct_set_resolver(s->notify, resolve, NULL);
	direct_submit(s->notify, store_batch_new(s->f->store), "chat",
		&(struct direct_mail){"ACME", "News", "Text", false, NULL}, to, n);
}

/* Jumps, because the outbox would check the budget in each minute between. */
static void skip_hours(struct stage *s, int hours)
{
	test_spend_us(hours * HOUR_MS * 1000);
	test_advance(s->f->loop, 2 * BUDGET_RECHECK_MS);
}

static void subscribers_wait_for_their_budget_and_alerts_do_not(void **state)
{
	static const struct outbox_times times = {&quick, &quick, 3 * DAY_MS, DAY_MS, DAY_MS};
	struct stage *s = *state;
	use_email(s, mem_strdup("\"tls\":\"none\",\"subscribers_a_day\":2"));
	notify_set_times(s->notify, &times);
	assert_int_equal(direct_budget_low_until(s->notify, "chat"), 0);
	/* A mail counts for 25 hours, so the fifth is sent after twice that. */
	const int64_t last_wall_ms = (clock_wall_ms() / HOUR_MS + 50) * HOUR_MS;
	announce(s, 5);
	test_advance(s->f->loop, 2 * BUDGET_RECHECK_MS);
	assert_string_equal(server.got, "s s ");
	assert_int_equal(direct_budget_low_until(s->notify, "chat"), last_wall_ms);
	assert_int_equal(direct_delay(s->notify, "chat", 0).mails, 3);
	assert_int_equal(direct_delay(s->notify, "chat", 1).until_wall_ms, last_wall_ms);
	assert_int_equal(direct_delay(s->notify, "chat", 2).until_wall_ms, UNSET);
	send_one(s, 1, 1);
	test_advance(s->f->loop, SECOND_MS);
	assert_string_equal(server.got, "s s o ");
	assert_null(find_trouble(s).trouble);
	restart(s);
	notify_set_times(s->notify, &times);
	direct_set_resolver(s->notify, resolve, NULL);
	skip_hours(s, 23);
	assert_string_equal(server.got, "s s o ");
	skip_hours(s, 2);
	assert_string_equal(server.got, "s s o s s ");
}

static void a_mail_server_gets_three_connections(void **state)
{
	static const struct script silent[] = {{.greeting = "220-wait\r\n"}, {0}};
	struct stage *s = *state;
	use_email(s, mem_strdup("\"tls\":\"none\""));
	server.script = silent;
	announce(s, 8);
	test_advance(s->f->loop, 10);
	assert_int_equal(s->notify->channels->throttle.in_flight, 3);
}

static void an_idle_token_is_renewed_daily_and_its_loss_is_reported(void **state)
{
	struct stage *s = *state;
	struct loop *loop = s->f->loop;
	use_email(s,
		mem_printf(
			"\"user\":\"q@example.com\",\"oauth\":\"google\",\"client_id\":\"a\",\"client_secret\":\"b\","
			"\"refresh_token\":\"c\",\"auth_url\":\"%s\"",
			s->url[0]));
	SCRIPT(s, TOKEN, REVOKED, TOKEN);
	assert_int_equal(test_advance_until(loop, s->receiver.n == 1), 5 * MINUTE_MS);
	assert_non_null(strstr(s->receiver.request[0].body, "refresh_token=c"));
	test_spend_us((DAY_MS - 2) * 1000); /* without the timers of each minute */
	test_advance(loop, 1);
	assert_int_equal(s->receiver.n, 1);
	assert_null(find_trouble(s).trouble);
	test_advance(loop, 1);
	assert_string_equal(find_trouble(s).trouble,
		"the credentials cannot be renewed: no OAuth access token: HTTP status 400: invalid_grant");
	notify_configure(s->notify, s->channel, 1);
	test_advance_until(loop, s->receiver.n == 3);
	assert_null(find_trouble(s).trouble);
	assert_int_equal(server.sessions, 0);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown_email)

int main(void)
{
	const struct CMUnitTest tests[] = {
		STAGED(subscribers_wait_for_their_budget_and_alerts_do_not),
		STAGED(a_mail_server_gets_three_connections),
		STAGED(an_idle_token_is_renewed_daily_and_its_loss_is_reported),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
