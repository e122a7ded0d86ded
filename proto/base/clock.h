// SPDX-License-Identifier: MIT
/*
 * Time. Only clock.c asks the kernel for it. Monotonic instants (_at_ms) are for order and
 * durations, wall-clock instants (_wall_ms) for people.
 */
#ifndef QUORATE_BASE_CLOCK_H
#define QUORATE_BASE_CLOCK_H

#include "quorate/attr.h"

#include <stdint.h>

int64_t clock_now_ms(void); /* CLOCK_MONOTONIC */
int64_t clock_now_us(void); /* CLOCK_MONOTONIC */
/* CLOCK_BOOTTIME: the same, but it goes on while the machine sleeps. */
int64_t clock_boot_ms(void);
/* The wall clock less the monotonic clock. It is exactly the same in all processes of a kernel, until the wall clock is stepped. */
int64_t clock_offset_us(void);
/* The processor time that this thread has used. Unlike a clock, it does not depend on other load of
 * the machine. Each call is a system call. */
int64_t clock_spent_us(void);
int64_t clock_wall_ms(void); /* CLOCK_REALTIME since the Unix epoch */
int64_t clock_wall_us(void);

/* One instant by the monotonic clock and by the wall clock. */
struct clock_pair {
	int64_t now_us, wall_us;
};
/* Reads both clocks, for converting times from one to the other. Two separate calls are not enough:
 * if the program loses its processor between them, each converted time is wrong by that long. */
struct clock_pair clock_read_both(void);
int64_t clock_to_wall_ms(int64_t at_ms);
/* The result is negative for a time before the start of this machine. */
int64_t clock_from_wall_ms(int64_t wall_ms);

#define TIME_TEXT_SIZE 25 /* "2026-11-21T18:30:49.310Z" and NUL */
/* Writes RFC 3339 in UTC with milliseconds. Returns TEXT. */
char *time_format(int64_t wall_ms, char text[TIME_TEXT_SIZE]);
/* Reads RFC 3339 with a zone. Returns 0 or -1. */
MUST_CHECK int time_parse(const char *text, int64_t *out_wall_ms);

#endif
