// SPDX-License-Identifier: MIT
/* Samples about monitors as text. */
#include "coordinator/api/metrics/scrape.h"

#include "proto/base/text.h"
#include "proto/schema/text_writer.h"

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

const char *metrics_number(char text[32], double value)
{
	/* It needs no exponent, and has at most 15 digits. */
	bool usual = value >= 1e-4 && value < 1e9;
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

/* A large scrape has millions of lines, and printf() would take most of its time. So they are
 * joined from pieces. */
static inline void put(struct text_writer *writer, const char *text)
{
	text_writer_put(writer, text, strlen(text));
}

static inline void begin_line(const struct scrape *s, struct text_writer *writer,
	const struct sample *one, size_t name_bytes)
{
	text_writer_put(writer, metric_families[s->family].name, name_bytes);
	put(writer, "{");
	text_writer_put(writer, s->labels.data + one->labels, one->labels_bytes);
}

/* One line for each state, since Prometheus has numbers only. */
static void write_states(const struct scrape *s, struct text_writer *writer,
	const struct sample *one, size_t name_bytes)
{
	for (int state = 0; state <= STATE_MAINTENANCE; state++) {
		begin_line(s, writer, one, name_bytes);
		put(writer, ",state=\"");
		put(writer, monitor_state_names[state]);
		text_writer_put(writer, state == (int)one->value ? "\"} 1\n" : "\"} 0\n", 5);
	}
}

static void end_reason(struct text_writer *writer, enum reason reason)
{
	put(writer, ",reason=\"");
	put(writer, reason_code(reason));
	put(writer, "\",class=\"");
	put(writer, reason_class_names[reason_class(reason)]);
	put(writer, "\"} 1\n");
}

static void end_value(struct text_writer *writer, const char *extra, double value)
{
	char text[32];

	if (extra[0])
		put(writer, extra);
	put(writer, "} ");
	put(writer, metrics_number(text, value));
	put(writer, "\n");
}

static void write_sample(struct scrape *s, const struct sample *one, size_t name_bytes)
{
	struct text_writer writer = {.out = &s->out};

	if (s->family == FAMILY_STATE) {
		write_states(s, &writer, one, name_bytes);
	} else {
		begin_line(s, &writer, one, name_bytes);
		if (s->family == FAMILY_REASON)
			end_reason(&writer, (enum reason)one->extra);
		else
			end_value(&writer, s->extras[one->extra], one->value);
	}
	s->overflow |= writer.full;
	s->out.data[s->out.size_bytes] = '\0'; /* which a text writer does not write */
}

bool metrics_write_samples(struct scrape *s, size_t enough_bytes)
{
	for (; s->family < FAMILY_COUNT; s->family++, s->written = 0) {
		struct buf *b = &s->samples[s->family];
		const struct sample *all = (const struct sample *)(const void *)b->data;
		size_t n = b->size_bytes / sizeof(*all);
		size_t name_bytes = strlen(metric_families[s->family].name);

		while (s->written < n) {
			if (s->out.size_bytes >= enough_bytes)
				return true;
			if (s->written == 0)
				metrics_put_head(s, &metric_families[s->family]);
			write_sample(s, &all[s->written++], name_bytes);
		}
		buf_clear(b);
	}
	return false;
}
