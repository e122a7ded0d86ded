// SPDX-License-Identifier: MIT
/*
 * Replaces the functions of glibc that load shared libraries even in a static program: NSS and
 * dlopen(). Such libraries would be those of the host's C library, which may be another or none.
 * glibc marks these functions with linker warnings, and the link fails on a warning, so this list
 * cannot become incomplete unnoticed.
 */
#include <netdb.h>
#include <openssl/crypto.h>
#include <pwd.h>
#include <stdio.h>

#pragma GCC diagnostic ignored "-Wunused-parameter"

/* The host's openssl.cnf is written for another version, and may name providers to load. */
__attribute__((constructor)) static void ignore_openssl_configuration(void)
{
	OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
}

/* By --wrap, because glibc links its own dlopen() into every static program. */
void *__wrap_dlopen(const char *file, int mode);
void *__wrap_dlopen(const char *file, int mode)
{
	return NULL;
}

struct passwd *getpwuid(uid_t uid)
{
	FILE *file = fopen("/etc/passwd", "re");
	struct passwd *user;

	if (file == NULL)
		return NULL;
	do
		user = fgetpwent(file);
	while (user != NULL && user->pw_uid != uid);
	fclose(file);
	return user;
}

/* libcurl would search ~/.netrc with it, which the probe turns off. */
int getpwuid_r(uid_t uid, struct passwd *user, char *buffer, size_t size, struct passwd **out)
{
	*out = NULL;
	return 0;
}

/* ---- names. c-ares resolves all host names, and nanomsg is given literal addresses only. */

int getaddrinfo(
	const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **out)
{
	return EAI_FAIL;
}

int getnameinfo(const struct sockaddr *address, socklen_t size, char *host, socklen_t host_size,
	char *service, socklen_t service_size, int flags)
{
	return EAI_FAIL;
}

void freeaddrinfo(struct addrinfo *list)
{
}

struct hostent *gethostbyname(const char *name)
{
	h_errno = NO_RECOVERY;
	return NULL;
}

/* c-ares tries each port as the name of a service first. */
int getservbyname_r(const char *name, const char *protocol, struct servent *service, char *buffer,
	size_t size, struct servent **out)
{
	*out = NULL;
	return 0;
}

int getservbyport_r(int port, const char *protocol, struct servent *service, char *buffer,
	size_t size, struct servent **out)
{
	*out = NULL;
	return 0;
}

struct servent *getservbyname(const char *name, const char *protocol)
{
	return NULL;
}

struct protoent *getprotobynumber(int number)
{
	return NULL;
}
