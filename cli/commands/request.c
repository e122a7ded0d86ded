// SPDX-License-Identifier: MIT
/* The steps that most commands share: one request, and the output of its response. */
#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <stdlib.h>
#include <string.h>

static char *path_of(const char *request, va_list args)
{
	char *format = mem_printf("/api/v1%s", strchr(request, ' ') + 1),
	     *path = client_vpath(format, args);

	free(format);
	return path;
}

json_t *cli_call(struct cli *cli, json_t *body, const char *request, ...)
{
	struct client *client = cli_client(cli);
	json_t *response = NULL;
	va_list args;

	va_start(args, request);
	char *method = mem_strndup(request, strcspn(request, " ")), *path = path_of(request, args);
	va_end(args);
	if (client && client_call(client, method, path, body, &response) == 0 && !response)
		response = json_null();
	json_decref(body);
	free(method);
	free(path);
	return response;
}

json_t *cli_list(struct cli *cli, size_t max, const char *request, ...)
{
	struct client *client = cli_client(cli);
	json_t *list;
	va_list args;

	va_start(args, request);
	char *path = path_of(request, args);
	va_end(args);
	if (!client || client_list(client, path, max, &list) == -1)
		list = NULL;
	free(path);
	return list;
}

int cli_finish(json_t *response)
{
	int status = response ? CLI_OK : CLI_FAILED;

	json_decref(response);
	return status;
}

int cli_show(
	struct cli *cli, json_t *response, void (*print)(struct cli *cli, const json_t *response))
{
	if (response && cli->json)
		cli_print_json(cli, response);
	else if (response)
		print(cli, response);
	return cli_finish(response);
}

int cli_confirm(struct cli *cli, json_t *response, const char *format, ...)
{
	va_list args;

	if (response && cli->json) {
		cli_print_json(cli, response);
	} else if (response) {
		va_start(args, format);
		text_vprintf(cli->err, format, args);
		va_end(args);
		fputc('\n', cli->err);
	}
	return cli_finish(response);
}
