// SPDX-License-Identifier: MIT
/* The operator can keep every credential of every channel type in a file. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/conf.h"
#include "coordinator/notify/channels/chat.h"
#include "coordinator/notify/secret_keys.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define URL "https://hooks.example.com/TOKEN"

/* Returns the name of a private file with TEXT, which remove_file() takes. */
static char *make_file(const char *text)
{
	char *path =
		mem_printf("%s/secret-keys-XXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
	int fd = mkstemp(path);
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	close(fd);
	return path;
}

static void remove_file(char *path)
{
	unlink(path);
	free(path);
}

static void every_credential_has_a_file(void **state UNUSED)
{
	char *path = make_file(URL "\n");
	for (size_t i = 0; channel_types[i]; i++) {
		const struct schema *type = channel_types[i]->options;
		for (size_t k = 0; k < type->n_fields; k++) {
			const struct field *f = &type->fields[k];
			struct problems p = {0};
			if (f->type != FIELD_STRING || !(f->flags & FIELD_SECRET))
				continue;
			char *key = mem_printf("%s_file", f->name);
			json_t *channel = json_pack("{s:s}", key, path),
			       *root = json_pack("{s:[o]}", "channels", channel);
			secret_keys_read_files(root, &p);
			assert_int_equal(p.total, 0);
			if (!json_object_get(channel, f->name) &&
				(k + 1 == type->n_fields || strcmp(f[1].name, key) != 0))
				fail_msg("the type %s has no key %s", type->name, key);
			json_decref(root);
			free(key);
		}
	}
	remove_file(path);
}

static int load(const char *keys, const char *secret, struct coordinator_conf *conf)
{
	char *text = mem_printf("channels: [{name: chat, %s slack_file: %s}]\n", keys, secret),
	     *path = make_file(text);
	int result = coordinator_conf_load(path, false, conf);
	remove_file(path);
	free(text);
	return result;
}

static void the_file_selects_the_type(void **state UNUSED)
{
	char *secret = make_file(URL "\n");
	struct coordinator_conf conf;
	assert_int_equal(load("", secret, &conf), 0);
	const struct channel_conf *channel = conf.channels.item;
	assert_ptr_equal(channel->to.schema, slack_channel.options);
	assert_string_equal(((const struct chat_options *)channel->to.object)->url, URL);
	coordinator_conf_clear(&conf);
	assert_int_equal(load("slack: '" URL "',", secret, &conf), -1);
	assert_int_equal(chmod(secret, 0644), 0);
	assert_int_equal(load("", secret, &conf), -1);
	remove_file(secret);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_credential_has_a_file),
		cmocka_unit_test(the_file_selects_the_type),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
