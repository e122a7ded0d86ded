// SPDX-License-Identifier: MIT
#include "coordinator/explain/stop_words.h"

#include "coordinator/explain/paths.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"
#include "proto/base/url.h"
#include "quorate/trace.h"

#include <stdlib.h>

/* What one probe has seen, or two that agree. */
struct sighting {
	const char *from[2]; /* the second is NULL unless it is another region */
	const char *address;
	int port;
	enum trace_outcome outcome;
	enum trace_ping ping;
	const char *last; /* the last hop that responds; NULL: none does */
	size_t hop[2];    /* its distance from each probe */
	bool is_endless;  /* the trace has used up its hops */
	bool is_local;    /* only routers of the probe's own network respond */
	struct path_loop loop;
};

static struct sighting sighting_of(const json_t *path)
{
	const json_t *ping = json_object_get(path, "responds_to_ping");
	size_t n = json_array_size(json_object_get(path, "hops"));
	struct sighting s = {.from = {member_text_or_empty(path, "region")},
		.address = member_text(path, "address"),
		.port = (int)member_int(path, "port"),
		.outcome = member_enum(path, "outcome", trace_outcome_names, TRACE_SILENT),
		.ping = json_is_true(ping)    ? TRACE_PING_RESPONDS
			: json_is_false(ping) ? TRACE_PING_SILENT
					      : TRACE_PING_UNKNOWN};

	/* Neither the route nor the ping matters if the port responds. */
	if (s.outcome == TRACE_OPEN || s.outcome == TRACE_REFUSED) {
		s.ping = TRACE_PING_UNKNOWN;
		return s;
	}
	while (n > 0 && !(s.last = path_address_at(path, n)))
		n--;
	/* A router that rejects a packet has already responded to the one before it. */
	s.hop[0] = s.hop[1] = s.last ? path_place_of(path, s.last) : 0;
	if (s.ping == TRACE_PING_SILENT && path_shape_is_local(path))
		s.ping = TRACE_PING_UNKNOWN;
	if (s.outcome != TRACE_SILENT)
		return s;
	s.loop = path_shape_find_loop(path);
	s.is_local = !s.loop.router[0] && s.last && path_shape_is_local(path);
	s.is_endless = !s.loop.router[0] && !s.is_local && n == TRACE_HOPS_MAX;
	if (s.loop.router[0] || s.is_local)
		s.last = NULL;
	if (s.loop.router[0])
		s.ping = TRACE_PING_UNKNOWN;
	return s;
}

/* Whether PATH is a complete trace by TCP that agrees with REPORTED, which may be NULL. */
static bool is_describable(const json_t *path, const json_t *reported)
{
	if (!path_is_complete_tcp(path))
		return false;
	const char *router = member_text(reported, "by");
	struct sighting s = sighting_of(path);

	/* Each region can be rejected by a router of its own. */
	if (!router || s.outcome != TRACE_SILENT)
		return true;
	if (s.loop.router[0] || s.is_endless)
		return path_place_of(path, router) > 0;
	/* After an expired TTL, a short trace would make the loop look like a silent host. */
	return text_same(s.last, router) &&
	       !text_same(member_text(reported, "reason"), reason_code(REASON_L3_TTL_EXCEEDED));
}

static bool agree(const struct sighting *a, const struct sighting *b)
{
	return text_same(a->address, b->address) && a->port == b->port &&
	       a->outcome == b->outcome && a->ping == b->ping && text_same(a->last, b->last) &&
	       a->is_endless == b->is_endless && a->is_local == b->is_local &&
	       text_same(a->loop.router[0], b->loop.router[0]) &&
	       text_same(a->loop.router[1], b->loop.router[1]);
}

static bool leads_to(const struct sighting *s, const char *endpoint)
{
	return url_part_is(url_split(endpoint).host, s->address);
}

/* ---- clauses */

static void add_origin(char **words, const struct sighting *s, bool names_address, bool ja)
{
	mem_append(words, "%s%s", ja ? "" : **words ? "From " : "from ", s->from[0]);
	if (s->from[1])
		mem_append(words, ja ? " と %s" : " and %s", s->from[1]);
	if (names_address)
		mem_append(words, ja ? " から %s へは、" : " to %s, ", s->address);
	else
		mem_append(words, ja ? " からは、" : ", ");
}

static void add_last_hop(char **words, const struct sighting *s, bool ja)
{
	if (s->hop[0] == s->hop[1])
		mem_append(words, ja ? "%s（ホップ %zu）" : "%s (hop %zu)", s->last, s->hop[0]);
	else
		mem_append(words, ja ? "%s（ホップ %zu と %zu）" : "%s (hops %zu and %zu)", s->last,
			s->hop[0], s->hop[1]);
}

void stop_words_add_loop(char **words, const struct path_loop *loop, bool ja)
{
	mem_append(words, ja ? "パケットが %s" : "the packets go in a loop through %s",
		loop->router[0]);
	if (loop->router[1])
		mem_append(words, ja ? " と %s" : " and %s", loop->router[1]);
	if (ja)
		mem_append(words, " を通ってループしています");
}

static void add_silence(char **words, const struct sighting *s, bool ja)
{
	static const char *const before_port[][2] = {
		[TRACE_PING_UNKNOWN] = {"does not respond", ""},
		[TRACE_PING_RESPONDS] = {"responds to ping, but not", " ping に応答しますが、"},
		[TRACE_PING_SILENT] = {"responds neither to ping nor", " ping に応答せず、"}};

	if (s->is_local) {
		mem_append(words,
			ja ? "プローブ側のネットワークより先が見えないため、場所は不明です"
			   : "the place is unknown, because the trace sees nothing beyond the "
			     "probe's own network");
	} else if (!s->last) {
		mem_append(words, ja ? "応答するルーターがないため、場所は不明です"
				     : "the place is unknown, because no router responds");
	} else if (s->is_endless) {
		mem_append(words,
			ja ? "%d ホップ先でもルーター（%s）が応答します"
			   : "the trace ends after %d hops, at the router %s",
			TRACE_HOPS_MAX, s->last);
	} else {
		mem_append(words,
			ja ? "最後に応答するルーターは " : "the last router that responds is ");
		add_last_hop(words, s, ja);
		mem_append(words, "%s", ja ? "です" : "");
	}
	mem_append(words,
		ja ? "。ホストは%sポート %d では応答しません" : "; the host %s on port %d",
		before_port[s->ping][ja], s->port);
}

static void add_rejection(char **words, const struct sighting *s, bool ja)
{
	static const char *const errors[][2] = {[TRACE_UNREACHABLE] = {"unreachable", "到達不能"},
		[TRACE_PROHIBITED] = {"administratively prohibited", "管理上の禁止"}};
	static const char *const pings[][2] = {[TRACE_PING_UNKNOWN] = {"", ""},
		[TRACE_PING_RESPONDS] = {"; the host responds to ping",
			"。ホストは ping に応答します"},
		[TRACE_PING_SILENT] = {
			"; the host does not respond to ping", "。ホストは ping に応答しません"}};

	if (!s->last)
		mem_append(words, ja ? "経路上の機器" : "a hop");
	else if (text_same(s->last, s->address))
		mem_append(words, ja ? "ホスト" : "the host");
	else
		add_last_hop(words, s, ja);
	mem_append(words,
		ja ? "がポート %d への接続に「%s」を返します%s"
		   : " rejects connections to port %d as \"%s\"%s",
		s->port, errors[s->outcome][ja], pings[s->ping][ja]);
}

static void add_sentence(char **words, const struct sighting *s, bool names_address, bool ja)
{
	if (**words)
		mem_append(words, ja ? "。" : ". ");
	add_origin(words, s, names_address, ja);
	if (s->loop.router[0])
		stop_words_add_loop(words, &s->loop, ja);
	else if (s->outcome == TRACE_SILENT)
		add_silence(words, s, ja);
	else if (s->outcome == TRACE_OPEN)
		mem_append(words,
			ja ? "トレースの時点でポート %d が応答しました"
			   : "port %d responded at the time of the trace",
			s->port);
	else if (s->outcome == TRACE_REFUSED)
		mem_append(words,
			ja ? "トレースの時点でポート %d への接続が拒否されました"
			   : "connections to port %d were refused at the time of the trace",
			s->port);
	else
		add_rejection(words, s, ja);
}

/* ---- the complete text */

/* Merges the two sightings S if they agree. Returns how many remain. */
static int merge(struct sighting s[2], const json_t *first, const json_t *second)
{
	bool is_one_region = text_same(s[0].from[0], s[1].from[0]);

	if (agree(&s[0], &s[1])) {
		/* A digest compares the words of its alerts, so the regions have a fixed order. */
		int later = strcmp(s[0].from[0], s[1].from[0]) <= 0;
		const struct sighting other = s[later];

		s[0] = s[!later];
		s[0].from[1] = is_one_region ? NULL : other.from[0];
		s[0].hop[1] = other.hop[0];
		return 1;
	}
	if (is_one_region) {
		s[0].from[0] = member_text_or_empty(first, "probe");
		s[1].from[0] = member_text_or_empty(second, "probe");
	}
	return 2;
}

char *stop_words(const json_t *paths, const char *known, enum notification_language language)
{
	const json_t *first = json_object_get(paths, "failing"),
		     *second = json_object_get(paths, "also_failing"),
		     *reported = json_object_get(paths, "reported");

	if (!is_describable(second, reported))
		second = NULL;
	if (!is_describable(first, reported)) {
		first = second;
		second = NULL;
	}
	if (!first)
		return NULL;
	struct sighting s[2] = {sighting_of(first), sighting_of(second)};
	int n = second ? merge(s, first, second) : 1;
	bool names_address =
		!text_same(s[0].address, s[n - 1].address) || (known && !leads_to(&s[0], known));
	char *words = mem_strdup("");

	for (int i = 0; i < n; i++)
		add_sentence(&words, &s[i], names_address, language == NOTIFICATION_JAPANESE);
	return words;
}

char *stop_words_inconclusive(const json_t *paths, enum notification_language language)
{
	return mem_printf(
		language == NOTIFICATION_JAPANESE
			? "%s が通知したエラーがトレースに現れないため、場所は特定できません"
			: "the trace is inconclusive: it lacks the error that %s reported",
		value_text(paths, "reported.by", "?"));
}
