// SPDX-License-Identifier: MIT
/* What released versions of `quorate-probe` offered is still there: its options, those of its `check`, the keys of its file. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "probe/conf/conf.h"
#include "tests/unit/released_files_kit.h"

static void everything_released_is_there(void **state UNUSED)
{
	json_t *offers = json_object();
	offer_help(offers, "quorate-probe");
	offer_help(offers, "quorate-probe check");
	offer_schema(offers, "probe.yml", &probe_conf_schema, 0);
	offers_check("quorate-probe", offers);
	json_decref(offers);
}

static json_t *decode_probe_conf(const json_t *object)
{
	return decode_conf(&probe_conf_schema, object);
}

static void its_file_means_what_it_did(void **state UNUSED)
{
	struct sample sample = {"probe.yml", "quorate-probe", load_conf, decode_probe_conf};
	with_release(check_sample, &sample);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(everything_released_is_there),
		cmocka_unit_test(its_file_means_what_it_did),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
