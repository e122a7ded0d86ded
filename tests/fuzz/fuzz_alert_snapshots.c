// SPDX-License-Identifier: MIT
/*
 * A line of the stream "memos", as another coordinator sends it. A line that is accepted is a list, and each of its snapshots is
 * kept and is there again after a restart. Then each snapshot is adopted as an alert, whatever it holds.
 */
#include "coordinator/alerts/alerts.h"
#include "coordinator/cluster/alert_snapshots.h"
#include "coordinator/notify/notify.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static void ensure_kept(const struct alert_snapshots *m, const json_t *list)
{
	char text[ID_TEXT_SIZE];
	struct id id;

	ensure(json_is_array(list));
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *alert = json_object_get(json_array_get(list, i), "alert");
		ensure(id_parse(member_text_or_empty(alert, "id"), &id) == 0);
		ensure(alert_snapshots_have(m, id_format(&id, text)));
	}
}

static void health_cb(void *arg UNUSED, enum store_part part UNUSED, const char *detail UNUSED)
{
}

static void adopt(struct coordinator *c, const json_t *list, bool goes_on)
{
	c->curl = curl_loop_new(c->loop);
	ensure(store_open(&c->store, c->loop, "memory:", health_cb, NULL) == 0);
	ensure(notify_open(&c->notify, c->loop, c->store, c->curl, NULL, 0) == 0);
	c->alerts = alerts_new(c->store, c->notify, "http://here");
	for (size_t i = 0; i < json_array_size(list); i++)
		(void)alerts_adopt(c->alerts, json_array_get(list, i), goes_on);
	notify_close(c->notify);
	store_close(c->store);
	alerts_free(c->alerts);
	curl_loop_free(c->curl);
}

static int remove_cb(const char *path, const struct stat *facts UNUSED, int kind UNUSED,
	struct FTW *place UNUSED)
{
	return remove(path);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	char dir[] = "/tmp/qmXXXXXX";
	struct coordinator c = {.loop = loop_new(), .conf.state_dir = mkdtemp(dir)};
	json_t *list = json_loadb((const char *)data, size_bytes, 0, NULL);

	ensure(c.conf.state_dir);
	struct alert_snapshots *m = alert_snapshots_open(&c);
	bool accepted = alert_snapshots_receive_line(m, (const char *)data, size_bytes);
	for (int run = 0; accepted && run < 2; run++) {
		ensure_kept(m, list);
		alert_snapshots_close(m);
		m = alert_snapshots_open(&c);
	}
	alert_snapshots_close(m);
	for (int goes_on = 0; json_array_size(list) > 0 && goes_on < 2; goes_on++)
		adopt(&c, list, goes_on);
	json_decref(list);
	loop_free(c.loop);
	ensure(nftw(dir, remove_cb, 4, FTW_DEPTH | FTW_PHYS) == 0);
	return 0;
}
