// SPDX-License-Identifier: MIT
#include "coordinator/notify/digest/traits.h"

#include "coordinator/explain/host_findings.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "proto/monitor/domain.h"
#include "quorate/attr.h"
#include "quorate/reason.h"
#include "quorate/verdict.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LABELS_COMPARED 6 /* of a host name */

const char *const trait_names[] = {
	"address", "network", "issuer", "host", "service", "region", "reason", NULL};

/* ---- addresses */

/* The network of ADDRESS: its first 24 bits, or of IPv6 48. The caller frees it; NULL: ADDRESS is
 * none. */
static char *network_of(const char *address)
{
	unsigned char raw[16];
	char text[INET6_ADDRSTRLEN];
	if (inet_pton(AF_INET, address, raw) == 1) {
		raw[3] = 0;
		return mem_printf("%s/24", inet_ntop(AF_INET, raw, text, sizeof(text)));
	}
	if (inet_pton(AF_INET6, address, raw) != 1)
		return NULL;
	memset(raw + 6, 0, sizeof(raw) - 6);
	return mem_printf("%s/48", inet_ntop(AF_INET6, raw, text, sizeof(text)));
}

static char *host_of(const char *text)
{
	char host[URL_HOST_SIZE];
	url_host(text, host);
	return mem_strdup(host);
}

char *target_host(const char *target)
{
	char *host = host_of(target);
	/* The target of a heartbeat is a schedule, such as "Mon..Fri 03:00". */
	if (!strchr(host, '.') || strchr(host, ' ') || address_family_of(host) != FAMILY_AUTO)
		*host = '\0';
	return host;
}

/* ---- reading */

static bool supports_alert(const json_t *vote, const char *kind)
{
	return strcmp(value_text(vote, "verdict", ""), verdict_names[VERDICT_DOWN]) == 0 ||
	       json_object_get(json_object_get(vote, "crossed"), kind);
}

/* The region that alone votes for an alert of KIND; NULL: several do, or there is no other
 * region. */
static const char *lone_region(const json_t *votes, const char *kind)
{
	const char *seen = NULL;
	const json_t *vote;
	bool others = false;
	size_t i;
	json_array_foreach (votes, i, vote) {
		const char *region = json_string_value(json_object_get(vote, "region"));
		if (!region || strcmp(value_text(vote, "fate", ""), "counted") != 0)
			continue;
		if (!supports_alert(vote, kind))
			others = true;
		else if (!seen || strcmp(seen, region) == 0)
			seen = region;
		else
			return NULL;
	}
	return others ? seen : NULL;
}

void traits_read(const struct alert *alert, struct traits *out)
{
	json_t *observed = json_block_load(&alert->observed),
	       *votes = json_block_load(&alert->votes);
	/* The target and the address of a warning may be those of a host that works. */
	const json_t *failed = host_first_failed(observed);
	const char *address = value_text(failed ? failed : observed, "address", NULL),
		   *target = value_text(failed, "host", alert->monitor.target),
		   *reason = alert->reason.code ? alert->reason.code : "";
	*out = (struct traits){{NULL}};
	if (address) {
		out->text[TRAIT_ADDRESS] = host_of(address);
		out->text[TRAIT_NETWORK] = network_of(out->text[TRAIT_ADDRESS]);
	}
	if (alert->kind == ALERT_CERTIFICATE || strncmp(reason, "tls.", 4) == 0)
		out->text[TRAIT_ISSUER] =
			mem_strdup(value_text(observed, "certificate.issuer", NULL));
	if (target)
		out->text[TRAIT_HOST] = target_host(target);
	out->text[TRAIT_SERVICE] = mem_strdup(alert->monitor.service);
	out->text[TRAIT_REGION] = mem_strdup(lone_region(
		votes, alert->kind < ALERT_KIND_COUNT ? alert_kind_names[alert->kind] : ""));
	/* Other reasons, such as quorum.flapping, only repeat the kind of the alert. */
	if (reason_find(reason) != REASON_COUNT)
		out->text[TRAIT_REASON] = mem_strdup(reason);
	json_decref(votes);
	json_decref(observed);
}

void traits_clear(struct traits *t)
{
	for (int i = 0; i < TRAIT_COUNT; i++)
		free(t->text[i]);
	*t = (struct traits){{NULL}};
}

/* ---- comparing */

/* The last N labels of HOST; NULL: it has fewer. */
static const char *last_labels(const char *host, int n)
{
	const char *at = host + strlen(host);
	while (n > 0 && at > host)
		if (*--at == '.' && --n == 0)
			return at + 1;
	return n <= 1 && *host ? host : NULL;
}

/* The part of the trait that is compared. LABELS: how many of a host name; 0: all of the text. */
static const char *part_of(const struct traits *t, enum trait trait, int labels)
{
	const char *text = t->text[trait];
	return text && labels > 0 ? last_labels(text, labels) : text;
}

/* Finds the text that more than half of the alerts have, if there is one: each other text takes one
 * vote from it (Boyer and Moore). Then its votes are counted. */
static struct common_trait find_majority(
	const struct traits *const *all, size_t n, enum trait trait, int labels)
{
	struct common_trait out = {.trait = trait};
	size_t lead = 0;
	for (size_t i = 0; i < n; i++) {
		const char *text = part_of(all[i], trait, labels);
		if (!text)
			continue;
		if (lead == 0)
			out.text = text;
		if (strcmp(text, out.text) == 0)
			lead++;
		else
			lead--;
	}
	for (size_t i = 0; i < n && out.text; i++) {
		const char *text = part_of(all[i], trait, labels);
		out.n += text && strcmp(text, out.text) == 0;
	}
	return out;
}

static bool is_common(const struct common_trait *c, size_t n)
{
	return c->n >= TRAITS_LEAST && 100 * c->n >= TRAITS_PERCENT * n;
}

/* The longest end of a host name that is common enough. */
static struct common_trait find_host(const struct traits *const *all, size_t n)
{
	struct common_trait out = {0};
	for (int labels = LABELS_COMPARED; labels >= 2; labels--) {
		out = find_majority(all, n, TRAIT_HOST, labels);
		if (is_common(&out, n) && !domain_is_public_suffix(out.text))
			return out;
	}
	return (struct common_trait){.trait = TRAIT_HOST};
}

size_t traits_common(
	const struct traits *const *all, size_t n, struct common_trait out[TRAIT_COUNT])
{
	size_t found = 0;
	for (int trait = 0; trait < TRAIT_COUNT; trait++) {
		struct common_trait one = trait == TRAIT_HOST
						  ? find_host(all, n)
						  : find_majority(all, n, (enum trait)trait, 0);
		if (is_common(&one, n))
			out[found++] = one;
	}
	return found;
}
