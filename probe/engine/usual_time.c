// SPDX-License-Identifier: MIT
#include "probe/engine/usual_time.h"

#define SAMPLES_MIN     3 /* checks needed before one can be late */
#define GAIN_US         1000000
#define LATE_DEVIATIONS 4 /* a check is late after twice the mean plus this many deviations */

void usual_time_learn(struct usual_time *h, int64_t took_us)
{
	int64_t off_us = took_us > h->mean_us ? took_us - h->mean_us : h->mean_us - took_us;

	if (h->n++ == 0) {
		h->mean_us = took_us;
		h->deviation_us = took_us / 2;
		return;
	}
	h->deviation_us += (off_us - h->deviation_us) / 4;
	h->mean_us += (took_us - h->mean_us) / 8;
}

int64_t usual_time_late_us(const struct usual_time *h, int64_t timeout_us)
{
	int64_t late_us = 2 * h->mean_us + LATE_DEVIATIONS * h->deviation_us;

	if (late_us < USUAL_TIME_LATE_MIN_US)
		late_us = USUAL_TIME_LATE_MIN_US;
	return h->n >= SAMPLES_MIN && late_us + GAIN_US <= timeout_us ? late_us : 0;
}
