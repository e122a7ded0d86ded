// SPDX-License-Identifier: MIT
#include "proto/base/output.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

int output_flush(const char *program)
{
	if (fflush(stdout) == EOF)
		fprintf(stderr, "%s: cannot write to standard output: %s\n", program,
			strerror(errno));
	else if (ferror(stdout))
		fprintf(stderr, "%s: cannot write to standard output\n", program);
	else
		return 0;
	return -1;
}
