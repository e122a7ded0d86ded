// SPDX-License-Identifier: MIT
/* The probe's part of setup. It joins through the door like any other probe, but by loopback. */
#include "cli/commands/setup.h"

#include "cli/commands/region.h"
#include "proto/base/dump.h"
#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/joinstring.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define UNIT           "quorate-probe"
#define DEFAULT_REGION "local"
/* written by coordinator/backup/local_probe.c */
#define RESTORED    "/etc/quorate/probe.restored"
#define RECORD      "/etc/quorate/coordinator.yml.setup"
#define POLL_MS     200
#define POLLS_MAX   300
#define POLLS_SHORT 25 /* until setup looks for the reason why the probe does not vote */

struct local_probe {
	json_t *conf;     /* probe.yml */
	json_t *state;    /* what an earlier join has stored */
	json_t *restored; /* names the probe of the machine that this one replaces */
	bool is_orphan;   /* a restore has replaced the installation that it had joined */
	char *state_path;
	const char *address; /* of the door; NULL: those in the join string */
};

/* Returns the HTTP status, 200 or 404; -1 after an error. */
static int find(struct cli *cli, const char *format, const char *name, json_t **out)
{
	char *path = client_path(format, name);
	json_t *response = NULL;
	int status = client_request(cli->client, "GET", path, NULL, &response);

	if (status != 200 && status != 404 && status != -1) {
		client_print_problem(cli->client, status, response);
		status = -1;
	}
	if (out && status == 200)
		*out = json_incref(response);
	json_decref(response);
	free(path);
	return status;
}

/* The join string LINE, with ADDRESS (may be NULL) in place of its addresses. */
static char *readdressed(const char *line, const char *address)
{
	struct problems problems = {0};
	struct join_string j;
	char *result = NULL;

	if (join_string_decode(line, strlen(line), &j, &problems) == 0 && address) {
		struct join_string local = j;
		local.addresses = (struct strings){.item = (char **)(uintptr_t)&address, .n = 1};
		result = join_string_encode(&local);
	}
	join_string_clear(&j);
	return result ? result : mem_strdup(line);
}

/* Takes ownership of CREDENTIALS, a response with a join string. */
static int join(struct cli *cli, const struct local_probe *local, json_t *credentials)
{
	if (!credentials)
		return CLI_FAILED;
	char *line = readdressed(value_text(credentials, "join", ""), local->address);
	bool joined = setup_run(
		line, (const char *[]){UNIT, "join", local->is_orphan ? "--force" : NULL, NULL});

	mem_free_secret(line);
	json_decref(credentials);
	return joined ? CLI_OK
		      : cli_fail(cli, "the local probe could not join; correct the error above, "
				      "and run setup again");
}

static int ensure_region(struct cli *cli, const char *region)
{
	int found = find(cli, "/api/v1/regions/%s", region, NULL);

	if (found != 404)
		return found == 200 ? CLI_OK : CLI_FAILED;
	return cli_finish(cli_call(cli, json_pack("{s:s}", "name", region), "POST /regions"));
}

/* REGION-1, or the next name that no probe has. NULL after an error. */
static char *unused_name(struct cli *cli, const char *region)
{
	for (int n = 1;; n++) {
		char *name = mem_printf("%s-%d", region, n);
		int found = find(cli, "/api/v1/probes/%s", name, NULL);
		if (found == 404)
			return name;
		free(name);
		if (found == -1)
			return NULL;
	}
}

static int restart(struct cli *cli)
{
	return setup_restart(UNIT) ? CLI_OK
				   : cli_fail(cli, "the probe did not start; 'journalctl -u " UNIT
						   "' shows why");
}

/* A probe that cannot join is removed again, so that the next run can use its name. */
static int add_probe(
	struct cli *cli, const struct local_probe *local, const char *name, const char *region)
{
	json_t *credentials = cli_call(
		cli, json_pack("{s:s, s:s}", "name", name, "region", region), "POST /probes");

	if (!credentials)
		return CLI_FAILED;
	if (join(cli, local, credentials) != CLI_OK) {
		json_decref(cli_call(cli, NULL, "DELETE /probes/%s", name));
		return CLI_FAILED;
	}
	region_note_probe(cli, region);
	return restart(cli);
}

static bool votes(const json_t *probe)
{
	return text_same(value_text(probe, "standing", NULL), "voting") &&
	       value_text(probe, "heard_at", NULL);
}

/* Whether the join state STATE has a pin of this coordinator. */
static bool is_ours(struct cli *cli, const json_t *state)
{
	json_t *door = cli_call(cli, NULL, "GET /door"), *pin;
	bool found = json_array_size(value_at(state, "pin")) == 0;
	size_t i;

	json_array_foreach (value_at(state, "pin"), i, pin)
		found = found || json_equal(pin, value_at(door, "pin"));
	json_decref(door);
	return found;
}

/* Returns the probe as soon as it votes, or as it is after POLLS attempts. NULL after an error. */
static json_t *poll_probe(struct cli *cli, const char *name, int polls)
{
	json_t *probe = cli_call(cli, NULL, "GET /probes/%s", name);

	for (int i = 1; i < polls && probe && !votes(probe); i++) {
		nanosleep(&(struct timespec){.tv_nsec = POLL_MS * 1000000L}, NULL);
		json_decref(probe);
		probe = cli_call(cli, NULL, "GET /probes/%s", name);
	}
	return probe;
}

static bool needs_address(const struct local_probe *local)
{
	const json_t *known = value_at(local->state, "addresses");

	return local->address && known &&
	       (json_array_size(known) != 1 ||
		       !text_same(json_string_value(json_array_get(known, 0)), local->address));
}

static int store_address(struct cli *cli, const struct local_probe *local)
{
	json_object_set_new(local->state, "addresses", json_pack("[s]", local->address));
	char *text = dump_json(local->state, JSON_INDENT(1));
	int status = text ? setup_write(cli, local->state_path, text) : CLI_FAILED;

	free(text);
	return status;
}

/* A new token revokes the old one, so it is requested only if that one is of no use. */
static bool needs_token(const struct local_probe *local)
{
	static const char *const is_refused[] = {
		"sh", "-c", UNIT " doctor | grep -q 'refused: unauthorized'", NULL};
	char *usual =
		mem_printf("%s/token", value_text(local->conf, "state_dir", "/var/lib/" UNIT));
	bool has_token = access(value_text(local->conf, "token_file", usual), F_OK) == 0;
	bool has_door = value_at(local->state, "addresses") ||
			value_at(local->conf, "coordinator.addresses");

	free(usual);
	return !has_token || !has_door || setup_run(NULL, is_refused);
}

static int repair(struct cli *cli, const struct local_probe *local, const char *name)
{
	if (restart(cli) != CLI_OK)
		return CLI_FAILED;
	json_t *probe = poll_probe(cli, name, POLLS_SHORT);
	if (!probe)
		return CLI_FAILED;
	bool works = votes(probe);
	json_decref(probe);
	if (works || !needs_token(local))
		return CLI_OK;
	if (join(cli, local, cli_call(cli, NULL, "POST /probes/%s/token", name)) != CLI_OK)
		return CLI_FAILED;
	return restart(cli);
}

static int keep_probe(
	struct cli *cli, const struct local_probe *local, const json_t *probe, const char *region)
{
	const char *name = value_text(probe, "name", ""), *has = value_text(probe, "region", "");

	if (region && !text_same(region, has))
		return cli_fail(cli,
			"--region: the local probe %s is already in region %s; to move it, run "
			"'quorate probe remove %s', and setup again",
			name, has, name);
	if (json_is_true(value_at(probe, "drained")))
		return cli_fail(
			cli, "the local probe is drained; run 'quorate probe undrain %s'", name);
	if (!needs_address(local))
		return votes(probe) ? CLI_OK : repair(cli, local, name);
	return store_address(cli, local) == CLI_OK ? repair(cli, local, name) : CLI_FAILED;
}

static int await_vote(struct cli *cli, const char *name)
{
	json_t *probe = poll_probe(cli, name, POLLS_MAX);

	if (!probe)
		return CLI_FAILED;
	int status = CLI_OK;
	if (votes(probe))
		text_printf(cli->out, "Probe %s votes in region %s.\n", name,
			value_text(probe, "region", "?"));
	else
		status = cli_fail(cli, "probe %s is %s; 'sudo quorate-probe doctor' shows why",
			name, value_text(probe, "standing", "?"));
	json_decref(probe);
	return status;
}

int setup_record_probe(struct cli *cli, const char *name)
{
	char *line = mem_printf("%s\n", name), *old = file_read_text(RECORD, 0, strlen(line) + 1);
	int status = text_same(old, line) ? CLI_OK : setup_write(cli, RECORD, line);

	free(old);
	free(line);
	return status;
}

static int set_up(struct cli *cli, const struct local_probe *local, const char *region)
{
	const char *joined = value_text(local->state, "probe", NULL);
	char *name = mem_strdup(value_text(
		local->conf, "name", joined ? joined : value_text(local->restored, "probe", NULL)));
	json_t *probe = NULL;
	int status = CLI_FAILED;

	if (joined && !is_ours(cli, local->state)) {
		cli_fail(cli,
			"the probe of this machine (%s) belongs to another coordinator; to move it: "
			"quorate probe add NAME --region REGION | quorate-probe join --force",
			joined);
	} else if (name && find(cli, "/api/v1/probes/%s", name, &probe) == -1) {
		status = CLI_FAILED;
	} else if (probe) {
		status = keep_probe(cli, local, probe, region);
	} else {
		region = region ? region : DEFAULT_REGION;
		if (ensure_region(cli, region) == CLI_OK &&
			(name || (name = unused_name(cli, region))))
			status = add_probe(cli, local, name, region);
	}
	if (status == CLI_OK)
		status = await_vote(cli, name);
	if (status == CLI_OK)
		status = setup_record_probe(cli, name);
	json_decref(probe);
	free(name);
	return status;
}

static char *state_path_of(const json_t *conf)
{
	return mem_printf("%s/coordinator.json", value_text(conf, "state_dir", "/var/lib/" UNIT));
}

char *setup_probe_name(struct cli *cli)
{
	json_t *conf = setup_read(cli, "/etc/quorate/probe.yml");
	char *path = state_path_of(conf);
	json_t *state = conf ? setup_read(cli, path) : NULL;
	char *name =
		value_at(state, "probe") && is_ours(cli, state)
			? mem_strdup(value_text(conf, "name", value_text(state, "probe", NULL)))
			: NULL;

	json_decref(state);
	json_decref(conf);
	free(path);
	return name;
}

int setup_probe(struct cli *cli, const char *region, const char *local)
{
	struct local_probe p = {
		.conf = setup_read(cli, "/etc/quorate/probe.yml"), .address = local};

	p.state_path = state_path_of(p.conf);
	p.state = p.conf ? setup_read(cli, p.state_path) : NULL;
	p.restored = p.state ? setup_read(cli, RESTORED) : NULL;
	p.is_orphan = json_equal(value_at(p.restored, "replaced_pin"), value_at(p.state, "pin"));
	if (p.is_orphan)
		json_object_clear(p.state);
	int status = p.restored ? set_up(cli, &p, region) : CLI_FAILED;

	if (status == CLI_OK)
		(void)unlink(RESTORED);
	json_decref(p.restored);
	json_decref(p.state);
	json_decref(p.conf);
	free(p.state_path);
	return status;
}
