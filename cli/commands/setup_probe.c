// SPDX-License-Identifier: MIT
/* The probe's part of setup. It joins through the door like any other probe. */
#include "cli/commands/setup.h"

#include "cli/commands/region.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <time.h>

#define UNIT           "quorate-probe"
#define DEFAULT_REGION "local"
#define POLL_MS        200
#define POLLS_MAX      300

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

/* Takes BODY, which may be NULL. Returns the response, or NULL after an error. */
static json_t *call(
	struct cli *cli, const char *method, const char *format, const char *name, json_t *body)
{
	char *path = client_path(format, name);
	json_t *response = NULL;

	if (client_call(cli->client, method, path, body, &response) == -1) {
		json_decref(response);
		response = NULL;
	}
	json_decref(body);
	free(path);
	return response;
}

/* Takes CREDENTIALS, a response with a join string. */
static int join(struct cli *cli, json_t *credentials)
{
	int status = credentials ? CLI_OK : CLI_FAILED;

	if (credentials && !setup_run(value_text(credentials, "join", ""),
				   (const char *[]){UNIT, "join", NULL}))
		status = cli_fail(cli,
			"the local probe could not join; this machine must reach its own address. "
			"Correct the error above, or name another one with --address");
	json_decref(credentials);
	return status;
}

static int ensure_region(struct cli *cli, const char *region)
{
	int found = find(cli, "/api/v1/regions/%s", region, NULL);

	if (found != 404)
		return found == 200 ? CLI_OK : CLI_FAILED;
	json_t *created =
		call(cli, "POST", "/api/v1/regions", NULL, json_pack("{s:s}", "name", region));
	int status = created ? CLI_OK : CLI_FAILED;
	json_decref(created);
	return status;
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

/* A probe that cannot join is removed again, since it would hold a seat. */
static int add_probe(struct cli *cli, const char *name, const char *region)
{
	json_t *credentials = call(cli, "POST", "/api/v1/probes", NULL,
		json_pack("{s:s, s:s}", "name", name, "region", region));

	if (!credentials)
		return CLI_FAILED;
	if (join(cli, credentials) != CLI_OK) {
		json_decref(call(cli, "DELETE", "/api/v1/probes/%s", name, NULL));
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
	json_t *door = call(cli, "GET", "/api/v1/door", NULL, NULL), *pin;
	bool found = json_array_size(value_at(state, "pin")) == 0;
	size_t i;

	json_array_foreach (value_at(state, "pin"), i, pin)
		found = found || json_equal(pin, value_at(door, "pin"));
	json_decref(door);
	return found;
}

static int keep_probe(struct cli *cli, const json_t *probe, const char *region, bool rejoin)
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
	if (votes(probe) && !rejoin)
		return CLI_OK;
	if (join(cli, call(cli, "POST", "/api/v1/probes/%s/token", name, NULL)) != CLI_OK)
		return CLI_FAILED;
	return restart(cli);
}

static int await_vote(struct cli *cli, const char *name)
{
	json_t *probe = NULL;

	for (int i = 0; i < POLLS_MAX && !votes(probe); i++) {
		if (i > 0)
			nanosleep(&(struct timespec){.tv_nsec = POLL_MS * 1000000L}, NULL);
		json_decref(probe);
		if (!(probe = call(cli, "GET", "/api/v1/probes/%s", name, NULL)))
			return CLI_FAILED;
	}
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

/* CONF is probe.yml, and STATE what an earlier join has stored. */
static int set_up(
	struct cli *cli, const json_t *conf, const json_t *state, const char *region, bool rejoin)
{
	const char *joined = value_text(state, "probe", NULL);
	char *name = mem_strdup(value_text(conf, "name", joined));
	json_t *probe = NULL;
	int status = CLI_FAILED;

	if (joined && !is_ours(cli, state)) {
		cli_fail(cli,
			"the probe of this machine (%s) belongs to another coordinator; to move it: "
			"quorate probe add NAME --region REGION | quorate-probe join --force",
			joined);
	} else if (name && find(cli, "/api/v1/probes/%s", name, &probe) == -1) {
		status = CLI_FAILED;
	} else if (probe) {
		status = keep_probe(cli, probe, region, rejoin);
	} else {
		region = region ? region : DEFAULT_REGION;
		if (ensure_region(cli, region) == CLI_OK &&
			(name || (name = unused_name(cli, region))))
			status = add_probe(cli, name, region);
	}
	if (status == CLI_OK)
		status = await_vote(cli, name);
	json_decref(probe);
	free(name);
	return status;
}

int setup_probe(struct cli *cli, const char *region, bool rejoin)
{
	json_t *conf = setup_read(cli, "/etc/quorate/probe.yml");
	char *path =
		mem_printf("%s/coordinator.json", value_text(conf, "state_dir", "/var/lib/" UNIT));
	json_t *state = conf ? setup_read(cli, path) : NULL;
	int status = state ? set_up(cli, conf, state, region, rejoin) : CLI_FAILED;

	json_decref(state);
	json_decref(conf);
	free(path);
	return status;
}
