// SPDX-License-Identifier: MIT
/* The command lines of backup, restore, check, import and rollback. */
#include "coordinator/backup/backup.h"
#include "coordinator/backup/import.h"
#include "coordinator/backup/invalid_config.h"
#include "coordinator/backup/rollback.h"
#include "proto/base/args.h"

#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define KEEP_MAX 1000

enum { EXIT_USAGE = 2 };

static const char usage[] =
	"Usage: quorate-coordinator backup [-c FILE] [--without-keys] [--without-results]\n"
	"                                  [--keep N] FOLDER\n"
	"       quorate-coordinator restore [-c FILE] [--replace] FOLDER\n"
	"       quorate-coordinator check [-c FILE] [FOLDER]\n"
	"       quorate-coordinator import [-c FILE] sqlite:FOLDER | postgresql://ADDRESS\n"
	"       quorate-coordinator rollback [-c FILE] [--replace] VERSION\n"
	"\n"
	"backup   copy a coordinator, which may be running, into the new directory FOLDER\n"
	"restore  restore a backup while the coordinator is stopped\n"
	"check    verify a backup, or the coordinator's state directory, and list its contents\n"
	"import   copy a store into the empty one of the configuration: SQLite to PostgreSQL, or back\n"
	"rollback say whether the older VERSION can read the state; if not, list what would be lost (status 3)\n"
	"\n"
	"  -c, --config FILE      configuration (default: " BACKUP_DEFAULT_CONFIG ")\n"
	"      --without-keys     omit the secret key, the link key and the configuration\n"
	"      --without-results  omit the raw results; the hourly and daily history is kept\n"
	"      --keep N           create a timestamped backup in FOLDER, and keep the newest N\n"
	"      --replace          restore: move the existing state to before-restore\n"
	"                         rollback: if VERSION needs a copy, use it, and save the state in before-rollback\n"
	"  -h, --help             print this help\n";

static const struct {
	const char *name;
	int (*run)(const struct coordinator_conf *conf, const struct backup_options *o);
	const char *operand;
	bool operand_needed;
	const char *options; /* their codes in parse() */
} commands[] = {
	{"backup", backup_make, "FOLDER", true, "chKRN"},
	{"restore", backup_restore, "FOLDER", true, "chP"},
	{"check", backup_check, "FOLDER", false, "ch"},
	{"import", import_run, "FOLDER", true, "ch"},
	{"rollback", rollback_run, "VERSION", true, "chP"},
};

static int find(const char *word)
{
	for (size_t i = 0; word && i < ARRAY_LEN(commands); i++)
		if (strcmp(commands[i].name, word) == 0)
			return (int)i;
	return -1;
}

bool backup_is_command(const char *word)
{
	return find(word) != -1;
}

static void print_short_usage(const char *command)
{
	fprintf(stderr, "Usage: quorate-coordinator %s [options] %s; see --help\n", command,
		commands[find(command)].operand);
}

/* -1: go on; else the exit status. */
static int parse(int argc, char **argv, struct backup_options *o)
{
	static const struct option longs[] = {{"config", required_argument, NULL, 'c'},
		{"without-keys", no_argument, NULL, 'K'},
		{"without-results", no_argument, NULL, 'R'}, {"replace", no_argument, NULL, 'P'},
		{"keep", required_argument, NULL, 'N'}, {"help", no_argument, NULL, 'h'}, {0}};
	const char *config = NULL, *keep = NULL;
	int option, index = 0;

	while ((option = getopt_long(argc, argv, "c:h", longs, &index)) != -1) {
		/* This is only a warning, so that a scheduled backup is still made. */
		if (option != '?' && !strchr(commands[find(argv[0])].options, option))
			fprintf(stderr,
				"quorate-coordinator: warning: --%s has no effect with %s\n",
				longs[index].name, argv[0]);
		switch (option) {
		case 'c':
			args_set_once("quorate-coordinator", "config", &config, optarg);
			o->config = config;
			o->config_given = true;
			break;
		case 'K':
			o->without_keys = true;
			break;
		case 'R':
			o->without_results = true;
			break;
		case 'P':
			o->replace = true;
			break;
		case 'N':
			args_set_once("quorate-coordinator", "keep", &keep, optarg);
			o->keep = atoi(keep);
			if (o->keep >= 1 && o->keep <= KEEP_MAX)
				break;
			fprintf(stderr,
				"quorate-coordinator: --keep: '%s'; accepted: a number from 1 to "
				"%d\n",
				optarg, KEEP_MAX);
			return EXIT_USAGE;
		case 'h':
			fputs(usage, stdout);
			return 0;
		default:
			print_short_usage(argv[0]);
			return EXIT_USAGE;
		}
	}
	if (optind < argc)
		o->folder = argv[optind++];
	if (optind == argc)
		return -1;
	fprintf(stderr, "quorate-coordinator: unexpected argument '%s'\n", argv[optind]);
	print_short_usage(argv[0]);
	return EXIT_USAGE;
}

int backup_main(int argc, char **argv)
{
	struct backup_options o = {.config = BACKUP_DEFAULT_CONFIG};
	struct coordinator_conf conf;
	int command = find(argv[0]), status = parse(argc, argv, &o);

	if (status != -1)
		return status;
	o.of_unit = strcmp(o.config, BACKUP_DEFAULT_CONFIG) == 0;
	if (!o.folder && commands[command].operand_needed) {
		fprintf(stderr, "quorate-coordinator: %s: which %s?\n", argv[0],
			commands[command].operand);
		print_short_usage(argv[0]);
		return EXIT_USAGE;
	}
	if (coordinator_conf_load(o.config, !o.config_given, &conf) == -1) {
		if (commands[command].run == backup_make && o.keep > 0)
			backup_outcome_invalid_config(o.config);
		return 1;
	}
	umask(0077);
	bool is_postgres = strncmp(conf.store, "postgresql:", 11) == 0;

	if (backup_store_folder(&conf) || commands[command].run == import_run ||
		(is_postgres && commands[command].run == rollback_run))
		status = commands[command].run(&conf, &o);
	else if (is_postgres)
		status = -backup_fail(
			"the store is a PostgreSQL database: use pg_dump, and keep a copy of state.key, door.key and coordinator.yml beside the dump");
	else
		status = -backup_fail("store: %s stores nothing on disk", conf.store);
	coordinator_conf_clear(&conf);
	return status;
}
