// SPDX-License-Identifier: MIT
// needs: namespaces
/* `quorate-probe check ping`, in a network of its own, where the program may send pings. */
#include "tests/unit/netns_kit.h"

#include "probe/commands/check_command.h"

static void pings_are_reported(void **state UNUSED)
{
	static const struct {
		const char *words, *out[2];
	} cases[] = {
		{"ping 127.0.0.1 --packets 2 --packet-interval 10ms",
			{"UP ", "2 sent, 2 received, 0% lost"}},
		{"-o nagios ping 127.0.0.1 --packets 1 --loss-warning 20% --rtt-critical 2s",
			{"PING OK - ", "ms;;2000;0; pl=0%;20;;0;100 rtmax="}},
		{"ping 127.0.0.1 --packets 1 --explain",
			{"ping 1 to 127.0.0.1 is sent", "a reply after "}},
	};
	char conf[] = "/tmp/quorate-test-probe.XXXXXX";
	NETNS_OR_SKIP();
	close(mkstemp(conf));
	assert_true(write_file(conf, "name: tokyo-1\nallow: [127.0.0.1]\n"));
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *line = mem_printf("-c %s %s", conf, cases[i].words), *words[16], *save, *text;
		size_t size;
		int n = 0;
		for (char *w = strtok_r(line, " ", &save); w; w = strtok_r(NULL, " ", &save))
			words[n++] = w;
		FILE *out = open_memstream(&text, &size);
		int status = check_command_main(n, words, out, out);
		fclose(out);
		if (status != 0 || !strstr(text, cases[i].out[0]) || !strstr(text, cases[i].out[1]))
			fail_msg("check %s: status %d\n%s", cases[i].words, status, text);
		free(text);
		free(line);
	}
	unlink(conf);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(pings_are_reported)};
	netns_enter();
	int rc = cmocka_run_group_tests(tests, NULL, NULL);
	netns_leave();
	return rc;
}
