// SPDX-License-Identifier: MIT
/* A list of registries, or an answer of one: whatever it is, an address that is found has a scheme that a check may use, and fits. */
#include "probe/checks/rdap.h"
#include "proto/base/mem.h"

#include <stddef.h>
#include <string.h>
#include <strings.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	json_t *in = json_loadb((const char *)data, size_bytes, 0, NULL);
	char url[URL_MAX_BYTES + 1];
	struct registration r;

	if (rdap_query_url(in, "www.example.co.uk", url))
		ensure(strncasecmp(url, "http", 4) == 0 && strlen(url) <= URL_MAX_BYTES);
	if (!rdap_read(in, &r))
		ensure(!r.hold);
	(void)rdap_registrar_url(in);
	json_decref(in);
	return 0;
}
