// SPDX-License-Identifier: MIT
/* quorate import: the monitors of another system as a file that `quorate apply` reads. It needs no
 * coordinator. cli/import/ has the formats. */
#include "cli/commands/cli.h"
#include "proto/base/nearest.h"
#include "cli/import/import.h"
#include "proto/base/mem.h"
#include "proto/base/secret.h"
#include "proto/base/url.h"
#include "proto/monitor/monitor.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PREFIX_MAX_BYTES 12
/* On a terminal, a list of monitor names is truncated after this many. */
#define NAMES_MAX  10
#define TOKEN_SIZE 1024
#define LINKS_MAX  40 /* in a row, as in Linux */

/* Closes FILE. Returns CLI_OK, or the exit status after printing an error. */
static int close_file(struct cli *cli, FILE *file, const char *path)
{
	bool failed = ferror(file) != 0;

	if (fclose(file) == EOF || failed)
		return cli_fail(cli, "cannot write %s: %s", path, strerror(errno));
	return CLI_OK;
}

/* The name of the I-th file: monitors.yml, monitors-2.yml … The caller frees it. */
static char *part_path(const char *path, size_t i)
{
	const char *slash = strrchr(path, '/'), *dot = strrchr(path, '.');
	size_t stem = dot && dot > (slash ? slash + 1 : path) ? (size_t)(dot - path) : strlen(path);

	return i == 0 ? mem_strdup(path)
		      : mem_printf("%.*s-%zu%s", (int)stem, path, i + 1, path + stem);
}

static void print_monitors(struct cli *cli, const struct import *im, size_t i)
{
	json_t *file = import_part(im, i);

	if (cli->json)
		cli_print_json(cli, file);
	else
		cli_print_yaml(cli, file);
	json_decref(file);
}

static int write_part(struct cli *cli, const struct import *im, const char *path, size_t i)
{
	FILE *out = fopen(path, "we"), *before = cli->out;

	if (!out)
		return cli_fail(cli, "cannot write %s: %s", path, strerror(errno));
	cli->out = out;
	print_monitors(cli, im, i);
	cli->out = before;
	return close_file(cli, out, path);
}

/* PATHS has one name for each part; NULL: standard output. */
static int write_monitors(struct cli *cli, const struct import *im, char *const *paths)
{
	int status = CLI_OK;

	if (!paths && import_parts(im) > 1)
		return cli_usage(cli,
			"import: %zu files are needed, since 'quorate apply' accepts at most 4 MiB: -o FILE",
			import_parts(im));
	if (!paths)
		print_monitors(cli, im, 0);
	for (size_t i = 0; paths && i < import_parts(im) && status == CLI_OK; i++)
		status = write_part(cli, im, paths[i], i);
	return status;
}

static int write_report(struct cli *cli, const struct import *im, const char *path,
	const struct import_files *files)
{
	FILE *out = path ? fopen(path, "we") : cli->err;

	if (!out)
		return cli_fail(cli, "cannot write %s: %s", path, strerror(errno));
	import_print_report(im, out, path ? 0 : NAMES_MAX, files);
	if (!path && isatty(fileno(out)))
		fputs("\nThe summary and the commands to run are at the beginning of this report.\n",
			out);
	return path ? close_file(cli, out, path) : CLI_OK;
}

/* A new file, so that nobody can have opened it before. */
static int write_secrets(struct cli *cli, const struct import *im, const char *path)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	FILE *out = fd == -1 ? NULL : fdopen(fd, "w");

	if (!out)
		return cli_fail(cli, "cannot create %s: %s; accepted: the name of a new file", path,
			strerror(errno));
	import_print_secrets(im, out);
	return close_file(cli, out, path);
}

/* PATH with the real name of its directory, if that exists. The file need not exist. */
static char *resolve_directory(const char *path)
{
	const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
	char *directory = mem_printf("%.*s.", (int)(name - path), path);
	char *real = realpath(directory, NULL);
	char *resolved = mem_printf("%s/%s", real ? real : directory, name);

	free(real);
	free(directory);
	return resolved;
}

/* The file that writing to PATH would create, which a dangling link names. The caller frees it. */
static char *resolve_new_file(const char *path)
{
	char *file = resolve_directory(path), target[PATH_MAX];
	ssize_t n;

	for (int i = 0; i < LINKS_MAX && (n = readlink(file, target, sizeof(target))) > 0; i++) {
		int directory_bytes = *target == '/' ? 0 : (int)(strrchr(file, '/') + 1 - file);
		char *next = mem_printf("%.*s%.*s", directory_bytes, file, (int)n, target);

		free(file);
		file = resolve_directory(next);
		free(next);
	}
	return file;
}

/* A device such as /dev/null can take several outputs. */
static bool is_same_file(const char *a, const char *b)
{
	struct stat one, other;

	if (!a || !b)
		return false;
	if (stat(a, &one) == 0 && stat(b, &other) == 0)
		return S_ISREG(one.st_mode) && one.st_dev == other.st_dev &&
		       one.st_ino == other.st_ino;
	char *first = resolve_new_file(a), *second = resolve_new_file(b);
	bool is_same = strcmp(first, second) == 0;

	free(first);
	free(second);
	return is_same;
}

/* PATH and OTHER are two outputs. Both may be NULL. */
static int check_output(
	struct cli *cli, const struct args *args, const char *path, const char *other)
{
	bool is_taken = is_same_file(path, other) ||
			is_same_file(path, args_value(args, "secrets")) ||
			is_same_file(path, args_value(args, "token-file"));

	for (int i = 1; i < args->n_operands; i++)
		if (strcmp(args->operand[i], "-") != 0)
			is_taken |= is_same_file(path, args->operand[i]);
	if (is_taken)
		return cli_usage(cli,
			"import: %s is named twice, and would be overwritten; accepted: a separate file for each output",
			path);
	return CLI_OK;
}

/* PATHS has one name for each part; NULL: standard output. */
static int write_files(
	struct cli *cli, const struct import *im, const struct args *args, char *const *paths)
{
	const char *report = args_value(args, "report"), *secrets = args_value(args, "secrets");
	int status = check_output(cli, args, report, NULL);

	for (size_t i = 0; paths && i < import_parts(im) && status == CLI_OK; i++)
		status = check_output(cli, args, paths[i], report);
	if (status == CLI_OK && secrets)
		status = write_secrets(cli, im, secrets);
	if (status != CLI_OK)
		return status;
	status = write_monitors(cli, im, paths);
	if (status == CLI_OK)
		status = write_report(cli, im, report,
			&(struct import_files){.monitors = paths, .secrets = secrets});
	/* The file of secrets must be new, so it would block the corrected command. */
	if (status != CLI_OK && secrets)
		unlink(secrets);
	return status;
}

static int write_all(struct cli *cli, const struct import *im, const struct args *args)
{
	const char *monitors = args_value(args, "save");

	/* For all other commands -o is the form of the output. */
	if (monitors && strcmp(monitors, "table") != 0 && cli_set_format(cli, monitors))
		monitors = NULL;
	char **paths = monitors ? mem_array(import_parts(im), sizeof(*paths)) : NULL;

	for (size_t i = 0; paths && i < import_parts(im); i++)
		paths[i] = part_path(monitors, i);
	int status = write_files(cli, im, args, paths);

	for (size_t i = 0; paths && i < import_parts(im); i++)
		free(paths[i]);
	free(paths);
	return status;
}

static int reject_import_format(struct cli *cli, const char *format)
{
	char hint[HINT_SIZE];

	cli_usage(cli, "import: '%s' is not a known format%s; accepted:", format,
		nearest_hint(import_nearest_format(format), hint));
	import_print_formats(cli->err);
	return CLI_USAGE;
}

/* It becomes a part of the names of secrets, channels and pages. */
static bool is_prefix(const char *text)
{
	size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789");

	return n > 0 && n <= PREFIX_MAX_BYTES && !text[n];
}

static int read_files(struct cli *cli, struct import *im, const struct args *args)
{
	if (args_has(args, "group") || args_has(args, "token-file"))
		return cli_usage(cli,
			"import: --group and --token-file are not for files; accepted: quorate import zabbix https://HOST/");
	for (int i = 1; i < args->n_operands; i++)
		if (import_read(im, args->operand[i], cli->err) == -1)
			return CLI_USAGE;
	return CLI_OK;
}

static int read_server(struct cli *cli, struct import *im, const struct args *args)
{
	const char *path = args_value(args, "token-file"), *group;
	char token[TOKEN_SIZE], why[512];
	struct import_server server = {.url = args->operand[1],
		.token = path ? token : getenv("ZABBIX_TOKEN"),
		.ca_file = args_value(args, "ca")};

	if (args->n_operands > 2)
		return cli_usage(cli, "import: a URL cannot be combined with other input");
	if (path && secret_load(path, token, sizeof(token), why, sizeof(why)) == -1)
		return cli_usage(cli, "import: --token-file: %s", why);
	if (!server.token || !*server.token)
		return cli_usage(cli,
			"import: the API token of a Super admin is missing; accepted: --token-file FILE, or the variable ZABBIX_TOKEN");
	json_t *groups = json_array();

	for (int i = 0; (group = args_nth(args, "group", i)); i++)
		json_array_append_new(groups, json_string_nocheck(group));
	server.groups = groups;
	int status = import_read_server(im, &server, cli->err) == 0 ? CLI_OK : CLI_FAILED;

	explicit_bzero(token, sizeof(token));
	json_decref(groups);
	return status;
}

static int command_import(struct cli *cli, const struct args *args)
{
	const char *format = args->operand[0], *organization = args_value(args, "org"), *why;
	const struct import_options options = {.organization = organization,
		.zone = args_value(args, "zone"),
		.prefix = args_value(args, "prefix"),
		.all = args_has(args, "all")};
	struct import *im;
	int status;

	if (organization && organization_check(&organization, &why) == -1)
		return cli_usage(cli, "import: --org: accepted: %s", why);
	if (options.zone && !import_is_zone(options.zone))
		return cli_usage(cli,
			"import: --zone: '%s' is not a time zone of this system; accepted: an IANA name such as Asia/Tokyo",
			options.zone);
	if (options.prefix && !is_prefix(options.prefix))
		return cli_usage(cli,
			"import: --prefix: '%s' is not accepted; accepted: up to %d lower-case letters and digits",
			options.prefix, PREFIX_MAX_BYTES);
	im = import_new(format, &options);
	if (!im)
		return reject_import_format(cli, format);
	if ((options.all || options.prefix) && !import_has_all(im)) {
		import_free(im);
		return cli_usage(cli, "import: %s is not for '%s'; accepted: uptime-kuma",
			options.all ? "--all" : "--prefix", format);
	}
	status = import_has_server(im) && url_is_http(args->operand[1]) ? read_server(cli, im, args)
									: read_files(cli, im, args);
	if (status == CLI_OK && import_convert(im, cli->err) == -1)
		status = CLI_USAGE;
	if (status == CLI_OK)
		status = write_all(cli, im, args);
	else
		cli_note(cli, "quorate: nothing was written");
	import_free(im);
	return status;
}

/* ---- the command line */

// clang-format off
static const struct cli_option import_options[] = {
	{"save", 'o', "FILE", "write the monitors to FILE; default: standard output"},
	{"report", 0, "FILE", "write the report to FILE, with the names of all monitors; default: standard error"},
	{"secrets", 0, "FILE", "write the credentials to the new FILE (0600) as a shell script; default: omit them"},
	{"org", 0, "ORG", "the organization that the monitors belong to"},
	{"zone", 0, "ZONE", "the time zone of the other system, for its maintenance windows: Asia/Tokyo; default UTC"},
	{"all", 0, NULL, "uptime-kuma: also convert the notifications, their routes and the status pages"},
	{"prefix", 0, "WORD", "uptime-kuma: begin all names and ids with WORD, so that a second Uptime Kuma does not replace the first"},
	{"token-file", 0, "FILE", "zabbix: the API token of a Super admin; default: the variable ZABBIX_TOKEN"},
	{"group", 0, "NAME", "zabbix: only the hosts of this group and its subgroups; may be repeated"},
	{0},
};

const struct command import_commands[] = {
	{"import", NULL, "FORMAT FILE...", 2, ARGS_MAX, .options = import_options, .run = command_import,
		.summary = "Convert the configuration of another system to a file for 'quorate apply'",
		.details = "  quorate import mackerel monitors.json -o monitors.yml --secrets secrets.sh\n"
			"  quorate import zabbix https://zabbix.example.com/ --token-file token -o monitors.yml\n\n"
			"FORMAT is mackerel, zabbix, gatus, uptime-kuma or blackbox.\n"
			"The report begins with a summary and the commands to run. No coordinator is needed, and nothing is changed."},
	{0},
};
// clang-format on
