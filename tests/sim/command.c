// SPDX-License-Identifier: MIT
#include "tests/sim/command.h"

#include "cli/commands/cli.h"
#include "proto/base/mem.h"
#include "tests/sim/scn_reader.h"
#include "tests/whole/machine.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <unistd.h>

static struct loop *the_loop;

/* The original would block the thread in which the coordinator has to respond. */
REPLACES CURLcode curl_easy_perform(CURL *curl)
{
	CURLM *multi = curl_multi_init();
	int running, queued;

	ensure(the_loop && multi && curl_multi_add_handle(multi, curl) == CURLM_OK);
	while (curl_multi_perform(multi, &running) == CURLM_OK && running > 0)
		machine_step(the_loop, machine_now_ms() + 1);
	const CURLMsg *message = curl_multi_info_read(multi, &queued);
	ensure(message);
	CURLcode code = message->data.result;
	curl_multi_remove_handle(multi, curl);
	curl_multi_cleanup(multi);
	return code;
}

char *command_run(struct loop *loop, const json_t *words)
{
	const char *argv[WORDS_MAX + 4] = {"quorate", "--url=unix:/proc/self/cwd/state/api.sock",
		"--key-file=state/admin.key"};
	int argc = 3;
	char *output, *messages;
	size_t output_bytes, messages_bytes;
	FILE *out = open_memstream(&output, &output_bytes),
	     *err = open_memstream(&messages, &messages_bytes);

	ensure(out && err);
	for (size_t i = 0; i < json_array_size(words); i++)
		argv[argc++] = json_string_value(json_array_get(words, i));
	the_loop = loop;
	int status = cli_main(argc, (char *const *)(uintptr_t)argv, out, err);
	the_loop = NULL;
	fclose(out);
	fclose(err);
	if (status != CLI_OK) {
		fprintf(stderr, "at %.3f s: exit status %d: %s%s", (double)machine_now_ms() / 1000,
			status, output, messages);
		_exit(1);
	}
	free(messages);
	return output;
}
