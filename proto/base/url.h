// SPDX-License-Identifier: MIT
/*
 * The one place where a URL, or a bare "host:port", is parsed (RFC 3986, section 3). Nothing is
 * allocated, decoded or validated: each byte of the text belongs to one part or delimits one, and
 * the caller decides what it accepts. Relative references are resolved by libcurl
 * (probe/net/url.h).
 */
#ifndef QUORATE_PROTO_BASE_URL_H
#define QUORATE_PROTO_BASE_URL_H

#include <stddef.h>

#define URL_HOST_SIZE 256 /* holds every valid host name and address */

/* Points into the text that was split. AT is NULL if the part is absent; "http://h?" has a query of
 * 0 bytes. */
struct url_part {
	const char *at;
	size_t n;
};
/* The arguments of "%.*s". */
#define URL_PART(part) (int)(part).n, ((part).at != NULL ? (part).at : "")

/* scheme://user@host:port/path?query#fragment */
struct url {
	/* Present only before "://". Without it, the text begins with the user or the host. */
	struct url_part scheme;
	struct url_part user;      /* with the password, up to the last '@' before the path */
	struct url_part host_port; /* always present: host and port as written */
	/* Always present, without brackets. It is all of HOST_PORT if that has unmatched brackets,
	 * or several colons outside of brackets, as a bare IPv6 address has. */
	struct url_part host;
	struct url_part written_host; /* HOST with its brackets, if it has any */
	struct url_part port;
	/* Always present, with its first '/'. So PATH.at is all that follows the host and the
	 * port. */
	struct url_part path;
	struct url_part query;
	struct url_part fragment;
};

struct url url_split(const char *text);
/* The port that URL names; without one, 80 for http, 443 for https, else OTHERWISE. -1: it is not
 * from 1 to 65535. */
int url_port(const struct url *url, int otherwise);
/* Whether PART is present and equals WORD, in any letter case. */
bool url_part_is(struct url_part part, const char *word);
bool url_has_host_without_user(const char *text);

/* These look at the scheme only, in any letter case, and are false for NULL. */
bool url_has_scheme(const char *text);
bool url_scheme_is(const char *text, const char *scheme);
bool url_is_http(const char *text); /* http or https */
bool url_is_https(const char *text);
/* What follows "://" in TEXT; TEXT itself if it has no scheme. */
const char *url_after_scheme(const char *text);
/* What follows SCHEME and "://" at the start of TEXT, or NULL. Letter case counts, as it does for
 * nanomsg and libpq. */
const char *url_after(const char *text, const char *scheme);
/* For URLs within prose: what follows the first "://" in at most N bytes of TEXT, or NULL. */
const char *url_find_authority(const char *text, size_t n);

/*
 * Writes the one spelling by which hosts are compared and counted: a name in lower case and without
 * its final dot, an IPv6 address as RFC 5952 has it, an IPv4-mapped one as IPv4. HOST has N bytes,
 * with or without brackets, and may be OUT. Connect to the host as it was written, because the
 * final dot turns off a resolver's search list.
 */
void host_canonical(const char *host, size_t n, char out[URL_HOST_SIZE]);
/* The canonical host of a URL, or of "host:port". */
void url_host(const char *text, char out[URL_HOST_SIZE]);
/* Whether A and B have the same canonical spelling. */
bool host_same(const char *a, const char *b);
/* The same, but the PATTERN "*.example.net" matches all names below example.net. */
bool host_matches(const char *pattern, const char *host);
/* Whether HOST is DOMAIN, or a name below it. */
bool host_ends_in(const char *host, const char *domain);

#endif
