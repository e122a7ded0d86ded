// SPDX-License-Identifier: MIT
/* Alerts of every kind, the events in their lives, and the messages and digests about them. */
#ifndef QUORATE_TESTS_ALERT_SAMPLES_H
#define QUORATE_TESTS_ALERT_SAMPLES_H

#include "tests/unit/alert_kit.h"
#include "coordinator/notify/digest/digest.h"

#include <string.h>

#define NOW       "2026-12-29T10:04:30Z"
#define ITEMS_MAX 400

/* In MORE, which has further members of the alert, ' stands for a double quote. */
struct sample {
	const char *kind, *code, *text, *more;
};

#define VOTE(region, verdict) "{'region':'" region "','verdict':'" verdict "','fate':'counted'}"
#define VOTES(a, b, c)        "'votes':[" VOTE("tokyo", a) "," VOTE("paris", b) "," VOTE("ohio", c) "]"
#define ALL_DOWN              VOTES("down", "down", "down")
#define PROBE                 "'monitor':null,'probe':{'name':'tokyo-1'}"
#define FLEET                 "'monitor':null,'probe':{'name':'several probes'}"
#define HOSTS(second, third)                                                                                        \
	"'monitor':{'name':'shop','target':'https://web1.example/','other_hosts':['web2.example','web3.example']}," \
	"'observed':{'addresses':[{'host':'web1.example','verdict':'up'},{'host':'web2.example'," second            \
	"},{'host':'web3.example'," third "}]}"
#define HOST_503   "'verdict':'down','reason':'http.status','status':503"
#define STATUS_503 "down", "http.status", "status 503 from https://shop.example/"

// clang-format off
static const struct sample samples[] = {
	{STATUS_503, ALL_DOWN},
	{"down", "tcp.refused", "connection refused by 192.0.2.10:443", VOTES("down", "down", "up")},
	{"down", "content.missing", "the body (512 bytes) lacks \"Add to cart\"", ALL_DOWN},
	{"down", "dns.no_record", "shop.example has no MX record, according to 192.0.2.53", ALL_DOWN},
	{"down", "tcp.open", "192.0.2.10:23 accepts connections but must be closed", ALL_DOWN},
	{"down", "program.critical", "\"DISK CRITICAL - 98 % used\"", ""},
	{"down", "heartbeat.missing", "a report was due at 2026-12-29T10:00:00Z; the last one arrived at 2026-12-28T10:00:00Z", ""},
	{"down", "heartbeat.failed", "exit status 2 after 1m5s", ""},
	{"down", "heartbeat.too_long", "started at 2026-12-29T09:00:00Z, and has not finished within 1h", ""},
	{"slow", "slow.response", "the response took 3200 ms, critical from 3000 ms", ""},
	{"slow", "slow.unusual", "900 ms from tokyo, usually below 200 ms at this hour; 2 of 3 seats have been above their limit for 10m", ""},
	{"certificate", "tls.expires_soon", "the certificate of shop.example expires in 5 days, critical below 7 days",
		"'certificate':{'fingerprint':'0badcafe','name':'shop.example','expires_at':'2027-01-03T12:00:00Z'}"},
	{"loss", "l3.loss", "3 of 10 pings to 192.0.2.10 were lost (30%), critical from 20%", ""},
	{"value", "content.value", "queue is 1200, critical from 1000 up", ""},
	{"value", "domain.expires", "the registration of shop.example expires on 2027-01-10, in 12 days", ""},
	{"addresses", "addresses.failing", "192.0.2.11 fails (connection refused by 192.0.2.11:443); 1 of 2 addresses work, 3 of 3 seats say so", ""},
	{"failures", "quorum.failures", "48 % of requests failed from all 3 regions: status 502", ""},
	{"failures", "quorum.failures", "31 % of requests failed from 2 of 3 regions: the body lacks the expected text", ""},
	{"failures", "quorum.failures", "35 % of the packets were lost from 2 of 3 regions", ""},
	{"failures", "quorum.failures", "a fifth or more of the pings were lost from 2 of 3 regions", ""},
	{"failures", "quorum.failures", "48 % of requests failed: status 502", ""},
	{"failures", "quorum.failures", "7 of 30 checks failed in the last 10m", ""},
	{"failures", "quorum.failures", "7 of 24 checks failed in the last 8m: HTTP status 502; seen from paris, tokyo", ""},
	{"failures", "quorum.failures", "7 of 24 checks failed in the last 8m: the body lacks the expected text; seen from tokyo", ""},
	{"regional", "http.status", "down only as seen from tokyo", VOTES("down", "up", "up") ",'observed':{'status':502}"},
	{"regional", "tcp.timeout", "down only as seen from tokyo frankfurt; their probes share the provider acme", VOTES("down", "down", "up")},
	{"regional", "tcp.timeout", "down only as seen from tokyo frankfurt; their probes share one host", VOTES("down", "down", "up")},
	{"undetermined", "quorum.undetermined", "too few votes to determine whether it is up or down", "'severity':'unknown'"},
	{"undetermined", "quorum.undetermined", "too few votes to confirm an outage; 189 monitors cannot be judged", "'severity':'unknown'"},
	{"undetermined", "http.status", "status 503, expected 200", "'severity':'critical'"},
	{"flapping", "quorum.flapping", "changed 6 times between up and down in the last 15m", ""},
	{"probe", "probe.lost", "nothing heard from probe tokyo-1 (tokyo) for 135 s", PROBE},
	{"probe", "probe.dissent", "probe tokyo-1 (tokyo) contradicts the quorum on 12 of its 40 monitors", PROBE},
	{"probe", "probe.dissent", "probe tokyo-1 (tokyo) contradicted the quorum, but does not now", PROBE},
	{"probe", "probe.quarantine", "probe tokyo-1 (tokyo) contradicts the quorum on 12 of its 40 monitors; its votes do not count until it agrees again", PROBE},
	{"probe", "probe.excluded", "probe tokyo-1 (tokyo) is connected, but its results are not votes: the probe has no route to the target's addresses; run 'quorate-probe doctor' on it", PROBE},
	{"probe", "probe.twins", "token used twice: two programs claim to be probe tokyo-1 (tokyo); both are rejected. 'quorate probe token tokyo-1' issues a new token", PROBE},
	{"probe", "probe.flood", "probe tokyo-1 (tokyo) exceeds its rate limits, and is throttled; 'limits' in the coordinator's configuration sets them", PROBE},
	{"probe", "probe.unproven", "2 monitors are judged without the seats that cannot reach the target (shop, wiki); set 'regions' in the monitor, or 'allow' in probe.yml, or admit the probes at the target's firewall", FLEET},
	{"probe", "probe.sight", "3 of 3 probes fell silent at once: most likely the network of the coordinator itself. Nobody knows how the monitors are", FLEET},
	{"probe", "probe.quorum", "5 monitors cannot be judged: too few probes vote to confirm an outage; see 'quorate probe list'", FLEET},
	{"objective", "objective.burn", "3m 20s of downtime in the last hour: that is 7.7 % of the error budget of 30 days, and the alert threshold is 2 %; 39m of the budget is left",
		"'monitor':null,'objective':{'name':'checkout'}"},
	{"objective", "objective.exhausted", "50m of downtime in the month; the budget is used up, and exceeded by 6m 48s",
		"'monitor':null,'objective':{'name':'checkout','exhausted':true}"},
	{"forecast", "forecast.response", "the response time rises from day to day, and will reach 3000 ms on 2027-01-08", ""},
	{"forecast", "forecast.value", "the value of this month is 18 TB, and will reach 20 TB on 2026-12-31", ""},
	{"forecast", "forecast.certificate", "the certificate was not renewed in time, and will have only 14 days left on 2027-01-08", ""},
	{"differs", "same.differs", "2 of 3 seats see \"42\"; others: \"41\" (tokyo)", ""},
	{"changed", "same.changed", "3 of 3 seats see \"42\" in place of (absent)", ""},
	{"down", "content.missing", "the response is a redirect (status 301) that is not followed (expect.follow): the body (162 bytes) lacks \"Add to cart\"", ALL_DOWN},
	{"down", "content.not_json", "the response is a redirect (status 302) that is not followed (expect.follow): the body (0 bytes) is not valid JSON: it is empty", ALL_DOWN},
	{"down", "content.missing", "the connection ended before \"220\" arrived (step 1); instead: \"421 4.3.2\"", ALL_DOWN},
	{"addresses", "addresses.failing", "web3.example fails (status 503); 2 of 3 hosts work, 3 of 3 seats say so", HOSTS("'verdict':'up'", HOST_503)},
	{"down", "tcp.timeout", "web2.example fails (the connection attempt timed out (10000 ms)), as does web3.example; 1 of 3 hosts work, 2 must",
		ALL_DOWN "," HOSTS("'verdict':'down','reason':'tcp.timeout'", HOST_503)},
};

#define CLOSED "'state':'closed','ended_at':'2026-12-29T10:04:20Z','closed_at':'" NOW "'"
#define PAUSED CLOSED ",'closed_because':'the monitor was paused'"

/* messages_test prints the first three for every sample, the others for the first one. */
static const struct event {
	const char *title, *type, *more;
	bool brief;
} events[] = {
	{"opened", "alert.opened", "", false},
	{"recovered", "alert.closed", CLOSED, false},
	{"opened and recovered", "alert.closed", CLOSED, true},
	{"of an organization", "alert.opened", "'organization':'acme','time_zone':'Asia/Tokyo'", false},
	{"reminder", "alert.reminder", "'started_at':'2026-12-26T09:00:00Z'", false},
	{"changed", "alert.changed", "'changed_at':'" NOW "'", false},
	{"acknowledged", "alert.acknowledged", "'state':'acknowledged','acknowledged_at':'" NOW "','acknowledged_by':'the phone …0101'", false},
	{"comment", "alert.changed", "'comments':[{'at':'" NOW "','by':'anna','text':'db2'}]", false},
	{"action", "alert.action", "", false},
	{"withdrawn", "alert.closed", PAUSED, false},
	{"opened and withdrawn", "alert.closed", PAUSED, true},
};
#define EVENTS_OF_ALL 3
// clang-format on

static inline json_t *parse(const char *before, const char *text, const char *after)
{
	char *whole = mem_printf("%s%s%s", before, text, after);
	for (char *c = whole; (c = strchr(c, '\''));)
		*c = '"';
	json_t *out = json_loads(whole, 0, NULL);
	assert_non_null(out);
	free(whole);
	return out;
}

static inline json_t *message_of(const struct sample *s, const struct event *e)
{
	json_t *alert = json_pack("{s:s, s:s, s:s, s:s, s:s, s:{s:s}, s:{s:s, s:s}}", "case",
		"K7F-2QX", "organization", "default", "kind", s->kind, "severity", "critical",
		"started_at", "2026-12-29T10:02:15Z", "monitor", "name", "shop", "reason", "code",
		s->code, "text", s->text);
	json_object_update_new(alert, parse("{", s->more, "}"));
	json_object_update_new(alert, parse("{", e->more, "}"));
	if (json_is_null(json_object_get(alert, "monitor")))
		json_object_del(alert, "monitor");
	return json_pack("{s:s, s:s, s:o, s:o*}", "type", e->type, "timestamp", NOW, "data", alert,
		"brief", e->brief ? json_true() : NULL);
}

/* Takes the N MESSAGES. */
static inline json_t *digest_of(json_t **messages, size_t n)
{
	static struct digest_facts facts[ITEMS_MAX];
	struct digest_item items[ITEMS_MAX];
	char *bodies[ITEMS_MAX];

	for (size_t i = 0; i < n; i++) {
		digest_facts_read(kit_event(messages[i]), &facts[i]);
		bodies[i] = json_dumps(messages[i], 0);
		items[i] = (struct digest_item){.first = &facts[i],
			.last = &facts[i],
			.body = bodies[i],
			.number = (int64_t)i};
	}
	char *text = digest_compose(items, n, &(struct digest_frame){.id = "1"});
	json_t *digest = json_loads(text, 0, NULL);
	for (size_t i = 0; i < n; i++) {
		digest_facts_clear(&facts[i]);
		json_decref(messages[i]);
		free(bodies[i]);
	}
	free(text);
	return digest;
}

#endif
