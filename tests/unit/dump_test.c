// SPDX-License-Identifier: MIT
/* Decimals keep their shortest form in JSON and YAML, and every number is read back as itself. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "proto/base/dump.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/schema/wire.h"
#include "proto/schema/yaml.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static void texts_stay_as_they_were_written(void **state UNUSED)
{
	static const char *const rows[] = {"19.99", "-0.1", "1.0", "1e23", "1.1e-7",
		"0.30000000000000004", "0.7999999999999999", "9007199254740993",
		"1.7976931348623157e308", "\"19.989999999999998\"",
		"{\"a\\\"0.10000000000000001\\\\\":[39.8,true,null,\"\\\\\",0.07],\"b\":1.1}"};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		json_t *value = json_loads(rows[i], JSON_DECODE_ANY, NULL);
		char *text = dump_json(value, JSON_COMPACT | JSON_ENCODE_ANY),
		     *tree = wire_tree(value);
		assert_string_equal(text, rows[i]);
		assert_string_equal(tree, rows[i]);
		free(text);
		free(tree);
		json_decref(value);
	}
}

static void any_number_is_read_back(void **state UNUSED)
{
	uint64_t bits = 1;

	for (int i = 0; i < 20000; i++) {
		double number;
		bits = bits * 6364136223846793005U + 1442695040888963407U;
		memcpy(&number, &bits, sizeof(number));
		if (!isfinite(number))
			continue;
		json_t *value = json_real(number);
		char *text = dump_json(value, JSON_ENCODE_ANY);
		json_t *back = json_loads(text, JSON_DECODE_ANY, NULL);
		assert_true(json_equal(value, back));
		json_decref(back);
		json_decref(value);
		free(text);
	}
}

static void yaml_and_words_lose_no_digit(void **state UNUSED)
{
	json_t *value = json_pack("[ff]", 12345.678, 0.1 + 0.2);
	char *text = NULL, *words = value_words(json_array_get(value, 0));
	size_t n;
	FILE *out = open_memstream(&text, &n);

	yaml_write(value, out);
	assert_int_equal(fclose(out), 0);
	assert_string_equal(text, "[12345.678, 0.30000000000000004]\n");
	assert_string_equal(words, "12345.678");
	free(text);
	free(words);
	json_decref(value);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(texts_stay_as_they_were_written),
		cmocka_unit_test(any_number_is_read_back),
		cmocka_unit_test(yaml_and_words_lose_no_digit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
