// SPDX-License-Identifier: MIT
/* The figures of reportAvailability, for a report that is made of them. */
#ifndef QUORATE_API_AVAILABILITY_H
#define QUORATE_API_AVAILABILITY_H

#include "coordinator/api/report_period.h"

struct availability_reader {
	/* Takes one item of the schema `availability`: of a monitor, which has "monitor_id", or of
	 * an objective. */
	void (*take)(struct availability_reader *reader, json_t *item);
	/* Follows the last item. The reader has to respond then. */
	void (*done)(struct availability_reader *reader);
	/* Called when the request ends, also after an error. */
	void (*free)(struct availability_reader *reader);
	/* The reader's object, which excluded_note() fills before the first item. */
	json_t *exclusions;
};

/* Gives READER, which R keeps from now on, the figures of each monitor and each objective.
 * ORGANIZATION NULL: all that the caller sees. */
void availability_read(struct api_request *r, const struct report_period *asked,
	const char *organization, struct availability_reader *reader);

#endif
