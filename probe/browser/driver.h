// SPDX-License-Identifier: MIT
/*
 * ChromeDriver: its process, and a WebDriver session with one Chromium. Commands block, and belong
 * to one thread. The port is fixed, because the network namespace is this program's own.
 */
#ifndef QUORATE_PROBE_BROWSER_DRIVER_H
#define QUORATE_PROBE_BROWSER_DRIVER_H

#include "quorate/attr.h"

#include <jansson.h>
#include <stdint.h>

struct driver;

/* Starts the process. Returns NULL with errno. */
struct driver *driver_new(void);
/* Kills the driver and the browser, so that commands fail. May be called from any thread. */
void driver_kill(struct driver *d);
void driver_free(struct driver *d);

/* Sets the deadline at which commands without a response fail. */
void driver_set_deadline(struct driver *d, int64_t at_ms);
/* Starts the browser, with the SOCKS5 proxy at PROXY_PORT, and the one extension in the directory
 * EXTENSION unless that is NULL. Returns its version, borrowed; or NULL. */
const char *driver_open(struct driver *d, int proxy_port, bool verify, const char *extension);

/* These send a command, take ownership of their last argument, and return the value of the
 * response (a new reference) or NULL. PATH is relative to the session. driver_devtools()
 * forwards a DevTools protocol command. */
json_t *driver_post(struct driver *d, const char *path, json_t *take);
json_t *driver_devtools(struct driver *d, const char *method, json_t *take);

/* Why the last command has failed. */
const char *driver_error(const struct driver *d);
/* Whether the browser is gone. Other failures are transient: a command may have coincided with a
 * navigation or a dialog. */
bool driver_is_broken(const struct driver *d);
/* Waits between two attempts. Returns false at the deadline, and if the browser is gone. */
bool driver_pause(struct driver *d);

#endif
