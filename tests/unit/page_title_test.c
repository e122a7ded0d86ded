// SPDX-License-Identifier: MIT
/* Which part of a failed response becomes its title, and for which monitors. */
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <stdint.h>
#include <cmocka.h>

#include "coordinator/explain/page_title.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/monitor/monitor.h"

#include <stdlib.h>

static void only_a_title_is_read(void **state UNUSED)
{
	// clang-format off
#define TITLE(text) "<title>" text "</title>"
#define TEN         "0123456789"
#define SEVENTY     TEN TEN TEN TEN TEN TEN TEN
	static const struct {
		int status;
		const char *excerpt, *title;
	} table[] = {
		{500, "<!DOCTYPE html>\n<html lang='en'>\n<head>\n<meta content=\"a>b\">\n<TITLE id=t>\n Database\t Error </TITLE>", "Database Error"},
		{503, "\xef\xbb\xbf<?xml version=\"1.0\"?><html><head>" TITLE("503 Backend fetch failed"), "503 Backend fetch failed"},
		{503, "<!-- " TITLE("old") " --><script>a='" TITLE("b") "'</script><style>p{}</style>" TITLE("Maintenance"), "Maintenance"},
		{503, TITLE("A &amp; B &#8211; &#x30E1;&#128295; &amp;lt; &unknown; &#0; &#xd800; &#"), "A & B – メ🔧 &lt; &unknown; &#0; &#xd800; &#"},
		{503, TITLE("R&eacute;seau&nbsp; &rsaquo; Erreur"), "Réseau › Erreur"},
		{503, TITLE("a&#10;Bcc: b&#x202e;\r\x1b<b>"), "a Bcc: b <b>"},
		{503, TITLE("メンテナンス中"), "メンテナンス中"},
		{503, TITLE(SEVENTY TEN), SEVENTY TEN},
		{503, TITLE(SEVENTY TEN "0"), SEVENTY "0123456..."},
		{503, TITLE(SEVENTY "01234メンテ"), SEVENTY "01234..."},
		{200, TITLE("502 Bad Gateway"), "502 Bad Gateway"},

		/* These only repeat the status. */
		{503, TITLE("503 Service Temporarily Unavailable"), NULL},
		{504, TITLE("504 Gateway Time-out"), NULL},
		{500, TITLE("HTTP Status 500 - Internal Server Error"), NULL},
		{404, TITLE("Error 404 (Not Found)!"), NULL},
		{599, TITLE("Error 599"), NULL},
		{503, TITLE(" "), NULL},

		/* These are other parts of a body. */
		{500, "{\"error\": \"" TITLE("private") "\"}", NULL},
		{500, "<html><body><svg>" TITLE("private"), NULL},
		{500, "<?xml version=\"1.0\"?><rss><channel>" TITLE("private"), NULL},
		{500, "<meta content='" TITLE("private") "'>", NULL},
		{500, "<!-- " TITLE("private"), NULL},
		{500, "<titles>private</title>", NULL},
		{500, "<title>Error<body>private", NULL},
		{500, "<title", NULL},
		{500, "", NULL},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *title = page_title_find(table[i].excerpt, table[i].status);
		if (!text_same(title, table[i].title))
			fail_msg("row %zu: %s", i, title ? title : "no title");
		free(title);
	}
}

static void every_way_to_log_in_counts_as_credentials(void **state UNUSED)
{
	// clang-format off
#define SITE    "'http':'https://a.example/'"
#define JOURNEY "'journey':'https://a.example/','steps':[{'name':'a',"
	static const struct {
		const char *options;
		bool sends;
	} table[] = {
		{SITE, false},
		{"'http':'https://a.example/keys?page=2','request':{'headers':{'user-agent':'q','Host':'b.example'}}", false},
		{JOURNEY "'url':'/cart'}]", false},
		{"'http':'https://a.example/?api_key=1'", true},
		{SITE ",'request':{'auth':{'user':'u','password':'p'}}", true},
		{SITE ",'request':{'auth':{'token':{'secret':'t'}}}", true},
		{SITE ",'request':{'client_certificate':{'secret':'c'}}", true},
		{SITE ",'request':{'headers':{'X-Own':'1'}}", true},
		{SITE ",'request':{'headers':{'User-Agent':{'secret':'u'}}}", true},
		{SITE ",'request':{'method':'POST','body':'pw=1'}", true},
		{JOURNEY "'form':{'pw':'1'}}]", true},
		{JOURNEY "'json':{'pw':'1'}}]", true},
	};
	// clang-format on

	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		char *text = mem_printf("{'name':'a',%s}", table[i].options);
		struct problems problems = {0};
		struct monitor m;
		for (char *at = text; (at = strchr(at, '\''));)
			*at = '"';
		json_t *in = json_loads(text, 0, NULL);
		if (monitor_decode(in, SCHEMA_STRICT, "", &m, &problems) != 0)
			fail_msg("%s: %s", text, problems.item[0].message);
		if (monitor_may_send_credentials(&m) != table[i].sends)
			fail_msg("%s", text);
		monitor_clear(&m);
		json_decref(in);
		free(text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_title_is_read),
		cmocka_unit_test(every_way_to_log_in_counts_as_credentials),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
