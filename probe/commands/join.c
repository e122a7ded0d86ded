// SPDX-License-Identifier: MIT
/*
 * Joining can be stopped at any point and run again. The new token is on disk before the
 * coordinator gets it, in a file whose name is made from the join string. It is moved to its place
 * after the coordinator has accepted it. The join string never appears in an argument, a log or a
 * message.
 */
#include "probe/commands/join.h"

#include "probe/link/dial.h"
#include "probe/conf/join_state.h"
#include "proto/base/buf.h"
#include "proto/base/dump.h"
#include "proto/base/encoding.h"
#include "proto/base/file.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/utf8.h"
#include "proto/http_request.h"
#include "proto/joinstring.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define EXIT_REQUEST_FAILED     1 /* the request to the coordinator has failed */
#define EXIT_USAGE              2
#define TOKEN_HEX_BYTES         22
#define HASH_SIZE               (2 * SHA256_DIGEST_LENGTH + 1)
#define JOIN_RESPONSE_MAX_BYTES 16384
#define BUSY_RETRIES            15 /* attempts with a busy coordinator, one each second */

struct joining {
	const struct probe_conf *conf;
	struct join_string string;
	char hash[HASH_SIZE]; /* hash of the secret in the join string */
	char *token;
	char *pending; /* file that holds the token until the coordinator has accepted it */
	bool in_place; /* token_file has this token already */
	char why[TOKEN_WHY_SIZE];
};

static int fail(int status, const char *why)
{
	fprintf(stderr, "quorate-probe: join: %s\n", why);
	return status;
}

static void hash_secret(const char *secret, char out[HASH_SIZE])
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	SHA256((const unsigned char *)secret, strlen(secret), digest);
	hex_encode(out, digest, sizeof digest);
}

/* ---- the join string */

static int read_string(struct joining *j, const char *path)
{
	char text[INPUT_ROOM(JOIN_STRING_MAX_BYTES)];
	struct problems problems = {0};
	int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : STDIN_FILENO, result = -1;
	if (!path && isatty(fd))
		fputs("Paste the join string, then press Enter and Ctrl-D:\n", stderr);
	ssize_t size = fd == -1 ? -1 : file_read_secret(fd, text, sizeof text);
	if (size == -1)
		snprintf(j->why, sizeof j->why, "%s: %s", path ? path : "standard input",
			strerror(errno));
	else if (join_string_decode(text, (size_t)size, &j->string, &problems))
		snprintf(j->why, sizeof j->why, "%s%s%s", problems.item[0].path,
			problems.item[0].path[0] ? ": " : "", problems.item[0].message);
	else
		result = 0;
	explicit_bzero(text, sizeof text);
	if (path && fd != -1)
		close(fd);
	return result;
}

/* ---- the token */

static int new_token(struct joining *j)
{
	char hex[2 * TOKEN_HEX_BYTES + 1];
	rand_hex(hex, TOKEN_HEX_BYTES);
	j->token = mem_printf("qpt_%s", hex);
	explicit_bzero(hex, sizeof hex);
	// NOLINTNEXTLINE(clang-analyzer-unix.Malloc): J owns the token
	return private_write(j->pending, j->token, j->why);
}

/* Whether the existing token belongs to this probe, according to the earlier joining or to
 * probe.yml. */
static bool is_ours(const struct joining *j, const struct join_state *before)
{
	const char *owner = before ? before->probe : j->conf->name;
	return owner && strcmp(owner, j->string.probe) == 0;
}

/* Chooses the token: the same join string results in the same token, and another one in a new
 * token. */
static int choose_token(struct joining *j, bool force)
{
	struct join_state before;
	int found = join_state_read(j->conf->state_dir, &before, j->why), result = -1;
	bool there = access(j->conf->token_file, F_OK) == 0;
	if (found == -1 && !force)
		return -1;
	if (there && !force && !is_ours(j, found == 0 ? &before : NULL)) {
		snprintf(j->why, sizeof j->why,
			"%s holds the token of another probe; --force replaces it",
			j->conf->token_file);
	} else if (access(j->pending, F_OK) == 0) {
		result = token_read(j->pending, &j->token, j->why);
	} else if (there && found == 0 && before.string_hash &&
		   strcmp(before.string_hash, j->hash) == 0) {
		j->in_place = true;
		result = token_read(j->conf->token_file, &j->token, j->why);
	} else {
		result = new_token(j);
	}
	if (found == 0)
		schema_clear(&join_state_schema, &before);
	return result;
}

static int keep_token(struct joining *j)
{
	struct join_state now = {.probe = j->string.probe,
		.addresses = j->string.addresses,
		.pin = j->string.pins,
		.name = j->string.ca_name,
		.organization = j->string.organization,
		.string_hash = j->hash};
	if (join_state_write(j->conf->state_dir, &now, j->why))
		return -1;
	if (j->in_place)
		return 0;
	if (private_write(j->conf->token_file, j->token, j->why))
		return -1;
	unlink(j->pending);
	return 0;
}

/* ---- the request */

static char *request_text(const struct joining *j)
{
	json_t *json = json_pack("{s:s, s:s, s:s}", "probe", j->string.probe, "secret",
		j->string.secret, "token", j->token);
	char *text = dump_json(json, JSON_COMPACT);
	json_decref(json);
	return text;
}

/* Sends the request. Returns the HTTP status; or 0, and in WHY what went wrong. */
static long post(struct joining *j, const struct dial_config *dial, const char *address,
	const char *body, struct http_response *response)
{
	struct curl_slist *scratch = NULL, *headers = NULL;
	CURL *easy = curl_easy_init();
	long status = 0;
	ensure(easy);
	if (dial_set(easy, dial, address, "/api/v1/join", &scratch)) {
		snprintf(j->why, sizeof j->why, "%s: not an address", address);
		goto out;
	}
	headers = dial_post(easy, body, response);
	CURLcode code = curl_easy_perform(easy);
	if (code == CURLE_OK)
		curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
	else
		snprintf(j->why, sizeof j->why, "%s: %s", address,
			dial_error(code, response->error));
out:
	curl_easy_cleanup(easy);
	curl_slist_free_all(headers);
	curl_slist_free_all(scratch);
	return status;
}

/* Reports a rejection with the coordinator's own message. */
static void describe_rejection(struct joining *j, long status, const struct buf *answer)
{
	json_t *json = json_loads(buf_text(answer), 0, NULL);
	const char *detail = json_string_value(json_object_get(json, "detail"));
	snprintf(j->why, sizeof j->why, "the coordinator rejected the request: %s (status %ld)",
		detail ? detail : "it gave no reason", status);
	/* The response may come from another program, so it is untrusted. */
	utf8_replace_controls(utf8_trim(j->why), '?');
	json_decref(json);
}

static bool is_busy(long status)
{
	return status == 429 || status == 503;
}

/* Tries each address until one responds. Its response is final, unless it is busy. */
static long post_to_addresses(struct joining *j, const struct dial_config *dial, const char *body,
	struct http_response *response)
{
	long status = 0;
	for (size_t i = 0; i < j->string.addresses.n && status == 0; i++)
		for (int k = 0; k <= BUSY_RETRIES; k++) {
			status = post(j, dial, j->string.addresses.item[i], body, response);
			if (!is_busy(status) || k == BUSY_RETRIES)
				break;
			(void)nanosleep(&(struct timespec){.tv_sec = 1}, NULL);
		}
	return status;
}

static int request_join(struct joining *j)
{
	const struct door_address *local = &j->conf->coordinator;
	struct door_address door = {.addresses = j->string.addresses,
		.pin = j->string.pins,
		.ca = j->string.pins.n ? NULL : local->ca,
		.name = j->string.ca_name,
		.proxy = local->proxy};
	char *password = NULL, *body;
	struct http_response response;
	if (local->proxy_password_file &&
		secret_read("password file", local->proxy_password_file, 1, &password, j->why))
		return -1;
	struct dial_config dial = {.coordinator = &door, .proxy_password = password};
	buf_init(&response.body, JOIN_RESPONSE_MAX_BYTES);
	body = request_text(j);
	long status = post_to_addresses(j, &dial, body, &response);
	if (status != 200 && status != 0)
		describe_rejection(j, status, &response.body);
	mem_free_secret(body);
	mem_free_secret(password);
	buf_clear(&response.body);
	return status == 200 ? 0 : -1;
}

/* ---- the whole command */

static int prepare(struct joining *j, const struct join_options *options)
{
	const struct probe_conf *conf = j->conf;
	if (read_string(j, options->file))
		return -1;
	if (conf->name && strcmp(conf->name, j->string.probe) != 0) {
		snprintf(j->why, sizeof j->why,
			"the join string is for probe '%s', but the configuration has name: %s",
			j->string.probe, conf->name);
		return -1;
	}
	if (mkdir(conf->state_dir, 0700) == -1 && errno != EEXIST) {
		snprintf(j->why, sizeof j->why, "%s: %s", conf->state_dir, strerror(errno));
		return -1;
	}
	hash_secret(j->string.secret, j->hash);
	j->pending = mem_printf("%s.%.16s", conf->token_file, j->hash);
	return choose_token(j, options->force);
}

int join_run(const struct probe_conf *conf, const struct join_options *options)
{
	struct joining j = {.conf = conf};
	int status = 0;
	curl_global_init(CURL_GLOBAL_DEFAULT);
	if (prepare(&j, options))
		status = fail(EXIT_USAGE, j.why);
	else if (request_join(&j) || keep_token(&j))
		status = fail(EXIT_REQUEST_FAILED, j.why);
	else
		printf("Joined as probe %s; its token is in %s.%s\n", j.string.probe,
			conf->token_file,
			j.in_place
				? ""
				: " A waiting probe starts automatically; a running one needs a restart only for another name or coordinator.");
	mem_free_secret(j.token);
	free(j.pending);
	join_string_clear(&j.string);
	curl_global_cleanup();
	return status;
}
