// SPDX-License-Identifier: MIT
/* Samples about monitors as text. */
#include "coordinator/api/metrics/scrape.h"

#include "proto/base/text.h"
#include "proto/schema/pen.h"

#include <math.h>
#include <stdarg.h>
#include <string.h>

void metrics_put(struct scrape *s, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	if (buf_vprintf(&s->out, format, args) == -1)
		s->overflow = true;
	va_end(args);
}

void metrics_put_head(struct scrape *s, const struct metric *metric)
{
	metrics_put(s, "# HELP %s %s\n# TYPE %s %s\n", metric->name, metric->help, metric->name,
		metric->type);
}

/* A large scrape has millions of lines, and printf() would take most of its time. So they are joined from pieces. */
static inline void put(struct scrape *s, const char *text)
{
	struct pen pen = {.out = &s->out};

	pen_put(&pen, text, strlen(text));
	s->overflow |= pen.full;
}

const char *metrics_number(char text[32], double value)
{
	bool usual =
		value >= 1e-4 && value < 1e9; /* it needs no exponent, and has at most 15 digits */
	int64_t millionths = usual ? (int64_t)llrint(value * 1e6) : 0;
	char *at = text + 31;
	int decimals = 6;

	if ((double)millionths / 1e6 != value || signbit(value))
		return text_double(text, value);
	if (millionths % 1000000 == 0) {
		millionths /= 1000000;
		decimals = 0;
	}
	for (; decimals > 0 && millionths % 10 == 0; decimals--)
		millionths /= 10;
	*at = '\0';
	do {
		*--at = (char)('0' + millionths % 10);
		millionths /= 10;
		if (--decimals == 0)
			*--at = '.';
	} while (millionths > 0 || decimals >= 0);
	return at;
}

static inline void begin_line(struct scrape *s, const struct sample *one)
{
	put(s, metric_families[s->family].name);
	put(s, "{");
	put(s, s->labels.data + one->labels);
}

/* One line for each state, since Prometheus has numbers only. */
static void write_states(struct scrape *s, const struct sample *one)
{
	for (int state = 0; state <= STATE_MAINTENANCE; state++) {
		begin_line(s, one);
		put(s, ",state=\"");
		put(s, monitor_state_names[state]);
		put(s, state == (int)one->value ? "\"} 1\n" : "\"} 0\n");
	}
}

static void write_reason(struct scrape *s, const struct sample *one)
{
	enum reason reason = (enum reason)one->extra;

	begin_line(s, one);
	put(s, ",reason=\"");
	put(s, reason_code(reason));
	put(s, "\",class=\"");
	put(s, reason_class_names[reason_class(reason)]);
	put(s, "\"} 1\n");
}

static void write_value(struct scrape *s, const struct sample *one)
{
	char text[32];

	begin_line(s, one);
	put(s, s->extras[one->extra]);
	put(s, "} ");
	put(s, metrics_number(text, one->value));
	put(s, "\n");
}

static void write_sample(struct scrape *s, const struct sample *one)
{
	if (s->family == FAMILY_STATE)
		write_states(s, one);
	else if (s->family == FAMILY_REASON)
		write_reason(s, one);
	else
		write_value(s, one);
	if (buf_add(&s->out, "", 0) == -1) /* a pen does not end the text with a NUL */
		s->overflow = true;
}

bool metrics_write_samples(struct scrape *s, size_t enough_bytes)
{
	for (; s->family < FAMILY_COUNT; s->family++, s->written = 0) {
		struct buf *b = &s->samples[s->family];
		const struct sample *all = (const struct sample *)(const void *)b->data;
		size_t n = b->size_bytes / sizeof(*all);

		while (s->written < n) {
			if (s->out.size_bytes >= enough_bytes)
				return true;
			if (s->written == 0)
				metrics_put_head(s, &metric_families[s->family]);
			write_sample(s, &all[s->written++]);
		}
		buf_clear(b);
	}
	return false;
}
