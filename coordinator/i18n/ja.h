// SPDX-License-Identifier: MIT
/*
 * The Japanese catalog (proto/base/i18n.h): the API's errors, for clients that ask for Japanese
 * with Accept-Language. It covers the errors that the dashboard's forms can cause; a message
 * without an entry stays English. CONTRIBUTING.md has the glossary.
 */
#ifndef QUORATE_I18N_JA_H
#define QUORATE_I18N_JA_H

#include "proto/base/i18n.h"

extern const struct translation catalog_ja[];

#endif
