// SPDX-License-Identifier: MIT
/* Packages bring their own files. The static command line is linked with another table instead,
 * which packaging/static/system_files.py generates, so nothing else may be defined here. */
#include "cli/commands/setup.h"

const struct setup_file setup_files[] = {{0}};
