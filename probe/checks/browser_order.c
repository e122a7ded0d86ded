// SPDX-License-Identifier: MIT
#include "probe/checks/browser_order.h"

#include "probe/net/url.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"
#include "proto/monitor/url_secrets.h"
#include "proto/percent.h"

#include <stdlib.h>
#include <string.h>

static struct strings copy_strings(const struct strings *from)
{
	struct strings to = {0};
	strings_set(&to, from);
	return to;
}

static void set_expectations(struct browser_action *a, const struct expect *expect)
{
	a->contains = copy_strings(&expect->body_contains);
	a->visible = copy_strings(&expect->visible);
	a->not_contains = copy_strings(&expect->body_not_contains);
}

static void set_fill(struct browser_action *a, const struct pairs *fill)
{
	struct browser_field *fields = mem_array(fill->n + 1, sizeof(*fields));
	for (size_t i = 0; i < fill->n; i++)
		fields[i] = (struct browser_field){.selector = mem_strdup(fill->item[i].name),
			.value = mem_strdup(fill->item[i].value),
			.is_secret = fill->item[i].secret != NULL};
	a->fill = (struct list){fields, fill->n};
}

static struct list copy_headers(const struct pairs *from)
{
	struct browser_header *headers = mem_array(from->n + 1, sizeof(*headers));
	for (size_t i = 0; i < from->n; i++)
		headers[i] = (struct browser_header){.name = mem_strdup(from->item[i].name),
			.value = mem_strdup(from->item[i].value),
			.is_secret = from->item[i].secret != NULL};
	return (struct list){headers, from->n};
}

/* The target's origin as a browser writes it; and, for a plain target, the one that a redirect to
 * TLS leads to. */
static struct strings secret_origins(const char *target)
{
	struct strings origins = {mem_array(2, sizeof(*origins.item)), 0};
	char host[NET_HOST_SIZE];
	int port;
	bool is_https = url_is_https(target);
	if (http_url_split(target, host, &port) == -1)
		return origins;
	if (port != (is_https ? 443 : 80)) {
		origins.item[origins.n++] =
			mem_printf("http%s://%s:%d", is_https ? "s" : "", host, port);
		return origins;
	}
	origins.item[origins.n++] = mem_printf("https://%s", host);
	if (!is_https)
		origins.item[origins.n++] = mem_printf("http://%s", host);
	return origins;
}

/* Unlike a request, a page has its #fragment. The caller frees the result. NULL: see *WHY. */
static char *page_url(const struct monitor *m, const char *base, const char *url, const char **why)
{
	char *filled = url_secrets_fill(m, url, percent_encode_once),
	     *plain = http_url_normalize(base, filled, why);
	mem_free_secret(filled);
	char *whole = plain != NULL ? mem_printf("%s%s", plain, url + strcspn(url, "#")) : NULL;
	free(plain);
	return whole;
}

int browser_order_make(const struct monitor *m, enum browser_picture_wish picture,
	struct browser_message *out, const char **why)
{
	const struct journey_step *steps = m->steps.item;
	struct browser_action *actions = mem_array(m->steps.n + 1, sizeof(*actions));
	*out = (struct browser_message){.type = BROWSER_ORDER,
		.order = {.actions = {actions, m->steps.n + 1},
			.timeout_ms = m->timeout_ms,
			.verify = m->request->verify,
			.credential_hosts = copy_strings(&m->request->credential_hosts),
			.headers = copy_headers(&m->request->headers),
			.allow_downgrade = m->expect->allow_downgrade,
			.picture = (int)picture}};
	if ((actions[0].url = page_url(m, NULL, m->target, why)) == NULL)
		return -1;
	out->order.secret_origins = secret_origins(actions[0].url);
	set_expectations(&actions[0], m->expect);
	for (size_t i = 0; i < m->steps.n; i++) {
		struct browser_action *a = &actions[i + 1];
		if (steps[i].url != NULL &&
			(a->url = page_url(m, actions[0].url, steps[i].url, why)) == NULL)
			return -1;
		a->optional = steps[i].optional;
		set_fill(a, &steps[i].fill);
		a->click = mem_strdup(steps[i].click.selector);
		a->click_text = mem_strdup(steps[i].click.text);
		set_expectations(a, &steps[i].expect);
	}
	return 0;
}
