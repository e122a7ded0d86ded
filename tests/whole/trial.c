// SPDX-License-Identifier: MIT
#include "tests/whole/trial.h"

#include "proto/base/mem.h"
#include "tests/whole/incidents/incidents.h"
#include "tests/whole/last_mile/last_mile.h"
#include "tests/whole/record.h"
#include "tests/whole/sandbox.h"
#include "tests/whole/twin.h"
#include "tests/whole/waking/guarantees.h"

#include <sys/mman.h>

struct hearing {
	const struct history *h;
	unsigned options;
	struct trial *out; /* in shared memory */
	bool is_twin;
};

static int add_to_checksum(const char *text, size_t size_bytes, void *arg)
{
	uint64_t *sum = arg;

	for (size_t i = 0; i < size_bytes; i++)
		*sum = *sum * 1099511628211U + (unsigned char)text[i];
	return 0;
}

static void sum_pages(const json_t *record, struct trial *out)
{
	json_t *pages = twin_pages(record);

	ensure(json_dump_callback(pages, add_to_checksum, &out->pages_checksum, JSON_COMPACT) == 0);
	out->n_pages = json_array_size(pages);
	json_decref(pages);
}

static void play_for_pages(void *arg)
{
	const struct hearing *hearing = arg;

	if (hearing->is_twin)
		twin_begin();
	ensure(driver_play(hearing->h, 0));
	json_t *record = record_read(), *pages = twin_pages(record), *page;
	size_t i;

	sum_pages(record, hearing->out);
	json_array_foreach (pages, i, page)
		if (hearing->options & PLAY_TRACES)
			printf("# %s at %s\n", hearing->is_twin ? "webhook" : "PagerDuty",
				json_string_value(page));
	json_decref(pages);
	json_decref(record);
}

static void play_and_judge(void *arg)
{
	const struct hearing *hearing = arg;
	const struct history *h = hearing->h;
	unsigned options = hearing->options;
	struct trial *out = hearing->out;
	bool ran = driver_play(h, options);
	json_t *record = record_read();
	struct world world;

	world_begin(&world, h);
	if (ran)
		(world.with[WITH_PEOPLE]             ? last_mile_judge
			: world.with[WITH_INCIDENTS] ? incidents_judge
			: world.with[WITH_GUARANTEES]
				? guarantees_judge
				: judge_record)(h, record, options & PLAY_TRACES, &out->ruling);
	else
		out->ruling = (struct ruling){.broken = LAW_RUNS,
			.at_s = h->end_s,
			.why = "the coordinator has crashed or hung, or has refused a request"};
	out->ruling.judged[LAW_RUNS]++;
	ensure(json_dump_callback(record, add_to_checksum, &out->checksum, JSON_COMPACT) == 0);
	sum_pages(record, out);
	json_decref(record);
}

static void play_and_print(void *h)
{
	ensure(driver_play(h, 0));
	json_t *record = record_read();
	ensure(json_dumpf(record, stdout, JSON_COMPACT) == 0);
	json_decref(record);
}

bool trial_print_record(struct history *h)
{
	return sandbox_run(play_and_print, h);
}

static struct trial run(void (*play)(void *hearing), struct hearing hearing)
{
	struct trial *shared = mmap(
		NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	ensure(shared != MAP_FAILED);
	hearing.out = shared;
	ensure(sandbox_run(play, &hearing));
	struct trial out = *shared;
	munmap(shared, sizeof(*shared));
	return out;
}

struct trial trial_run(const struct history *h, unsigned options)
{
	return run(play_and_judge, (struct hearing){.h = h, .options = options});
}

bool trial_twin_agrees(const struct history *h, const struct trial *t)
{
	if (run(play_for_pages, (struct hearing){.h = h, .is_twin = true}).pages_checksum ==
		t->pages_checksum)
		return true;
	run(play_for_pages, (struct hearing){.h = h, .options = PLAY_TRACES});
	run(play_for_pages, (struct hearing){.h = h, .options = PLAY_TRACES, .is_twin = true});
	return false;
}
