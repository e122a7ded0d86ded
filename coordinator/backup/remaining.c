// SPDX-License-Identifier: MIT
#include "coordinator/backup/remaining.h"

#include "coordinator/installation/identity.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <glob.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PRIVILEGED_PORTS 1024
#define PORT_DROP_IN     "/usr/share/quorate-coordinator/port-443.conf"

static void item(const char *format, ...) PRINTF_LIKE(1, 2);
static void item(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	fputs("- ", stdout);
	vprintf(format, args);
	putchar('\n');
	va_end(args);
}

static bool file_has(const char *path, const char *words)
{
	FILE *file = fopen(path, "re");
	char line[512];
	bool found = false;

	while (file && !found && fgets(line, sizeof(line), file))
		found = line[0] != '#' && strstr(line, words);
	if (file)
		fclose(file);
	return found;
}

/* Whether a drop-in lets the unit listen on a port below 1024. */
static bool may_use_low_ports(void)
{
	bool found = false;
	glob_t drop_ins;

	if (glob(MACHINE_DROP_INS "/*.conf", 0, NULL, &drop_ins) != 0)
		return false;
	for (size_t i = 0; !found && i < drop_ins.gl_pathc; i++)
		found = file_has(drop_ins.gl_pathv[i], "CAP_NET_BIND_SERVICE");
	globfree(&drop_ins);
	return found;
}

static void print_port(const struct coordinator_conf *conf)
{
	const char *colon = conf->door_listen ? strrchr(conf->door_listen, ':') : NULL;
	long port = colon ? strtol(colon + 1, NULL, 10) : PRIVILEGED_PORTS;

	if (port < PRIVILEGED_PORTS && !may_use_low_ports())
		item("Let the door listen on port %ld: install -D -t " MACHINE_DROP_INS
		     " " PORT_DROP_IN,
			port);
}

static void print_addresses(const struct coordinator_conf *conf)
{
	if (conf->door_listen && conf->door_addresses.n == 0)
		item("Point the host of %s to this machine: the probes connect to it.", conf->url);
	for (size_t i = 0; conf->door_listen && i < conf->door_addresses.n; i++)
		item("Point %s to this machine: the probes connect to it.",
			conf->door_addresses.item[i]);
}

static void print_files(const struct backup_options *o, const struct machine_files *files)
{
	char *copy = mem_printf("%s/coordinator.yml", o->folder);

	for (size_t i = 0; i < files->different.n; i++) {
		const char *path = files->different.item[i];

		if (strcmp(path, o->config) == 0)
			item("Compare %s, which already existed, with %s.", path, copy);
		else
			item("Compare %s, which already existed, with %s/files%s.", path, o->folder,
				path);
	}
	if (!backup_is_there(copy))
		item("Write %s as it was: the backup has no configuration.", o->config);
	free(copy);
}

static void print_id(const struct coordinator_conf *conf, const struct backup_options *o)
{
	char *path = mem_printf("%s.id", o->config), *id = identity_present_id(conf);

	if (id && !backup_is_there(path))
		item("Keep the coordinator from starting without its volume: echo %s >%s", id,
			path);
	free(id);
	free(path);
}

static void print_probe(
	const struct backup_options *o, const struct machine_files *files, bool has_unit)
{
	const char *name = files->probe.name;

	if (!name)
		return;
	if (files->lacks_probe_config)
		item("To run probe %s here, copy its settings from %s/probe.yml to " LOCAL_PROBE_CONFIG
		     ".",
			name, o->folder);
	if (files->probe.is_from_setup && has_unit)
		item("Let probe %s join again from this machine: quorate setup", name);
	else
		item("If this machine also replaces probe %s: quorate probe token %s | quorate-probe join",
			name, name);
}

void remaining_print(const struct coordinator_conf *conf, const struct backup_options *o,
	const struct machine_files *files, enum door_keys_source door, const json_t *revocations)
{
	/* A container has the default configuration file too. The directory is the test of
	 * sd_booted(3). */
	bool has_unit = o->of_unit && backup_is_there("/run/systemd/system");

	for (size_t i = 0; i < files->placed.n; i++)
		printf("%s is installed.\n", files->placed.item[i]);
	for (size_t i = 0; i < files->displaced.n; i++)
		printf("The previous configuration is in %s" MACHINE_ASIDE ".\n",
			files->displaced.item[i]);
	puts("\nWhat remains to do:");
	print_files(o, files);
	print_id(conf, o);
	if (door == DOOR_KEYS_OMITTED)
		item("Copy the old door.key and door.next.key to %s, or let all probes join again: the backup "
		     "has no keys.",
			conf->state_dir);
	if (has_unit)
		print_port(conf);
	item("Stop the old coordinator permanently, if it is still running.");
	item("Resolve the incidents that were opened after the backup, in PagerDuty and similar services: "
	     "their alerts are lost, so nothing closes them.");
	item("After the start, repeat the revocations and removals of probes, keys and links since the backup. "
	     "Probes that were added or rebuilt since then must join again.");
	print_addresses(conf);
	if (door == DOOR_KEYS_RESTORED)
		item("If the door's key was rotated once since the backup, run 'quorate door rotate' after the "
		     "start, or the probes cannot connect. After more rotations, let them join again.");
	if (has_unit)
		item("systemctl daemon-reload");
	item("%s", has_unit ? "systemctl start quorate-coordinator" : "Start quorate-coordinator.");
	for (size_t i = 0; i < json_array_size(revocations); i++) {
		text_printf(stdout, "- %s", json_string_value(json_array_get(revocations, i)));
		putchar('\n');
	}
	print_probe(o, files, has_unit);
}
