// SPDX-License-Identifier: MIT
/* What setup needs of the operating system: programs, addresses, ports and files. */
#include "cli/commands/setup.h"

#include "proto/base/file.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/schema/yaml.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define CONNECT_TIMEOUT_S 3

bool setup_run(const char *input, const char *const *argv)
{
	posix_spawn_file_actions_t actions;
	size_t size = input ? strlen(input) : 0;
	int fds[2], status = -1;
	pid_t pid;

	if (pipe2(fds, O_CLOEXEC | O_NONBLOCK) == -1)
		return false;
	bool written = size == 0 || write(fds[1], input, size) == (ssize_t)size;
	close(fds[1]);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, fds[0], STDIN_FILENO);
	posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	if (written &&
		posix_spawnp(&pid, argv[0], &actions, NULL, (char **)(uintptr_t)argv, environ) == 0)
		while (waitpid(pid, &status, 0) == -1 && errno == EINTR)
			continue;
	posix_spawn_file_actions_destroy(&actions);
	close(fds[0]);
	return status == 0;
}

bool setup_restart(const char *unit)
{
	return setup_run(NULL, (const char *[]){"systemctl", "restart", unit, NULL});
}

/* IPv4 is preferred, since every probe and browser has it. */
enum rank { RANK_UNUSABLE, RANK_IPV6, RANK_PRIVATE_IPV4, RANK_PUBLIC_IPV4 };

static enum rank rank_ipv4(uint32_t a)
{
	if (a >> 24 == 127 || a >> 16 == 0xa9fe) /* loopback, link-local */
		return RANK_UNUSABLE;
	/* 10/8, 172.16/12, 192.168/16 and 100.64/10 */
	if (a >> 24 == 10 || a >> 20 == 0xac1 || a >> 16 == 0xc0a8 || a >> 22 == 0x191)
		return RANK_PRIVATE_IPV4;
	return RANK_PUBLIC_IPV4;
}

static enum rank rank_interface(const struct ifaddrs *one, char text[INET6_ADDRSTRLEN])
{
	const struct sockaddr_in *v4 = (const void *)one->ifa_addr;
	const struct sockaddr_in6 *v6 = (const void *)one->ifa_addr;

	if (!one->ifa_addr || !(one->ifa_flags & IFF_RUNNING))
		return RANK_UNUSABLE;
	if (one->ifa_addr->sa_family == AF_INET) {
		inet_ntop(AF_INET, &v4->sin_addr, text, INET6_ADDRSTRLEN);
		return rank_ipv4(ntohl(v4->sin_addr.s_addr));
	}
	if (one->ifa_addr->sa_family != AF_INET6 || v6->sin6_addr.s6_addr[0] >> 5 != 1)
		return RANK_UNUSABLE; /* not in 2000::/3 */
	inet_ntop(AF_INET6, &v6->sin6_addr, text, INET6_ADDRSTRLEN);
	return RANK_IPV6;
}

char *setup_own_host(bool *is_public)
{
	char text[INET6_ADDRSTRLEN], *host = mem_strdup("127.0.0.1");
	enum rank best = RANK_UNUSABLE;
	struct ifaddrs *all;

	*is_public = false;
	if (getifaddrs(&all) == -1)
		return host;
	for (const struct ifaddrs *one = all; one; one = one->ifa_next) {
		enum rank rank = rank_interface(one, text);
		if (rank <= best)
			continue;
		best = rank;
		free(host);
		host = rank == RANK_IPV6 ? mem_printf("[%s]", text) : mem_strdup(text);
		*is_public = rank != RANK_PRIVATE_IPV4;
	}
	freeifaddrs(all);
	return host;
}

static bool is_bound(int family, const void *address, socklen_t size)
{
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;

	if (fd == -1)
		return false;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	bool bound = bind(fd, address, size) == -1 && errno == EADDRINUSE;
	close(fd);
	return bound;
}

bool setup_port_in_use(int port)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = v4.sin_port};

	return is_bound(AF_INET, &v4, sizeof(v4)) || is_bound(AF_INET6, &v6, sizeof(v6));
}

/* Whether TEST succeeds with a new socket for one of the IP addresses of ADDRESS. */
static bool any_address(const char *address, int flags, bool (*test)(int fd, struct addrinfo *one))
{
	const struct url url = url_split(address);
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = flags};
	char *host = mem_strndup(url.host.at, url.host.n), port[12];
	struct addrinfo *all = NULL;
	bool found = false;

	snprintf(port, sizeof(port), "%d", url_port(&url, 0));
	if (getaddrinfo(host, port, &hints, &all) != 0)
		all = NULL;
	for (struct addrinfo *one = all; one && !found; one = one->ai_next) {
		int fd = socket(one->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
		if (fd == -1)
			continue;
		found = test(fd, one);
		close(fd);
	}
	if (all)
		freeaddrinfo(all);
	free(host);
	return found;
}

static bool binds(int fd, struct addrinfo *one)
{
	return bind(fd, one->ai_addr, one->ai_addrlen) == 0 || errno == EADDRINUSE;
}

static bool connects(int fd, struct addrinfo *one)
{
	const struct timeval timeout = {.tv_sec = CONNECT_TIMEOUT_S};

	(void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	return connect(fd, one->ai_addr, one->ai_addrlen) == 0;
}

bool setup_is_own(const char *address)
{
	return any_address(address, AI_NUMERICHOST, binds);
}

bool setup_can_reach(const char *address)
{
	return any_address(address, 0, connects);
}

int setup_write(struct cli *cli, const char *path, const char *text)
{
	if (file_replace_text(path, text, 0644, FILE_KEEP_OWNER) == -1)
		return cli_fail(cli, "cannot write %s: %s", path, strerror(errno));
	return CLI_OK;
}

json_t *setup_read(struct cli *cli, const char *path)
{
	struct yaml_error error;
	struct yaml_doc *doc;

	if (access(path, F_OK) == -1 && errno == ENOENT)
		return json_object();
	if (yaml_load_file(path, &doc, &error) == -1) {
		yaml_print_error(&error, cli->err);
		return NULL;
	}
	json_t *root = json_deep_copy(yaml_root(doc));
	yaml_doc_free(doc);
	return root;
}
