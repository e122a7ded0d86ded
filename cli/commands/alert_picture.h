// SPDX-License-Identifier: MIT
/* The screenshot of an alert about a browser monitor. */
#ifndef QUORATE_CLI_ALERT_PICTURE_H
#define QUORATE_CLI_ALERT_PICTURE_H

#include "cli/commands/cli.h"

/* Prints how to save the screenshot of ALERT, if it has one. */
void alert_picture_print(struct cli *cli, const json_t *alert);
int command_alert_picture(struct cli *cli, const struct args *args);

#endif
