// SPDX-License-Identifier: MIT
/* Prints who is informed of an alert, who is woken, and when. */
#ifndef QUORATE_CLI_RECIPIENTS_H
#define QUORATE_CLI_RECIPIENTS_H

#include "cli/commands/cli.h"

/* The time from the opening of PREVIEW until the instant MEMBER of its RECIPIENT: 0 or more; -1:
 * there is none. PREVIEW is a response of GET /monitors/{monitor}/receivers. */
int64_t recipients_delay_ms(const json_t *preview, const json_t *recipient, const char *member);
/* Prints a line for each recipient in PREVIEW, which may be NULL. */
void recipients_print_preview(struct cli *cli, const json_t *preview);
/* These fetch the recipients, and print nothing if the coordinator does not give them. ALERT is an
 * ID or a case. */
void recipients_print_of_monitor(struct cli *cli, const char *monitor);
void recipients_print_of_alert(struct cli *cli, const char *alert);

#endif
