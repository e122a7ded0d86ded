// SPDX-License-Identifier: MIT
/*
 * Errors as a form shows them. The API's own messages name keys, JSON types and commands, which the
 * user of a form never sees. A client asks for this wording with the private subtag in
 * "Accept-Language: en-x-form" or "ja-x-form".
 */
#ifndef QUORATE_I18N_FORMS_H
#define QUORATE_I18N_FORMS_H

#include "proto/base/i18n.h"

/* A message that forms do not reword is the API's, in the same language. */
const struct translation *catalog_forms(bool in_japanese);

#endif
