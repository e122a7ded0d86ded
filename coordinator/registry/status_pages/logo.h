// SPDX-License-Identifier: MIT
/* A logo is a data URL (RFC 2397) with a raster image. SVG is not accepted, because it can contain
 * scripts. */
#ifndef QUORATE_REGISTRY_LOGO_H
#define QUORATE_REGISTRY_LOGO_H

#define LOGO_MAX_BYTES     32768 /* of the image */
#define LOGO_URL_MAX_BYTES (LOGO_MAX_BYTES / 3 * 4 + 32)

/* A rule for fields: the image begins with the signature of the type that the URL names. */
int logo_check(const void *value, const char **why);

#endif
