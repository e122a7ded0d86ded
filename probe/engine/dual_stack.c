// SPDX-License-Identifier: MIT
#include "probe/engine/dual_stack.h"

#include "probe/engine/parts.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

const char *dual_stack_label(int family)
{
	return family == FAMILY_IPV6 ? "IPv6" : "IPv4";
}

/* The result's sentence, for example "IPv6: no answer from [2001:db8::1]:443; IPv4 is up". */
static char *sentence(const struct result *worse, int family, const struct result *other)
{
	int other_family = family == FAMILY_IPV6 ? FAMILY_IPV4 : FAMILY_IPV6;
	bool fine = other->verdict == VERDICT_UP && worse->verdict != VERDICT_UP;
	char *all = fine ? mem_printf("%s: %s; %s is up", dual_stack_label(family),
				   part_text(worse), dual_stack_label(other_family))
			 : mem_printf("%s: %s; %s: %s", dual_stack_label(family), part_text(worse),
				   dual_stack_label(other_family), part_text(other));
	char *cut = utf8_clean(all, strlen(all), RESULT_DETAIL_MAX_BYTES);
	free(all);
	return cut;
}

void dual_stack_merge(struct result *v4, struct result *v6)
{
	struct family_finding *findings = mem_array(2, sizeof(*findings));
	int family = FAMILY_IPV4;
	part_summarize(&findings[0], FAMILY_IPV4, v4);
	part_summarize(&findings[1], FAMILY_IPV6, v6);
	if (part_is_worse(v6, v4)) {
		part_swap(v4, v6);
		family = FAMILY_IPV6;
	}
	struct result *out = v4, *other = v6;
	char *detail = sentence(out, family, other);
	free(out->detail);
	out->detail = detail;
	part_add_severities(out, other);
	part_add_evidence(out, other);
	out->families = (struct list){.item = findings, .n = 2};
}
