// SPDX-License-Identifier: MIT
/* Any text as the stored error of a mail, which has words of the mail server. Receipts behind it are read back as they were. */
#include "coordinator/notify/channels/recipients.h"
#include "coordinator/notify/notify_internal.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static char first[] = "a@example.com", second[] = "b@example.com";
	char *both[] = {first, second}, *text = mem_strndup((const char *)data, size),
	     *found = receipts_find(text);
	struct recipients r;

	recipients_init(&r, &(struct strings){both, 2}, false, found);
	char *receipts = recipients_receipts(&r), *stored = receipts_join(text, receipts),
	     *again = receipts_find(stored);
	ensure(again && strcmp(again, receipts) == 0);
	free(again);
	free(stored);
	free(receipts);
	free(found);
	free(text);
	return 0;
}
