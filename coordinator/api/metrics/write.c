// SPDX-License-Identifier: MIT
/* Samples about monitors as text. */
#include "coordinator/api/metrics/scrape.h"

#include "proto/base/text.h"

#include <stdarg.h>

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

/* One for each state, since Prometheus has numbers only. */
static void write_states(struct scrape *s, const char *labels, int now)
{
	for (int state = 0; state <= STATE_MAINTENANCE; state++)
		metrics_put(s, "%s{%s,state=\"%s\"} %d\n", metric_families[FAMILY_STATE].name,
			labels, monitor_state_names[state], state == now);
}

static void write_sample(struct scrape *s, const struct sample *one)
{
	const char *labels = s->labels.data + one->labels, *name = metric_families[s->family].name;
	enum reason reason = (enum reason)one->extra;
	char number[32];

	if (s->family == FAMILY_STATE)
		write_states(s, labels, (int)one->value);
	else if (s->family == FAMILY_REASON)
		metrics_put(s, "%s{%s,reason=\"%s\",class=\"%s\"} 1\n", name, labels,
			reason_code(reason), reason_class_names[reason_class(reason)]);
	else
		metrics_put(s, "%s{%s%s} %s\n", name, labels, s->extras[one->extra],
			text_double(number, one->value));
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
