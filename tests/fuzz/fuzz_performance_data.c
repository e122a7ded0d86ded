// SPDX-License-Identifier: MIT
/* What a program wrote: whatever it is, the text and the values fit into a result, which can be written and read again. */
#include "probe/programs/performance_data.h"
#include "proto/base/mem.h"
#include "proto/base/utf8.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct problems problems = {0};
	struct result r, again;
	char *text = performance_data_text((const char *)data, size_bytes);
	ensure(strlen(text) <= RESULT_DETAIL_MAX_BYTES && !utf8_has_control(text));
	free(text);
	schema_defaults(&result_schema, &r);
	memset(&r.monitor, 1, sizeof(r.monitor));
	r.monitor_revision = 0;
	r.sequence = 1;
	r.verdict = VERDICT_UP;
	r.started_wall_ms = r.duration_ms = r.age_ms = 0;
	performance_data_read((const char *)data, size_bytes, &r.measures);
	json_t *out = schema_encode(&result_schema, SCHEMA_WIRE, &r);
	ensure(schema_decode(&result_schema, SCHEMA_WIRE, out, &again, &problems) == 0);
	ensure(again.measures.n == r.measures.n);
	json_decref(out);
	schema_clear(&result_schema, &again);
	schema_clear(&result_schema, &r);
	return 0;
}
