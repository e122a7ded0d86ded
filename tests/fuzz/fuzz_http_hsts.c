// SPDX-License-Identifier: MIT
/* The value of a header Strict-Transport-Security. It can only change the scheme, and never that of another site. */
#include "probe/http/http_hsts.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *value = mem_strndup((const char *)data, size);
	char *own = mem_strdup("http://a.test/"), *other = mem_strdup("http://b.test/");
	struct http_hsts hsts = {0};

	http_hsts_note(&hsts, "a.test", value, 1);
	if (http_hsts_upgrade(&hsts, &own, 1))
		ensure(strcmp(own, "https://a.test/") == 0 && strcasestr(value, "max-age") != NULL);
	ensure(!http_hsts_upgrade(&hsts, &other, 1));
	http_hsts_clear(&hsts);
	free(other);
	free(own);
	free(value);
	return 0;
}
