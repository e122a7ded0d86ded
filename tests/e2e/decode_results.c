// SPDX-License-Identifier: MIT
/*
 * Reads lines of `quorate-probe check -o ndjson`, and decodes each as the result of a report,
 * without the coordinator's repairs. Prints the line number and the problem of each invalid one.
 */
#include "proto/base/mem.h"
#include "proto/messages.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(void)
{
	char *line = NULL;
	size_t size_bytes = 0;

	for (int number = 0; getline(&line, &size_bytes, stdin) != -1; number++) {
		struct problems problems = {0};
		char *report = mem_printf(
			"{\"type\":\"report\",\"session\":\"%032d\",\"results\":[%s]}", 0, line);

		message_free(message_decode(report, strlen(report), &problems));
		for (size_t i = 0; i < problems.n; i++)
			printf("%d %s: %s\n", number, problems.item[i].path,
				problems.item[i].message);
		free(report);
	}
	free(line);
	return 0;
}
