// SPDX-License-Identifier: MIT
#include "tests/whole/sandbox.h"

#include "proto/base/mem.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static int remove_cb(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

bool sandbox_run(void (*run)(void *arg), void *arg)
{
	char in_memory[] = "/dev/shm/quorate-whole-XXXXXX", on_disk[] = "/tmp/quorate-whole-XXXXXX";
	const char *dir = mkdtemp(in_memory) ? in_memory : mkdtemp(on_disk);
	int status;

	ensure(dir);
	fflush(stdout);
	pid_t pid = fork();
	if (pid == 0) {
		ensure(chdir(dir) == 0);
		run(arg);
		fflush(stdout);
		_exit(0);
	}
	ensure(pid != -1 && waitpid(pid, &status, 0) == pid);
	ensure(nftw(dir, remove_cb, 8, FTW_DEPTH | FTW_PHYS) == 0);
	if (WIFSIGNALED(status))
		fprintf(stderr, "the simulation has ended by signal %d\n", WTERMSIG(status));
	return status == 0;
}
