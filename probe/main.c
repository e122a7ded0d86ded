// SPDX-License-Identifier: MIT
/* quorate-probe: reads options and configuration, and calls daemon_run(), join_run() or
 * doctor_run(). The command `check` has its own options, so all its words go to
 * check_command_main(). See quorate-probe(8). */
#include "probe/conf/bounds.h"
#include "probe/conf/conf.h"
#include "proto/base/nearest.h"
#include "probe/daemon.h"
#include "probe/commands/doctor.h"
#include "probe/commands/join.h"
#include "probe/conf/join_state.h"
#include "probe/commands/check_command.h"
#include "probe/conf/token.h"
#include "probe/programs/helper.h"
#include "probe/programs/program.h"
#include "probe/selftest/placeholder.h"
#include "probe/wait_for_join.h"
#include "proto/base/args.h"
#include "proto/base/mem.h"
#include "proto/base/version.h"
#include "proto/options/private_args.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CONF_PATH "/etc/quorate/probe.yml"

enum { EXIT_USAGE = 2 }; /* for wrong options or a wrong configuration */

static const char usage[] =
	"usage: quorate-probe [-c FILE] [--wait [--file FILE]] [--check-config]\n"
	"       quorate-probe join [-c FILE] [--file FILE] [--force]\n"
	"       quorate-probe doctor [-c FILE] [-o text|json] [--quiet]\n"
	"       quorate-probe check [options] URL | TYPE TARGET | -f FILE\n"
	"\n"
	"Runs checks for a quorate coordinator. It makes only outbound connections.\n"
	"'join' reads the join string that 'quorate probe add' printed from standard\n"
	"input.\n"
	"'doctor' diagnoses this host's configuration and connectivity, and suggests\n"
	"fixes.\n"
	"'check' runs checks once from this host; see 'check --help'.\n"
	"\n"
	"  -c, --config FILE   configuration (default: " CONF_PATH ")\n"
	"      --check-config  validate the configuration and the token, and exit\n"
	"      --file FILE     join: read the join string from FILE; with --wait: join\n"
	"                      as soon as FILE exists\n"
	"      --force         join: replace another probe's token\n"
	"      --wait          wait until this host has joined instead of exiting\n"
	"  -o, --output FORM   doctor: text (the default) or json\n"
	"      --quiet         doctor: print failures only, and exit with 0 for warnings\n"
	"      --version       print the version and exit\n"
	"      --help          print this help and exit\n"
	"\n"
	"With an enrolment key in QUORATE_JOIN, the probe registers itself and needs no\n"
	"files. QUORATE_PROBE_KEY sets KEY of the configuration.\n"
	"SIGHUP reloads the configuration. See quorate-probe(8).\n";

static const char short_usage[] =
	"usage: quorate-probe [join|doctor|check] [options]; see --help\n";

enum option_code {
	OPTION_CHECK = 256,
	OPTION_FILE,
	OPTION_FORCE,
	OPTION_WAIT,
	OPTION_QUIET,
	OPTION_VERSION,
	OPTION_HELP
};

struct options {
	const char *path;
	bool path_given, check_only, join, wait, doctor, quiet;
	const char *output; /* NULL: not given */
	struct join_options joining;
	struct enrolment *enrolment; /* from the environment; NULL: none */
};

static int check_config(const char *path, const struct probe_conf *conf, bool has_token)
{
	char why[TOKEN_WHY_SIZE], *token = NULL;
	if (has_token && token_read(conf->token_file, &token, why)) {
		fprintf(stderr, "%s\n", why);
		return EXIT_USAGE;
	}
	mem_free_secret(token);
	const char *password_file = conf->coordinator.proxy_password_file;
	if (password_file && secret_read("password file", password_file, 1, &token, why)) {
		fprintf(stderr, "%s\n", why);
		return EXIT_USAGE;
	}
	if (password_file)
		mem_free_secret(token);
	printf("%s: ok\n", path);
	return EXIT_SUCCESS;
}

/* The exit status for wrong options; that of `doctor` differs. */
static int usage_status(int argc, char **argv)
{
	for (int i = 1; i < argc; i++)
		if (strcmp(argv[i], "doctor") == 0)
			return DOCTOR_USAGE;
	return EXIT_USAGE;
}

static void refuse_word(const char *word)
{
	static const char *const commands[] = {"join", "doctor", "check"};
	const char *near = nearest_name(word, commands, ARRAY_LEN(commands));
	char hint[HINT_SIZE];
	fprintf(stderr, "quorate-probe: unknown command '%s'%s\n%s", word, nearest_hint(near, hint),
		short_usage);
}

static int parse_doctor(int n_left, char **left, struct options *o)
{
	o->doctor = true;
	if (n_left > 0)
		fprintf(stderr, "quorate-probe: doctor: '%s' is not an option\n%s", left[0],
			short_usage);
	else if (o->check_only || o->wait || o->joining.file || o->joining.force)
		fputs("quorate-probe: doctor: accepted: -c FILE, -o text, -o json, --quiet\n",
			stderr);
	else if (o->output && strcmp(o->output, "text") != 0 && strcmp(o->output, "json") != 0)
		fprintf(stderr, "quorate-probe: doctor: -o %s: accepted: text, json\n", o->output);
	else
		return -1;
	return DOCTOR_USAGE;
}

/* Returns -1 to continue, otherwise the exit status. */
static int parse(int argc, char **argv, struct options *o)
{
	static const struct option options[] = {{"config", required_argument, NULL, 'c'},
		{"check-config", no_argument, NULL, OPTION_CHECK},
		{"file", required_argument, NULL, OPTION_FILE},
		{"force", no_argument, NULL, OPTION_FORCE},
		{"wait", no_argument, NULL, OPTION_WAIT},
		{"quiet", no_argument, NULL, OPTION_QUIET},
		{"output", required_argument, NULL, 'o'},
		{"version", no_argument, NULL, OPTION_VERSION},
		{"help", no_argument, NULL, OPTION_HELP}, {NULL, 0, NULL, 0}};
	const char *path = NULL;
	int code;
	while ((code = getopt_long(argc, argv, "c:o:", options, NULL)) != -1) {
		switch (code) {
		case 'c':
			args_set_once("quorate-probe", "config", &path, optarg);
			o->path = path;
			o->path_given = true;
			break;
		case 'o':
			args_set_once("quorate-probe", "output", &o->output, optarg);
			break;
		case OPTION_CHECK:
			o->check_only = true;
			break;
		case OPTION_FILE:
			args_set_once("quorate-probe", "file", &o->joining.file, optarg);
			break;
		case OPTION_FORCE:
			o->joining.force = true;
			break;
		case OPTION_WAIT:
			o->wait = true;
			break;
		case OPTION_QUIET:
			o->quiet = true;
			break;
		case OPTION_VERSION:
			printf("quorate-probe %s\n", version_of_build);
			return EXIT_SUCCESS;
		case OPTION_HELP:
			fputs(usage, stdout);
			return EXIT_SUCCESS;
		default:
			args_suggest(stderr, argv[optind - 1], options);
			fputs(short_usage, stderr);
			return usage_status(argc, argv);
		}
	}
	if (optind < argc && strcmp(argv[optind], "doctor") == 0)
		return parse_doctor(argc - optind - 1, argv + optind + 1, o);
	if (optind < argc && strcmp(argv[optind], "join") == 0) {
		o->join = true;
		optind++;
	}
	if (optind < argc && o->join) {
		fputs("quorate-probe: join: the join string is a secret: pass it on standard input or with --file FILE, not as an argument\n",
			stderr);
		return EXIT_USAGE;
	}
	if (optind < argc) {
		refuse_word(argv[optind]);
		return EXIT_USAGE;
	}
	if (o->output || o->quiet) {
		fputs(o->output ? "quorate-probe: -o belongs to doctor\n"
				: "quorate-probe: --quiet belongs to doctor\n",
			stderr);
		return EXIT_USAGE;
	}
	if (!o->join && ((o->joining.file && !o->wait) || o->joining.force)) {
		fputs("quorate-probe: --file belongs to join or --wait, and --force to join\n",
			stderr);
		return EXIT_USAGE;
	}
	if (o->join && (o->check_only || o->wait))
		fprintf(stderr, "quorate-probe: warning: %s has no effect with join\n",
			o->check_only ? "--check-config" : "--wait");
	return -1;
}

static int run_enrolled(const struct options *o, struct probe_conf *conf)
{
	char why[TOKEN_WHY_SIZE] = "--file: not accepted with " ENROLMENT_VARIABLE;
	if (o->joining.file || enrolment_complete(o->enrolment, conf, why)) {
		fprintf(stderr, "%s\n", why);
		return EXIT_USAGE;
	}
	return o->check_only ? check_config(o->path, conf, false)
			     : daemon_run(o->path, conf, o->enrolment, false);
}

static int run(const struct options *o, struct probe_conf *conf)
{
	char why[TOKEN_WHY_SIZE];
	bool is_outdated = false;
	if (o->join)
		return join_run(conf, &o->joining);
	if (o->check_only) {
		placeholder_warn(stderr, o->path, &conf->anchors);
		program_warn_of_unusable(stderr, o->path, &conf->programs);
	}
	if (o->enrolment)
		return run_enrolled(o, conf);
	if (o->wait && !wait_for_join_is_over(conf)) {
		if (o->check_only) {
			printf("%s: ok; this machine has not joined yet\n", o->path);
			return EXIT_SUCCESS;
		}
		if (wait_for_join_run(o->path, o->joining.file, conf, &is_outdated))
			return EXIT_SUCCESS;
	}
	if (join_state_complete(conf, why)) {
		fprintf(stderr, "%s%s%s\n", conf->name ? "" : o->path,
			conf->name ? "" : ":1:1: ", why);
		return EXIT_USAGE;
	}
	return o->check_only ? check_config(o->path, conf, true)
			     : daemon_run(o->path, conf, NULL, is_outdated);
}

/* Runs `check`, which may follow after -c FILE. All other words belong to it. Returns -1 if the
 * command is another one. */
static int run_check(int argc, char **argv)
{
	int at = 1;
	while (at < argc && strncmp(argv[at], "-", 1) == 0) {
		bool is_conf = strcmp(argv[at], "-c") == 0 || strcmp(argv[at], "--config") == 0;
		if (!is_conf && strncmp(argv[at], "-c", 2) != 0 &&
			strncmp(argv[at], "--config=", 9) != 0)
			return -1;
		at += is_conf ? 2 : 1;
	}
	if (at >= argc || strcmp(argv[at], "check") != 0)
		return -1;
	memmove(argv + 2, argv + 1, (size_t)(at - 1) * sizeof(*argv));
	return check_command_main(argc - 2, argv + 2, stdout, stderr);
}

int main(int argc, char **argv)
{
	struct options o = {.path = CONF_PATH};
	struct probe_conf conf;
	char why[TOKEN_WHY_SIZE];
	if (helper_is_called(argc, argv))
		return helper_main(argc, argv);
	argv = private_args(argc, argv);
	/* Before `check`, too, whose programs could otherwise find the key in /proc. */
	bool is_key_wrong = enrolment_from_environment(&o.enrolment, why) == -1;
	int status = run_check(argc, argv);
	if (status == -1)
		status = parse(argc, argv, &o);
	if (status >= 0) {
		enrolment_free(o.enrolment);
		return status;
	}
	if (is_key_wrong) {
		fprintf(stderr, "%s\n", why);
		return o.doctor ? DOCTOR_BROKEN : EXIT_USAGE;
	}
	if (o.doctor) {
		struct doctor_options options = {.conf_path = o.path,
			.conf_given = o.path_given,
			.enrolment = o.enrolment,
			.json = o.output && strcmp(o.output, "json") == 0,
			.quiet = o.quiet};
		status = doctor_run(&options, stdout);
		enrolment_free(o.enrolment);
		return status;
	}
	status = EXIT_USAGE;
	if (probe_conf_load(o.path, !o.path_given, &conf) == 0 && bounds_load_egress() == 0)
		status = run(&o, &conf);
	schema_clear(&probe_conf_schema, &conf);
	enrolment_free(o.enrolment);
	return status;
}
