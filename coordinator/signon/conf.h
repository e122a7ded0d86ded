// SPDX-License-Identifier: MIT
/* The section single_sign_on of coordinator.yml, in both forms: a proxy on a socket, or an OpenID
 * provider. */
#ifndef QUORATE_SIGNON_CONF_H
#define QUORATE_SIGNON_CONF_H

#include "coordinator/conf.h"

#define CLIENT_SECRET_SIZE 1024

/* How the client secret is sent to the token endpoint. */
enum secret_method : int { SECRET_METHOD_AUTO, SECRET_METHOD_BASIC, SECRET_METHOD_POST };

extern const struct schema sign_on_schema; /* of struct sign_on_conf */

/* Whether URL is https://, of visible ASCII, and has neither credentials nor a fragment. */
bool sign_on_is_https_url(const char *url);
/* Whether TEXT has only visible ASCII characters, and none of EXCEPT. */
bool sign_on_is_visible(const char *text, const char *except);

#endif
