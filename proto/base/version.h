// SPDX-License-Identifier: MIT
/*
 * The version of this build, such as 0.2.0+12.gabc1234 (packaging/version.sh). It has an object
 * file of its own, so that a commit recompiles nothing else. QUORATE_VERSION is the release alone;
 * targets and receivers see only that, in User-Agent.
 */
#ifndef QUORATE_VERSION_H
#define QUORATE_VERSION_H

extern const char version_of_build[];
extern const char version_of_probe[]; /* quorate-probe/VERSION */

#endif
