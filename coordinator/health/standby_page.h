// SPDX-License-Identifier: MIT
/*
 * The page about an unreachable PostgreSQL (database_page.h), in a standby. It is sent if no
 * coordinator is active either. Once one is active with the database, the standby ends what it or
 * an earlier run has reported.
 */
#ifndef QUORATE_HEALTH_STANDBY_PAGE_H
#define QUORATE_HEALTH_STANDBY_PAGE_H

struct coordinator;
struct standby_page;

/* C is borrowed until standby_page_stop(). */
struct standby_page *standby_page_start(struct coordinator *c);
void standby_page_stop(struct standby_page *w);

#endif
