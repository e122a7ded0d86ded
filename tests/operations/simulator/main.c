// SPDX-License-Identifier: MIT
/*
 * usage: operations ORIGIN_S NOW_S
 *
 * One run of the coordinator on virtual time, with coordinator.yml of the current directory. simulated.py steers it: each
 * line of the standard input is a command in JSON, and its end stops the coordinator. Nothing runs between two commands, so
 * requests to the API arrive at a defined time. The output has a line for each message, and an empty line when the program
 * is ready for a command.
 */
#include "coordinator/api/pages/pages.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/link/link.h"
#include "tests/operations/simulator/inboxes.h"
#include "tests/operations/simulator/probes.h"
#include "tests/whole/disk.h"
#include "tests/whole/machine.h"
#include "tests/whole/program.h"

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#define HANG_S 300 /* of real time, for one command */

static struct loop *the_loop;

/* The routes of the dashboard need files, but their content does not matter. */
REPLACES const struct web_file web_files[] = {
	{"index.html", "text/html", (const unsigned char *)"<p>", 3, false},
	{"icon.svg", "image/svg+xml", (const unsigned char *)"<svg/>", 6, false},
};
REPLACES const size_t web_files_n = ARRAY_LEN(web_files);

/* The door is open for its API, but the probes use the link in memory. */
REPLACES int link_server_bind(struct link_server *server UNUSED, enum link_stream stream UNUSED,
	const char *address UNUSED)
{
	return 0;
}

static void advance(json_t *command)
{
	int64_t until_ms = value_int(command, "until_ms", 0);

	machine_settle(the_loop);
	do {
		machine_step(the_loop, disk_next_ms(until_ms));
		while (disk_finish(machine_now_ms()))
			machine_settle(the_loop);
	} while (machine_now_ms() < until_ms);
}

static void delay_store(json_t *command)
{
	disk_set_delay(DISK_STATE, value_int(command, "state_ms", 0));
	disk_set_delay(DISK_RESULTS, value_int(command, "results_ms", 0));
	disk_set_delay(DISK_QUERIES, value_int(command, "queries_ms", 0));
}

static void reload(json_t *command UNUSED)
{
	ensure(raise(SIGHUP) == 0);
	machine_settle(the_loop);
}

static void execute(const char *line)
{
	static const struct {
		const char *name;
		void (*run)(json_t *command);
	} commands[] = {{"advance", advance}, {"store", delay_store}, {"reload", reload},
		{"inbox", inboxes_set}, {"probe", probes_set}, {"site", probes_set_site}};
	json_t *command = json_loads(line, 0, NULL);
	size_t i = 0;

	while (!text_same(commands[i].name, value_text(command, "do", ""))) {
		i++;
		ensure(i < ARRAY_LEN(commands));
	}
	commands[i].run(command);
	json_decref(command);
}

void driver_run_loop(struct loop *loop)
{
	char line[4096];

	the_loop = loop;
	inboxes_start(loop);
	probes_start(loop);
	while (puts("") != EOF && fflush(stdout) == 0 && fgets(line, sizeof(line), stdin)) {
		alarm(HANG_S);
		execute(line);
	}
	probes_stop();
}

int main(int argc, char **argv)
{
	ensure(argc == 3);
	alarm(HANG_S);
	json_object_seed(1);
	machine_boot(atoll(argv[1]) * 1000, atoi(argv[2]));
	return coordinator_main(2, (char *[]){argv[0], (char[]){"-ccoordinator.yml"}, NULL});
}
