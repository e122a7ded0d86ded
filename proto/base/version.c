// SPDX-License-Identifier: MIT
#include "proto/base/version.h"

#ifndef QUORATE_BUILD
#define QUORATE_BUILD QUORATE_VERSION
#endif

const char version_of_build[] = QUORATE_BUILD;
const char version_of_probe[] = "quorate-probe/" QUORATE_BUILD;
