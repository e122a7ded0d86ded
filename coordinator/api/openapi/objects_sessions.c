// SPDX-License-Identifier: MIT
/* The response objects for logins, sessions and invitations. */
#include "coordinator/api/openapi/objects.h"

// clang-format off

OBJECT(login_methods) = {{"single_sign_on", "boolean", "GET /sign-on begins a login with OpenID Connect."}, END};
OBJECT(session) = {
	{"name", "text", "Of the API key, which also identifies who acknowledged an alert."},
	{"key", "id", "Of the API key. Several keys can have the same name."},
	{"role", "role", "What the key may do."},
	{"organizations", "[text]|null", "The organizations that it can access; null: all."},
	{"until", "time|null", "The expiry of the session; null: it has none, or the request has a key instead, or comes by single sign-on."},
	{"kind?", "text", "Of a stored session: short (12 hours), long (30 days) or wall (read-only, no expiry)."},
	{"secret?", "text", "When a person accepts an invitation: the new API key, which is returned only once."},
	{"log_out?", "text|null", "By single sign-on only: where the browser logs out of it; null: nowhere."},
	END};
OBJECT(session_link) = {{"url", "text", "The link, with its secret after the #."}, {"valid_s", "integer", NULL},
	{"replaced", "boolean", "The key had a valid link, which no longer works."}, END};
OBJECT(listed_session) = {
	{"id", "id", NULL},
	{"name", "text", "Of its API key."},
	{"key", "id", "Of its API key."},
	{"kind", "text", "short (12 hours), long (30 days) or wall (read-only, no expiry)."},
	{"device", "text|null", "The browser and system, as the browser has named them."},
	{"created_at", "time", NULL},
	{"used_at", "time", "Its last request, accurate to five minutes."},
	{"until", "time|null", "null: it lasts until it is revoked."},
	{"current", "boolean", "This request has its cookie."},
	END};
OBJECT(invitation) = {
	{"id", "id", NULL},
	{"name", "text", NULL},
	{"role", "role", NULL},
	{"organizations", "[text]|null", "null: all."},
	{"wall", "boolean", "It is for a wall screen."},
	{"person?", "text", "The person of the receivers who is invited, as ORGANIZATION/NAME."},
	{"until", "time", "When the link expires."},
	{"key_expires_at?", "time", "The new key expires then, with that of the inviter."},
	{"networks?", "[text]", "The new key is limited to them, as that of the inviter is."},
	{"url?", "text", "When it is created: the link, with its secret after the #."},
	END};

const struct object openapi_objects_sessions[] = {
	{"login_methods", login_methods, "How a browser can log in."},
	{"session", session, "Who is logged in."},
	{"listed_session", listed_session, "A browser that is logged in."},
	{"invitation", invitation, "A link that creates an API key and logs a browser in."},
	{"session_link", session_link, "A link that logs a browser in."},
	END};
// clang-format on
