// SPDX-License-Identifier: MIT
#include "tests/whole/trial.h"

#include "proto/base/mem.h"
#include "tests/whole/last_mile/last_mile.h"
#include "tests/whole/record.h"
#include "tests/whole/sandbox.h"
#include "tests/whole/waking/guarantees.h"

#include <sys/mman.h>

struct hearing {
	const struct history *h;
	unsigned options;
	struct trial *out; /* in shared memory */
};

static int add_to_checksum(const char *text, size_t size_bytes, void *arg)
{
	uint64_t *sum = arg;

	for (size_t i = 0; i < size_bytes; i++)
		*sum = *sum * 1099511628211U + (unsigned char)text[i];
	return 0;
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
		(world.with[WITH_PEOPLE] ? last_mile_judge
			: world.with[WITH_GUARANTEES]
				? guarantees_judge
				: judge_record)(h, record, options & PLAY_TRACES, &out->ruling);
	else
		out->ruling = (struct ruling){.broken = LAW_RUNS,
			.at_s = h->end_s,
			.why = "the coordinator has crashed or hung, or has refused a request"};
	out->ruling.judged[LAW_RUNS]++;
	ensure(json_dump_callback(record, add_to_checksum, &out->checksum, JSON_COMPACT) == 0);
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

struct trial trial_run(const struct history *h, unsigned options)
{
	struct trial *shared = mmap(
		NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	ensure(shared != MAP_FAILED);
	ensure(sandbox_run(play_and_judge, &(struct hearing){h, options, shared}));
	struct trial out = *shared;
	munmap(shared, sizeof(*shared));
	return out;
}
