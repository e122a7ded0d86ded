// SPDX-License-Identifier: MIT
#include "tests/whole/client.h"

#include "coordinator/api/http/server.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "tests/whole/machine.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define RESPONSE_MAX_BYTES (1 << 20)
#define TIMEOUT_MS         500

static struct loop *the_loop;
static char key[128];

/* Simulations run in parallel, so the coordinator opens no port. */
REPLACES int api_listen_tcp(struct api *api UNUSED, const char *text UNUSED)
{
	return 0;
}

void client_start(struct loop *loop)
{
	FILE *in = fopen(STATE_DIR "/admin.key", "r");

	ensure(in && fscanf(in, "%127s", key) == 1);
	fclose(in);
	the_loop = loop;
}

static int send_request(const char *line, const char *headers, const char *text)
{
	const struct sockaddr_un address = {AF_UNIX, STATE_DIR "/api.sock"};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	char *request =
		mem_printf("%s HTTP/1.0\r\nHost: localhost\r\n%sContent-Length: %zu\r\n\r\n%s",
			line, headers, strlen(text), text);

	ensure(connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0);
	ensure(write(fd, request, strlen(request)) == (ssize_t)strlen(request));
	free(request);
	return fd;
}

static void read_response(int fd, struct buf *out)
{
	int64_t until_ms = machine_now_ms() + TIMEOUT_MS;
	char part[16384];

	machine_settle(the_loop);
	for (ssize_t n; (n = read(fd, part, sizeof(part))) != 0;) {
		ensure(machine_now_ms() < until_ms);
		if (n > 0)
			ensure(buf_add(out, part, (size_t)n) == 0);
		else
			machine_step(the_loop, machine_now_ms() + 1);
	}
	close(fd);
}

char *client_send(const char *line, const char *headers, const char *body)
{
	struct buf response;

	buf_init(&response, RESPONSE_MAX_BYTES);
	read_response(send_request(line, headers, body), &response);
	const char *text = buf_text(&response), *content = strstr(text, "\r\n\r\n");
	ensure(content);
	int status = atoi(text + strlen("HTTP/1.0 "));
	if (status >= 300 && status != 303 && status != 409) {
		fprintf(stderr, "%s: status %d: %s\n", line, status, content + 4);
		_exit(1);
	}
	char *out = mem_strdup(status == 409 ? "" : content + 4);
	buf_clear(&response);
	return out;
}

char *client_read(const char *line)
{
	char headers[256];

	snprintf(headers, sizeof(headers), "Authorization: Bearer %s\r\n", key);
	return client_send(line, headers, "");
}

static json_t *call_with(const char *secret, json_t *body, const char *line)
{
	char headers[256];

	snprintf(headers, sizeof(headers),
		"Authorization: Bearer %s\r\nContent-Type: application/json\r\n", secret);
	char *text = body ? json_dumps(body, JSON_COMPACT) : mem_strdup(""),
	     *response = client_send(line, headers, text);
	json_t *out = json_loads(response, 0, NULL);

	json_decref(body);
	free(text);
	free(response);
	return out;
}

json_t *client_call(json_t *body, const char *format, ...)
{
	char line[256];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	return call_with(key, body, line);
}

json_t *client_call_as(const char *organization, json_t *body, const char *line)
{
	static char secret[128];

	if (!secret[0]) {
		json_t *made = client_call(json_pack("{s:s, s:s, s:s}", "name", organization,
						   "organization", organization, "role", "admin"),
			"POST /api/v1/keys");
		snprintf(secret, sizeof(secret), "%s", value_text(made, "secret", ""));
		json_decref(made);
	}
	return call_with(secret, body, line);
}
