// SPDX-License-Identifier: MIT
#include "cli/client/client_internal.h"

#include "proto/base/file.h"
#include "proto/base/input.h"
#include "proto/base/mem.h"
#include "proto/base/permission.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/policy.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char default_url[] = "http://127.0.0.1:7443";
static const char *const default_sockets[] = {
	"/run/quorate-coordinator/api.sock", "/var/lib/quorate-coordinator/api.sock"};

void client_say(const struct client *c, const char *format, ...)
{
	va_list ap;

	fputs("quorate: ", c->err);
	va_start(ap, format);
	text_vprintf(c->err, format, ap);
	va_end(ap);
	fputc('\n', c->err);
}

/* ---- where the coordinator is */

static char *choose_url(struct client *c, const char *url)
{
	const char *env = getenv("QUORATE_URL");

	if (url)
		return mem_strdup(url);
	if (env && *env)
		return mem_strdup(env);
	if (c->login.url)
		return mem_strdup(c->login.url);
	for (size_t i = 0; i < ARRAY_LEN(default_sockets); i++) {
		if (access(default_sockets[i], R_OK | W_OK) == 0) {
			c->denied = NULL;
			return mem_printf("unix:%s", default_sockets[i]);
		}
		if (errno == EACCES && !c->denied)
			c->denied = default_sockets[i];
	}
	return mem_strdup(default_url);
}

static size_t length_without_slashes(const char *url)
{
	size_t length = strlen(url);

	while (length > 0 && url[length - 1] == '/')
		length--;
	return length;
}

/* The saved key and pin are valid only for the saved URL, so they are cleared for any other. */
static void clear_login_of_other_url(struct client *c)
{
	size_t length = length_without_slashes(c->url);

	if (c->login.url && (length_without_slashes(c->login.url) != length ||
				    strncmp(c->login.url, c->url, length) != 0))
		login_clear(&c->login);
}

int client_load_url(struct client *c, const struct client_options *options)
{
	if (!options->key && login_read(&c->login, c->err) == LOGIN_DAMAGED)
		return -1;
	c->url = choose_url(c, options->url);
	clear_login_of_other_url(c);
	if (strncmp(c->url, "unix:", 5) == 0) {
		c->socket =
			mem_strdup(url_has_scheme(c->url) ? url_after_scheme(c->url) : c->url + 5);
		c->base = mem_strdup("http://localhost");
		c->local = true;
		if (c->socket[0] == '/')
			return 0;
		client_say(c,
			"'%s' is not an address; accepted: unix: and an absolute path, for example unix:/run/quorate-coordinator/api.sock",
			c->url);
		return -1;
	}
	c->base = mem_strndup(c->url, length_without_slashes(c->url));
	if (strchr(c->url, '@')) {
		client_say(c,
			"an address must not contain a user or password; put the key in QUORATE_API_KEY or a file");
		return -1;
	}
	if (!url_is_http(c->url)) {
		client_say(c,
			"'%s' is not an address; accepted: http://, https:// and unix:, for example %s",
			c->url, default_url);
		return -1;
	}
	c->local = policy_host_is_loopback(c->url);
	return 0;
}

bool client_has_tls(const struct client *c)
{
	return url_is_https(c->url);
}

/* ---- the API key */

/* Stores the first word of TEXT, a buffer of ROOM bytes, as the key. Returns 0, or -1 after
 * printing an error that names the source FROM. */
static int store_key(struct client *c, char *text, size_t n, size_t room, const char *from)
{
	const char *why;

	if (input_decode_secret(text, n, room, &why) == -1) {
		client_say(c, "the key from %s is %s", from, why);
		return -1;
	}
	text[strcspn(text, " \t\r\n")] = '\0';
	c->key = mem_strdup(text);
	c->key_from = mem_strdup(from);
	return 0;
}

/* Returns 0 (with or without a key), or -1 after printing an error. */
static int read_key_file(struct client *c, const char *path, bool must_exist)
{
	char text[512], why[512];
	struct stat st;
	ssize_t n;
	int fd = open(path, O_RDONLY | O_CLOEXEC), result = -1;

	if (fd == -1) {
		if (must_exist)
			client_say(c, "cannot read the key file %s",
				permission_explain_file(why, sizeof(why), path, errno));
		return must_exist ? -1 : 0;
	}
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & 0004)) {
		client_say(c, "the key file %s",
			permission_explain_shared(why, sizeof(why), path, &st));
		goto out;
	}
	n = file_read_secret(fd, text, sizeof(text) - 1);
	if (n <= 0) {
		client_say(c, "the key file %s is empty or cannot be read", path);
		goto out;
	}
	result = store_key(c, text, (size_t)n, sizeof(text), path);
out:
	explicit_bzero(text, sizeof(text));
	close(fd);
	return result;
}

static int store_key_string(struct client *c, const char *value, const char *from)
{
	size_t n = strlen(value);
	char *text = mem_strdup(value);
	int result = store_key(c, text, n, n + 1, from);

	explicit_bzero(text, n);
	free(text);
	return result;
}

static int find_key(struct client *c, const struct client_options *options)
{
	const char *env = getenv("QUORATE_API_KEY"), *env_file = getenv("QUORATE_API_KEY_FILE");

	if (options->key)
		return *options->key ? store_key_string(c, options->key, "standard input") : 0;
	if (options->key_file)
		return read_key_file(c, options->key_file, true);
	if (env && *env)
		return store_key_string(c, env, "QUORATE_API_KEY");
	if (env_file && *env_file)
		return read_key_file(c, env_file, true);
	if (c->login.key)
		return store_key_string(c, c->login.key, "'quorate login'");
	return read_key_file(c, CLIENT_KEY_FILE, false);
}

static int check_key(struct client *c)
{
	for (const char *k = c->key; k && *k; k++) {
		if (*k < 0x21 || *k > 0x7e) {
			client_say(c, "the key from %s contains an invalid character", c->key_from);
			return -1;
		}
	}
	if (c->key && !c->local && !client_has_tls(c)) {
		client_say(c,
			"a key is not sent over the network unencrypted; use https:// or a tunnel instead of %s",
			c->url);
		return -1;
	}
	return 0;
}

int client_load_key(struct client *c, const struct client_options *options)
{
	return find_key(c, options) == -1 || check_key(c) == -1 ? -1 : 0;
}
