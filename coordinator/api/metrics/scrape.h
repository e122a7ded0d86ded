// SPDX-License-Identifier: MIT
/*
 * A response to GET /metrics in progress. All samples of a metric must be contiguous, but monitors
 * are visited one by one. So the samples are first collected as numbers, and then formatted family
 * by family, as fast as the client reads.
 */
#ifndef QUORATE_API_METRICS_SCRAPE_H
#define QUORATE_API_METRICS_SCRAPE_H

#include "coordinator/api/handlers.h"
#include "coordinator/api/metrics/catalog.h"

#include "proto/base/buf.h"
#include "proto/base/task.h"

#define FAMILY_MAX_BYTES ((size_t)512 * 1024 * 1024)
#define EXTRAS_MAX       16 /* different further labels, such as phase="connect" */

struct sample {
	uint32_t labels; /* place in scrape.labels */
	uint32_t labels_bytes : 22;
	uint32_t extra : 10; /* of REASON: the reason; of others: place in scrape.extras */
	double value;
};

struct scrape {
	struct api_request *r;
	struct task task;
	struct timer wait; /* for a slow reader */
	struct id last;    /* the monitor that was done last */
	bool overflow;
	int64_t series; /* so far, about monitors */
	/* monitors that have no metrics of their checks, since there were too many series */
	int64_t reduced;
	struct buf labels;                /* sets of labels, one after the other */
	size_t newest;                    /* the place of the last set, which new samples get */
	struct buf samples[FAMILY_COUNT]; /* of struct sample */
	const char *extras[EXTRAS_MAX];
	int n_extras;
	struct buf out; /* text that was not sent yet */
	struct gzip
		*gzip;  /* takes that text after each step; NULL: the client does not accept it */
	bool in_parts;  /* some of it was sent */
	int family;     /* the one that is being written … */
	size_t written; /* … and how many of its samples are */
};

/* Appends a line to the output. */
void metrics_put(struct scrape *s, const char *format, ...) PRINTF_LIKE(2, 3);
/* Adds the HELP and TYPE lines. */
void metrics_put_head(struct scrape *s, const struct metric *metric);
/* Formats VALUE like text_double(), but faster for whole numbers of millionths. The result points
 * into TEXT. */
const char *metrics_number(char text[32], double value);
/* Collects the samples of monitor M. */
void metrics_add_monitor(struct scrape *s, const struct monitor *m);
/* Adds the lines of the next samples to the output, until it has ENOUGH_BYTES. Returns false when
 * there are no more. */
bool metrics_write_samples(struct scrape *s, size_t enough_bytes);

#endif
