// SPDX-License-Identifier: MIT
/* The labels of metrics about monitors. */
#include "coordinator/api/metrics/labels.h"

#include "proto/base/buf.h"
#include "proto/base/mem.h"
#include "proto/monitor/monitor.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define LABELS_MAX_BYTES ((size_t)1 << 20)

char *metrics_label(const char *text)
{
	char *out = mem_alloc(2 * strlen(text) + 1), *to = out;

	for (; *text; text++) {
		if (*text == '\\' || *text == '"' || *text == '\n')
			*to++ = '\\';
		*to++ = *text;
		if (*text == '\n')
			to[-1] = 'n';
	}
	return out;
}

/* Adds ,label_NAME="VALUE" to OUT, unless another label has that name already: Prometheus accepts fewer characters. */
static void add_label(struct buf *out, const struct pair *pair)
{
	char *name = mem_printf(",label_%s=", pair->name), *value = metrics_label(pair->value);

	for (char *c = name + 1; c[1]; c++)
		*c = isalnum((unsigned char)*c) ? *c : '_';
	if (!strstr(buf_text(out), name))
		ensure(buf_printf(out, "%s\"%s\"", name, value) == 0);
	free(name);
	free(value);
}

char *metrics_identity(const struct monitor *m, const struct strings *chosen)
{
	char *name = metrics_label(m->name), *organization = metrics_label(m->organization);
	struct buf out;

	buf_init(&out, LABELS_MAX_BYTES);
	ensure(buf_printf(&out, "monitor=\"%s\"", name) == 0);
	if (strcmp(m->organization, ORGANIZATION_DEFAULT) != 0)
		ensure(buf_printf(&out, ",organization=\"%s\"", organization) == 0);
	for (size_t i = 0; i < chosen->n; i++)
		for (size_t k = 0; k < m->labels.n; k++)
			if (strcmp(m->labels.item[k].name, chosen->item[i]) == 0)
				add_label(&out, &m->labels.item[k]);
	free(name);
	free(organization);
	return buf_take(&out);
}

char *metrics_info(const struct monitor *m, const char *identity)
{
	char *service = metrics_label(m->service ? m->service : "");
	struct buf out;

	buf_init(&out, LABELS_MAX_BYTES);
	ensure(buf_printf(&out, "%s,service=\"%s\"", identity, service) == 0);
	for (size_t i = 0; i < m->labels.n; i++)
		add_label(&out, &m->labels.item[i]);
	free(service);
	return buf_take(&out);
}
