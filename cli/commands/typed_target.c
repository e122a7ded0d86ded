// SPDX-License-Identifier: MIT
#include "cli/commands/typed_target.h"

#include "cli/client/client.h"
#include "coordinator/lists/list.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

/* A new reference; NULL if the coordinator lacks the operation, or the key may not use it. */
static json_t *try_get(struct client *client, const char *path)
{
	json_t *response = NULL;

	if (client_request(client, "GET", path, NULL, &response) == 200)
		return response;
	json_decref(response);
	return NULL;
}

char *typed_target_organization(struct client *client, const json_t *options)
{
	const char *name = member_text(options, "organization");
	json_t *session = name ? NULL : try_get(client, "/api/v1/session");

	if (session)
		name = value_text(
			json_array_get(value_at(session, "organizations"), 0), "", "default");
	char *copy = name ? mem_strdup(name) : NULL;

	json_decref(session);
	return copy;
}

static json_t *defaults_of(struct client *client, const json_t *monitor)
{
	char *name = typed_target_organization(client, monitor),
	     *path = client_path("/api/v1/organizations/%s", name ? name : "default");
	json_t *organization = try_get(client, path),
	       *defaults = value_at(organization, "defaults");

	defaults = json_is_object(defaults) ? json_incref(defaults) : json_object();
	json_decref(organization);
	free(path);
	free(name);
	return defaults;
}

/* SOFTWARE is "0.2.1" or "quorate-probe/0.2.1". */
static bool is_before_0_3(const char *software)
{
	const char *slash = strchr(software, '/'), *version = slash ? slash + 1 : software;

	return strncmp(version, "0.1.", 4) == 0 || strncmp(version, "0.2.", 4) == 0;
}

/* Before 0.3.0, a coordinator rejects expect.allow_downgrade of an HTTP check, and a probe does not
 * vote with it. */
static bool supports_downgrade(struct client *client, const json_t *status)
{
	json_t *probes = try_get(client, "/api/v1/probes"), *probe;
	bool supports = !is_before_0_3(value_text(status, "version", ""));
	size_t i;

	json_array_foreach (value_at(probes, "items"), i, probe)
		supports = supports && !is_before_0_3(value_text(probe, "software", ""));
	json_decref(probes);
	return supports;
}

int typed_target_complete(struct cli *cli, json_t *monitors)
{
	struct client *client = cli_client(cli);
	json_t *status = NULL, *defaults, *monitor;
	size_t i;

	if (!client || client_request(client, "GET", "/api/v1/status", NULL, &status) == -1)
		return CLI_FAILED;
	defaults = defaults_of(client, json_array_get(monitors, 0));
	if (!supports_downgrade(client, status))
		json_object_set_new(member_or_add(defaults, "expect", json_object),
			"allow_downgrade", json_false());
	json_array_foreach (monitors, i, monitor)
		list_add_visitor_options(monitor, defaults);
	json_decref(defaults);
	json_decref(status);
	return CLI_OK;
}
