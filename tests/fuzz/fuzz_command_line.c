// SPDX-License-Identifier: MIT
/* Lines as the words of `quorate-probe check` or `quorate monitor add`, also in the forms of other programs: words, or an error. */
#include "proto/base/mem.h"
#include "proto/options/aliases.h"
#include "proto/options/monitor_options.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

#define WORDS_MAX 32

static void translate(
	enum aliases_command program, const struct cli_option *table, int n, char *const *words)
{
	struct aliases *h = aliases_new(program, table, NULL, n, words);
	const char *problem = aliases_problem(h);

	if (problem) {
		ensure(*problem);
	} else {
		char *const *ours = aliases_argv(h, &n);
		for (int i = 0; i < n; i++)
			ensure(ours[i] && strlen(ours[i]) < 65536);
	}
	aliases_free(h);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	static struct monitor_options *options;
	char *words[WORDS_MAX + 1] = {0};
	int n = 0;

	if (size_bytes > 2048)
		return 0;
	if (!options)
		options = monitor_options_new();
	char *text = mem_strndup((const char *)data, size_bytes), *rest = text;
	while (rest && n < WORDS_MAX)
		words[n++] = mem_strdup(strsep(&rest, "\n"));
	translate(ALIASES_OF_CHECK, monitor_options_table(options), n, words);
	translate(ALIASES_OF_ADD, monitor_options_table(options), n, words);
	while (n > 0)
		free(words[--n]);
	free(text);
	return 0;
}
