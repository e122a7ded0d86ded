// SPDX-License-Identifier: MIT
/* A sample of every kind of object, for the tests that hold for all kinds. A kind without one fails them. */
#ifndef QUORATE_TESTS_OBJECT_SAMPLES_H
#define QUORATE_TESTS_OBJECT_SAMPLES_H

#include "coordinator/registry/access/enrolment.h"
#include "coordinator/registry/mutes.h"
#include "coordinator/registry/reporting/seals.h"
#include "coordinator/registry/access/shared_graphs.h"
#include "coordinator/registry/transaction.h"
#include "proto/base/buf.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

#define SAMPLE_PERSON "tanaka"

/*
 * In the texts, ' stands for ", $O for the organization, $N for a name that differs between objects, $P for a person, and $V for
 * a value that differs between versions. Each organization has the monitor "shop".
 */
struct sample {
	const struct object_type *type;
	const char *in;
	const char *name;    /* see struct put */
	const char *changed; /* the path of $V in the audit log; NULL: $V is not shown */
	bool unlimited; /* only an operator creates them, or an organization has just one (for each month) */
	bool not_in_files; /* it holds a credential, is transient, or records an act */
};

/* clang-format off */
static const struct sample samples[] = {
	{&organization_type, "{'name':'$O','title':'$V','contacts':['a','$P','b']}", .changed = "title", .unlimited = true},
	{&region_type, "{'name':'$N','organization':'$O','title':'$V'}", .changed = "title", .unlimited = true},
	{&enrolment_key_type, "{'name':'$N','organization':'$O','region':'tokyo'}", "qe_$O$N$V", .unlimited = true, .not_in_files = true},
	{&key_type, "{'name':'$N','organization':'$O','owner':'$P','purpose':'$V'}", "qk_$O$N", .changed = "purpose", .not_in_files = true},
	{&secret_type, "{'value':'value-$V'}", .name = "$O/$N", .not_in_files = true},
	{&maintenance_type, "{'organization':'$O','monitors':['shop'],'from':'2199-01-05T00:00:00Z','for':'2h','reason':'$V'}", .changed = "reason"},
	{&mute_type, "{'organization':'$O','monitors':['shop'],'for':'2h','reason':'$V'}", .changed = "reason", .not_in_files = true},
	{&shared_graph_type, "{'organization':'$O','monitor':'shop','title':'$V'}", "secret-$O$N", .changed = "title", .not_in_files = true},
	{&exclusion_type, "{'organization':'$O','monitors':['shop'],'from':'2026-01-05T00:00:00Z','for':'2h','reason':'$V'}", .changed = "reason"},
	{&seal_type, "{'organization':'$O','month':'2020-01','note':'$V'}", .changed = "note", .unlimited = true, .not_in_files = true},
	{&receivers_type, "{'channels':[{'name':'ops','type':'email','to':'ops@example.com'}],"
		"'senders':[{'name':'email','server':'mail.example.com'}],'people':[{'name':'yuki','email':'yuki@example.com','channels':['ops']}],"
		"'routes':[{'name':'days','to':['yuki']},{'name':'nights','to':['ops'],'services':['$V']}]}",
		"$O", .changed = "routes[nights].services", .unlimited = true},
	{&objective_type, "{'name':'$N','organization':'$O','monitors':['shop'],'services':['$V'],'target':'99.9%'}", .changed = "services"},
	{&status_page_type, "{'name':'$O-$N','organization':'$O','contact':'$P','components':[{'name':'Shop','monitors':['shop'],'services':['$V']}]}",
		.changed = "components[Shop].services"},
};
/* The kinds that have their own tables, and are not staged in a transaction. A second version of a probe is a drained one. */
static const struct sample unstaged_samples[] = {
	{&monitor_type, "{'name':'$N','organization':'$O','tcp':'c.example.com:443','service':'$V'}", .changed = "service"},
	{&probe_type, "{'name':'$N','organization':'$O','region':'tokyo'}", .unlimited = true, .not_in_files = true},
};
/* clang-format on */

/* NULL: TYPE has no sample. */
static inline const struct sample *sample_of(const struct object_type *type)
{
	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		if (samples[i].type == type)
			return &samples[i];
	return NULL;
}

/* The caller frees the result. */
static inline char *sample_fill(
	const char *text, const char *organization, int number, const char *value)
{
	struct buf out;

	if (!text)
		return NULL;
	buf_init(&out, 4096);
	for (; *text; text++) {
		if (*text != '$')
			ensure(buf_printf(&out, "%c", *text == '\'' ? '"' : *text) == 0);
		else if (*++text == 'N')
			ensure(buf_printf(&out, "n%05d", number) == 0);
		else
			ensure(buf_printf(&out, "%s",
				       *text == 'O'   ? organization
				       : *text == 'P' ? SAMPLE_PERSON
						      : value) == 0);
	}
	return buf_take(&out);
}

#endif
