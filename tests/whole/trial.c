// SPDX-License-Identifier: MIT
#include "tests/whole/trial.h"

#include "proto/base/mem.h"
#include "tests/whole/last_mile/last_mile.h"
#include "tests/whole/record.h"
#include "tests/whole/waking/guarantees.h"

#include <ftw.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static int add_to_checksum(const char *text, size_t size_bytes, void *arg)
{
	uint64_t *sum = arg;

	for (size_t i = 0; i < size_bytes; i++)
		*sum = *sum * 1099511628211U + (unsigned char)text[i];
	return 0;
}

static void play_and_judge(const struct history *h, unsigned options, struct trial *out)
{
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

static int remove_cb(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

struct trial trial_run(const struct history *h, unsigned options)
{
	struct trial *shared = mmap(
		NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	char in_memory[] = "/dev/shm/quorate-whole-XXXXXX", on_disk[] = "/tmp/quorate-whole-XXXXXX";
	const char *dir = mkdtemp(in_memory) ? in_memory : mkdtemp(on_disk);
	int status;

	ensure(shared != MAP_FAILED && dir);
	fflush(stdout);
	pid_t pid = fork();
	if (pid == 0) {
		ensure(chdir(dir) == 0);
		play_and_judge(h, options, shared);
		fflush(stdout);
		_exit(0);
	}
	ensure(pid != -1 && waitpid(pid, &status, 0) == pid);
	ensure(nftw(dir, remove_cb, 8, FTW_DEPTH | FTW_PHYS) == 0 && status == 0);
	struct trial out = *shared;
	munmap(shared, sizeof(*shared));
	return out;
}
