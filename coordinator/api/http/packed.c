// SPDX-License-Identifier: MIT
#include "coordinator/api/http/packed.h"

#include "proto/base/gzip.h"
#include "proto/base/json_edit.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define ANSWER_MAX ((size_t)1 << 30) /* larger than any answer can be */

bool packed_is_accepted(const struct api_request *r)
{
	const char *at = api_header(r, "Accept-Encoding");

	for (; at && *at; at += strcspn(at, ","), at += strspn(at, ", ")) {
		size_t size = strcspn(at, ",; ");
		const char *q = strstr(at, "q="), *end = at + strcspn(at, ",");
		if (size == 4 && strncasecmp(at, "gzip", size) == 0)
			return !q || q > end || strtod(q + 2, NULL) > 0;
	}
	return false;
}

void packed_begin(struct packed *p, const struct api_request *r)
{
	p->gzip = packed_is_accepted(r) ? gzip_new() : NULL;
	buf_init(&p->text, ANSWER_MAX);
}

void packed_add(struct packed *p, const char *text)
{
	if (p->gzip)
		gzip_add(p->gzip, text, strlen(text));
	else
		ensure(buf_add(&p->text, text, strlen(text)) == 0);
	p->in_list = false;
}

void packed_add_entry(struct packed *p, const char *text)
{
	if (p->in_list)
		packed_add(p, ",");
	packed_add(p, text);
	p->in_list = true;
}

void packed_add_json(struct packed *p, json_t *value)
{
	char *text = json_text(value, JSON_ENCODE_ANY);

	packed_add_entry(p, text);
	free(text);
}

void packed_reply(struct packed *p, struct api_request *r)
{
	api_set_header(r, "Vary", "Accept-Encoding");
	if (p->gzip) {
		api_set_header(r, "Content-Encoding", "gzip");
		gzip_end(p->gzip, &p->text);
		p->gzip = NULL;
	}
	api_reply_parts(r, 200, "application/json", &p->text, 1);
}

void packed_clear(struct packed *p)
{
	gzip_free(p->gzip);
	p->gzip = NULL;
	buf_clear(&p->text);
}
