// SPDX-License-Identifier: MIT
/*
 * A channel type is a plug-in: one file and a row. The file is this one, with a type that writes
 * messages on a wall; the row stands in the table below, which takes the place of the program's own.
 */
#include "tests/unit/notify_kit.h"

#include "coordinator/conf.h"

/* ---- the type */

struct wall_options {
	char *wall; /* what stands on it first */
};

struct wall {
	struct loop *loop;
	char *text;
};

struct delivery {
	struct timer timer;
	delivery_fn done;
	void *arg;
};

static char written[512]; /* on all walls */
static const char *refusal;
static int open_walls, deliveries;

// clang-format off
static const struct field wall_fields[] = {
	{.name = "wall", .type = FIELD_STRING, .offset = offsetof(struct wall_options, wall), .flags = FIELD_REQUIRED, .max = 20},
};
static const struct schema wall_schema = {.name = "wall", .fields = wall_fields, .n_fields = ARRAY_LEN(wall_fields),
	.size_bytes = sizeof(struct wall_options)};
// clang-format on

static void *wall_open(
	const void *options, const struct channel_tools *tools, char why[CHANNEL_WHY_SIZE])
{
	if (refusal) {
		snprintf(why, CHANNEL_WHY_SIZE, "%s", refusal);
		return NULL;
	}
	struct wall *wall = mem_alloc(sizeof(*wall));
	wall->loop = tools->loop;
	wall->text = mem_strdup(((const struct wall_options *)options)->wall);
	open_walls++;
	return wall;
}

static void wall_close(void *state)
{
	struct wall *wall = state;
	free(wall->text);
	free(wall);
	open_walls--;
}

static void wall_cancel(struct delivery *d)
{
	timer_clear(&d->timer);
	free(d);
	deliveries--;
}

static void wall_written(void *arg)
{
	static const struct delivery_result result = {.outcome = DELIVERY_DONE};
	struct delivery *d = arg;
	delivery_fn done = d->done;
	void *done_arg = d->arg;
	wall_cancel(d);
	done(done_arg, &result);
}

static struct delivery *wall_start(
	void *state, const struct outgoing *m, delivery_fn done, void *arg)
{
	struct wall *wall = state;
	struct delivery *d = mem_alloc(sizeof(*d));
	size_t n = strlen(written);
	snprintf(written + n, sizeof(written) - n, "%s:%s ", wall->text, strrchr(m->key, '_') + 1);
	*d = (struct delivery){.done = done, .arg = arg};
	timer_init(&d->timer, wall->loop, wall_written, d);
	timer_set(&d->timer, 0);
	deliveries++;
	return d;
}

static const struct channel_type wall_channel = {
	.options = &wall_schema,
	.rate = {.interval_ms = 50, .burst = 2},
	.open = wall_open,
	.close = wall_close,
	.start = wall_start,
	.cancel = wall_cancel,
};

/* ---- the row */

/* The table below replaces that of the shared library on purpose. */
const char *__asan_default_options(void);
const char *__asan_default_options(void)
{
	return "detect_odr_violation=0";
}

/* Clang's AddressSanitizer assumes the size of the replaced list, so this one must be larger. */
const struct channel_type *const channel_types[64] = {
	&webhook_channel,
	&wall_channel,
	NULL,
};

/* ---- tests */

/* coordinator.yml with CHANNELS, or the first problem with it in WHY. */
static int read_conf(const char *channels, struct coordinator_conf *conf, char why[WHY_SIZE + 200])
{
	struct problems problems = {.n = 0};
	char *text = mem_printf("{\"channels\":[%s]}", channels);
	json_t *in = json_loads(text, 0, NULL);
	int rc = schema_decode(&coordinator_conf_schema, SCHEMA_STRICT, in, conf, &problems);
	snprintf(why, WHY_SIZE + 200, "%s: %s", problems.item[0].path, problems.item[0].message);
	json_decref(in);
	free(text);
	return rc;
}

static void its_keys_are_read_with_those_of_the_others(void **state UNUSED)
{
	static const struct {
		const char *channel, *why;
	} cases[] = {
		{"{\"name\":\"a\"}", "channels[0]: one of these is required: webhook or wall"},
		{"{\"name\":\"a\",\"wall\":\"x\",\"secret\":\"y\"}",
			"channels[0].secret: not an option of wall, only of: webhook"},
		{"{\"name\":\"a\",\"wall\":3}",
			"channels[0].wall: 3 is a number (for a string, put it in quotes); accepted: "
			"a string of at most 20 bytes"},
	};
	struct coordinator_conf conf;
	char why[WHY_SIZE + 200];
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		assert_int_equal(read_conf(cases[i].channel, &conf, why), -1);
		assert_string_equal(why, cases[i].why);
		schema_clear(&coordinator_conf_schema, &conf);
	}
}

static bool is_all_sent(void *arg)
{
	return has_ended(arg) && deliveries == 0;
}

static void messages_go_to_each_channel_by_its_type(void **state)
{
	struct stage *s = *state;
	struct coordinator_conf conf;
	char why[WHY_SIZE + 200], *channels = mem_printf("{\"name\":\"one\",\"wall\":\"red\"},"
							 "{\"name\":\"hook\",\"webhook\":\"%s\"},"
							 "{\"name\":\"two\",\"wall\":\"blue\"}",
					  s->url[0]);
	SCRIPT(s, OK200);
	assert_int_equal(read_conf(channels, &conf, why), 0);
	notify_configure(s->notify, conf.channels.item, conf.channels.n);
	assert_int_equal(open_walls, 2);
	send_one(s, 1, 1);
	fixture_wait(s->f, is_all_sent, s);
	assert_non_null(strstr(written, "red:one "));
	assert_non_null(strstr(written, "blue:two "));
	assert_arrived(s, "1 ");
	assert_counts(s, 0, 3, 0, 0);
	notify_configure(s->notify, s->channel, 1);
	assert_int_equal(open_walls, 0);
	schema_clear(&coordinator_conf_schema, &conf);
	free(channels);
}

/* A channel keeps its name and its messages, and gets another type while one is on its way. */
static void a_channel_may_change_its_type(void **state)
{
	static char text[] = "green";
	struct stage *s = *state;
	struct wall_options options = {text};
	struct channel_conf changed = s->channel[0];
	changed.to = (struct schema_form){&wall_schema, &options};
	SCRIPT(s, SILENCE);
	send_one(s, 1, 1);
	wait_requests(s, 1);
	notify_configure(s->notify, &changed, 1);
	fixture_wait(s->f, is_all_sent, s);
	assert_non_null(strstr(written, "green:chat "));
	assert_counts(s, 0, 1, 0, 0);
	notify_configure(s->notify, s->channel, 1);
}

static void assert_types_fit(void *arg, const char *channel UNUSED, const char *why UNUSED)
{
	struct stage *s = arg;
	for (const struct channel *c = s->notify->channels; c; c = c->next)
		if (c->conf)
			assert_ptr_equal(c->type, channel_type_of(c->conf));
	s->n_left++;
}

/* The report about a removed channel is offered to the others before they are opened. */
static void options_are_never_read_as_another_type(void **state)
{
	static char text[] = "green";
	struct stage *s = *state;
	struct wall_options options = {text};
	struct channel_conf changed = s->channel[1];
	changed.to = (struct schema_form){&wall_schema, &options};
	notify_configure(s->notify, s->channel, 2);
	notify_on_trouble(s->notify, assert_types_fit, s);
	add(s, 1, 1, "down");
	notify_configure(s->notify, &changed, 1);
	assert_int_equal(s->n_left, 1);
	notify_configure(s->notify, s->channel, 2);
}

static void what_cannot_be_opened_sends_nothing(void **state)
{
	static char text[] = "grey";
	struct stage *s = *state;
	struct wall_options options = {text};
	struct channel_conf changed = s->channel[0];
	changed.to = (struct schema_form){&wall_schema, &options};
	refusal = "the wall is wet";
	notify_configure(s->notify, &changed, 1);
	refusal = NULL;
	send_one(s, 1, 1);
	SCRIPT(s, OK200);
	struct channel_facts facts = find_trouble(s);
	assert_string_equal(facts.trouble, "the wall is wet");
	assert_string_equal(facts.type, "wall");
	assert_true(facts.stopped);
	notify_configure(s->notify, s->channel, 1);
	fixture_wait(s->f, has_ended, s);
	assert_null(strstr(written, "grey"));
	assert_arrived(s, "1 ");
}

/* The type says what its receivers bear: two at once, and then one in 50 ms. */
static void the_rate_is_that_of_the_type(void **state)
{
	static char text[] = "slow";
	struct stage *s = *state;
	struct wall_options options = {text};
	struct channel_conf changed = s->channel[0];
	changed.to = (struct schema_form){&wall_schema, &options};
	notify_configure(s->notify, &changed, 1);
	int64_t began_at_ms = clock_now_ms();
	for (int i = 1; i <= 12; i++)
		send_one(s, i, i);
	fixture_wait(s->f, is_all_sent, s);
	assert_true(clock_now_ms() - began_at_ms >= 10 * 50);
	assert_counts(s, 0, 12, 0, 0);
	notify_configure(s->notify, s->channel, 1);
}

#define STAGED(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(its_keys_are_read_with_those_of_the_others),
		STAGED(messages_go_to_each_channel_by_its_type),
		STAGED(a_channel_may_change_its_type),
		STAGED(options_are_never_read_as_another_type),
		STAGED(what_cannot_be_opened_sends_nothing),
		STAGED(the_rate_is_that_of_the_type),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
