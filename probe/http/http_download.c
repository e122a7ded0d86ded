// SPDX-License-Identifier: MIT
/* Fetches a file for the probe itself (struct download), which needs the body and not a verdict. */
#include "probe/http/http_chain.h"

#include "probe/engine/revocation.h"
#include "quorate/sentence.h"

static void downloaded(
	struct check *check, struct http_chain *chain, enum reason reason, const char *detail)
{
	const struct http_hop *hop = &chain->hop;
	size_t n;
	if (reason != REASON_OK) {
		check_end(check, reason, "%s", detail != NULL ? detail : reason_text_en(reason));
		return;
	}
	const char *data = http_body_text(&hop->body, &n);
	if (hop->status != 200)
		check_end(check, REASON_HTTP_STATUS, SAY_STATUS, (long long)hop->status, 200,
			chain->url, "");
	else if (hop->body.cut || buf_add(&check->job->download->body, data, n) != 0)
		check_end(check, REASON_HTTP_TOO_LARGE,
			"it is larger than this probe reads (body_max; 4 MiB at most)");
	else
		check_end(check, REASON_OK, "%zu bytes", n);
}

void http_download(struct http_chain *chain)
{
	const struct chain_rules rules = {
		.follow = 3, .allow_downgrade = true, .expect = http_body_whole()};
	const struct chain_request request = {.url = chain->target_url,
		.method = METHOD_GET,
		.headers = &chain->check->monitor->request->headers};
	http_chain_ask(chain, &rules, &request, downloaded);
}
