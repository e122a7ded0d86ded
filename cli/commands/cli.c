// SPDX-License-Identifier: MIT
#include "cli/commands/cli.h"

#include "cli/client/client.h"
#include "proto/base/clock.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/table.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"
#include "quorate/duration.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <sys/stat.h>

const struct cli_option global_options[] = {
	{"output", 'o', "FORMAT", "table (default), json or yaml"},
	{"url", 0, "URL",
		"the coordinator: http://, https:// or unix:/path; default: QUORATE_URL, else the"
		" saved login, else the local one"},
	{"key-file", 0, "FILE",
		"read the API key from FILE; default: QUORATE_API_KEY, else QUORATE_API_KEY_FILE,"
		" else the local coordinator's admin.key"},
	{"pin", 0, "PIN",
		"trust the coordinator with this public key and skip CA verification: "
		"sha256//..., from 'quorate door show'; default: QUORATE_PIN"},
	{"ca", 0, "FILE",
		"trust only the CA certificates in FILE; default: QUORATE_CA, else the system's"},
	{"watch", 0, "[N]",
		"for a list: repeat it every N seconds (default: 2), and show each change"},
	{"help", 'h', NULL, "show help and exit"},
	{"version", 0, NULL, "show the version and exit"},
	{0},
};

__attribute__((format(printf, 2, 0))) static void say(
	struct cli *cli, const char *format, va_list ap)
{
	fputs("quorate: ", cli->err);
	text_vprintf(cli->err, format, ap);
	fputc('\n', cli->err);
}

int cli_fail(struct cli *cli, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	say(cli, format, ap);
	va_end(ap);
	return CLI_FAILED;
}

int cli_usage(struct cli *cli, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	say(cli, format, ap);
	va_end(ap);
	return CLI_USAGE;
}

void cli_note(struct cli *cli, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	text_vprintf(cli->err, format, ap);
	va_end(ap);
	fputc('\n', cli->err);
}

struct client_options cli_connection(struct cli *cli)
{
	return (struct client_options){.url = args_value(cli->args, "url"),
		.key_file = args_value(cli->args, "key-file"),
		.pin = args_value(cli->args, "pin"),
		.ca = args_value(cli->args, "ca"),
		.args = cli->args};
}

struct client *cli_client(struct cli *cli)
{
	struct client_options options = cli_connection(cli);

	if (!cli->client)
		cli->client = client_open(&options, cli->err);
	return cli->client;
}

bool cli_set_format(struct cli *cli, const char *name)
{
	bool yaml = strcmp(name, "yaml") == 0, json = strcmp(name, "json") == 0;

	if (!yaml && !json && strcmp(name, "table") != 0)
		return false;
	cli->json = json || yaml;
	cli->yaml = yaml;
	return true;
}

int cli_print_json(struct cli *cli, const json_t *document)
{
	(void)args_value(cli->args, "output"); /* the option has taken effect */
	if (cli->yaml) {
		cli_print_yaml(cli, document);
	} else {
		text_print_json(cli->out, document, JSON_INDENT(2));
		fputc('\n', cli->out);
	}
	return CLI_OK;
}

void cli_print_yaml(struct cli *cli, const json_t *document)
{
	yaml_write(document, terminal_raw(cli->out));
}

void cli_print_table(struct cli *cli, const char *const *columns, const json_t *items,
	void (*add_row)(struct table *t, const json_t *item))
{
	struct table *t = table_new(columns);

	for (size_t i = 0; i < json_array_size(items); i++)
		add_row(t, json_array_get(items, i));
	table_print(t, cli->out, cli->color, 0);
}

/* The shell creates the file of `>FILE` with the user's umask. */
static void warn_if_readable(struct cli *cli)
{
	const struct cli_option *options = cli->command ? cli->command->options : NULL;
	struct stat st;

	if (fstat(fileno(cli->out), &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & S_IROTH))
		cli_note(cli,
			"quorate: warning: this secret went to a file that all users can read; "
			"chmod 600 it%s",
			args_find(options, NULL, "save", strlen("save"))
				? ", or use --save FILE next time"
				: "");
}

int cli_print_secret(struct cli *cli, const char *secret, const char *save)
{
	FILE *file;
	int fd;

	if (!save) {
		text_print(terminal_raw(cli->out), secret);
		fputc('\n', cli->out);
		warn_if_readable(cli);
		return CLI_OK;
	}
	fd = open(save, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	file = fd == -1 ? NULL : fdopen(fd, "w");
	if (!file) {
		cli_fail(cli,
			"cannot create %s: %s; here is the secret, which is shown only once:", save,
			strerror(errno));
		fprintf(cli->out, "%s\n", secret);
		return CLI_FAILED;
	}
	fprintf(file, "%s\n", secret);
	if (fclose(file) == EOF)
		return cli_fail(cli, "cannot write %s: %s", save, strerror(errno));
	return CLI_OK;
}

/* Sets *OUT to the start of the local day TEXT, or to its end. */
static bool read_date(const char *text, bool is_end, int64_t *out)
{
	char *midnight = mem_printf("%sT00:00:00Z", text);
	bool is_date = time_parse(midnight, out) == 0;
	time_t seconds = (time_t)(*out / 1000);
	struct tm day;

	free(midnight);
	if (!is_date || !gmtime_r(&seconds, &day))
		return false;
	day.tm_mday += is_end;
	day.tm_isdst = -1;
	*out = (int64_t)mktime(&day) * 1000;
	return true;
}

bool cli_read_instant(
	struct cli *cli, const struct args *args, const char *name, int64_t ago_ms, int64_t *out)
{
	const char *text = args_value(args, name);
	int64_t ms;

	*out = clock_wall_ms() - ago_ms;
	if (!text || time_parse(text, out) == 0)
		return true;
	if (duration_parse(text, &ms) == 0) {
		*out = clock_wall_ms() - ms;
		return true;
	}
	if (read_date(text, strcmp(name, "to") == 0, out))
		return true;
	cli_usage(cli,
		"--%s: '%s' is not accepted; accepted: a time such as 2026-11-21T18:30:00Z, a date, or how "
		"long ago, such as 7d",
		name, text);
	return false;
}

bool cli_read_number(struct cli *cli, const char *name, long max, long *out)
{
	const char *text = args_value(cli->args, name);
	char *end;

	if (!text)
		return true;
	*out = strtol(text, &end, 10);
	if (!*end && *out >= 1 && *out <= max)
		return true;
	cli_usage(cli, "--%s: '%s' is not accepted; accepted: a number from 1 to %ld", name, text,
		max);
	return false;
}

void cli_set_text(json_t *body, const char *member, const struct args *args, const char *option)
{
	const char *text = args_value(args, option);

	if (text && !*text)
		json_object_del(body, member);
	else if (text)
		json_object_set_new(body, member, json_string(text));
}

json_t *cli_expiry_json(const char *text)
{
	char at[TIME_TEXT_SIZE];
	int64_t ms;

	return json_string(
		duration_parse(text, &ms) == 0 ? time_format(clock_wall_ms() + ms, at) : text);
}

bool cli_are_mixed(const json_t *items)
{
	const char *first = value_text(json_array_get(items, 0), "organization", "");
	const json_t *item;
	size_t i;

	json_array_foreach (items, i, item)
		if (strcmp(value_text(item, "organization", ""), first) != 0)
			return true;
	return false;
}

void cli_print_warnings(struct cli *cli, const char *name, const json_t *object)
{
	json_t *warning;
	size_t i;

	json_array_foreach (json_object_get(object, "warnings"), i, warning)
		cli_note(cli, "quorate: warning: %s%s%s: %s", name ? name : "", name ? ": " : "",
			value_text(warning, "path", ""), value_text(warning, "message", "?"));
}

void cli_print_shared_warnings(struct cli *cli, const json_t *monitors)
{
	json_t *targets_of = json_object(), *monitor, *warning, *targets;
	const char *text;
	size_t i, k;

	json_array_foreach (monitors, i, monitor)
		json_array_foreach (json_object_get(monitor, "warnings"), k, warning) {
			char *key = mem_printf("%s: %s", value_text(warning, "path", ""),
				value_text(warning, "message", "?"));

			json_array_append_new(member_or_add(targets_of, key, json_array),
				json_string(value_text(
					monitor, "target", value_text(monitor, "name", "?"))));
			free(key);
		}
	json_object_foreach (targets_of, text, targets) {
		const char *first = json_string_value(json_array_get(targets, 0));

		if (json_array_size(targets) == 1)
			cli_note(cli, "quorate: warning: %s: %s", first, text);
		else
			cli_note(cli, "quorate: warning: %s and %zu more: %s", first,
				json_array_size(targets) - 1, text);
	}
	json_decref(targets_of);
}
