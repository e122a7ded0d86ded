// SPDX-License-Identifier: MIT
/*
 * Hides credentials on the command line. Any user of the machine can read the arguments of a
 * running program (ps). So the programs work with a copy, and overwrite the credentials in the
 * original at once. They are still readable for a moment, so it is safer to store a credential
 * as a secret and refer to it by name.
 */
#ifndef QUORATE_PROTO_PRIVATE_ARGS_H
#define QUORATE_PROTO_PRIVATE_ARGS_H

/* Returns a copy of ARGV, which lives as long as the program. In ARGV itself, the values of
 * check options (monitor_options.h) that are credentials are replaced by asterisks. To be called
 * once, by main(). */
char **private_args(int argc, char **argv);

#endif
