// SPDX-License-Identifier: MIT
/*
 * Replaces the functions of glibc that load shared libraries even in a static program: NSS and
 * dlopen(). Such libraries would be those of the host's C library, which may be another or none.
 * glibc marks these functions with linker warnings, and the link fails on a warning, so this list
 * cannot become incomplete unnoticed.
 */
#include <errno.h>
#include <netdb.h>
#include <openssl/crypto.h>
#include <pwd.h>
#include <stdio.h>
#include <uniwidth.h>
#include <wchar.h>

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

/* That of glibc needs the locale C.UTF-8, which the host may lack. */
int wcwidth(wchar_t c)
{
	return uc_width((ucs4_t)c, "UTF-8");
}

int getpwuid_r(uid_t uid, struct passwd *user, char *buffer, size_t size, struct passwd **out)
{
	FILE *file = fopen("/etc/passwd", "re");
	int error;

	*out = NULL;
	if (file == NULL)
		return 0;
	do
		error = fgetpwent_r(file, user, buffer, size, out);
	while (error == 0 && user->pw_uid != uid);
	fclose(file);
	return error == ENOENT ? 0 : error;
}

struct passwd *getpwuid(uid_t uid)
{
	static struct passwd user;
	static char buffer[4096];
	struct passwd *found;

	return getpwuid_r(uid, &user, buffer, sizeof(buffer), &found) == 0 ? found : NULL;
}

/* GLib would search for a home directory with it, which no program needs. */
int getpwnam_r(
	const char *name, struct passwd *user, char *buffer, size_t size, struct passwd **out)
{
	*out = NULL;
	return 0;
}

/* glob() calls them by these names, but only for GLOB_TILDE. */
extern typeof(getpwnam_r) __getpwnam_r __attribute__((alias("getpwnam_r")));
extern typeof(getpwuid_r) __getpwuid_r __attribute__((alias("getpwuid_r")));

/* ---- names; getaddrinfo() and getnameinfo() are in resolve.c */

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
