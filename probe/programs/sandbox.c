// SPDX-License-Identifier: MIT
#include "probe/programs/sandbox.h"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#define NOBODY 65534 /* user and group of programs when the probe itself is root */
/* private and writable; a probe's unit has a limit of its own */
#define MEMORY_BYTES  (INT64_C(512) << 20)
#define FILE_BYTES    (INT64_C(16) << 20)
#define OPEN_FILES    256
#define PROCESSES_MAX 96 /* of the probe's user in all: its threads, supervisors and programs */

void sandbox_init(struct sandbox *sandbox, int n_hidden, char *const *hidden)
{
	*sandbox = (struct sandbox){0};
	for (int i = 0; i < n_hidden && sandbox->n_hidden < SANDBOX_HIDDEN_MAX; i++) {
		char *real = realpath(hidden[i], NULL);
		if (real != NULL)
			sandbox->hidden[sandbox->n_hidden++] = real;
	}
}

/* ---- entering */

static int limit(int what, int64_t most)
{
	struct rlimit now;
	if (getrlimit(what, &now) == -1)
		return -1;
	/* A lower limit of the probe itself stays. */
	rlim_t value = now.rlim_max != RLIM_INFINITY && now.rlim_max < (rlim_t)most ? now.rlim_max
										    : (rlim_t)most;
	return setrlimit(what, &(struct rlimit){value, value});
}

static int set_limits(int64_t limit_ms)
{
	if (limit(RLIMIT_CORE, 0) == -1 || limit(RLIMIT_DATA, MEMORY_BYTES) == -1 ||
		limit(RLIMIT_FSIZE, FILE_BYTES) == -1 || limit(RLIMIT_NOFILE, OPEN_FILES) == -1 ||
		limit(RLIMIT_NPROC, PROCESSES_MAX) == -1)
		return -1;
	return limit(RLIMIT_CPU, limit_ms / 1000 + 2);
}

/* When memory is short, the kernel kills the program, and not the probe. */
static void raise_oom_score(void)
{
	int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
	if (fd == -1)
		return;
	(void)!write(fd, "1000", 4);
	close(fd);
}

/* Standard input becomes /dev/null. Descriptors from 3 on are closed by execve(). */
static int redirect_stdio(int out, int err)
{
	int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
	if (null == -1 || dup2(null, 0) == -1 || dup2(out, 1) == -1 || dup2(err, 2) == -1)
		return -1;
	return close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
}

/* If the probe is root, its programs run as nobody. Capabilities end with execve(), since none is
 * ambient. */
static int drop_privileges(void)
{
	if (geteuid() == 0 &&
		(setgroups(0, NULL) == -1 || setresgid(NOBODY, NOBODY, NOBODY) == -1 ||
			setresuid(NOBODY, NOBODY, NOBODY) == -1))
		return -1;
	if (prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0) == -1)
		return -1;
	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
}

static void reset_signals(void)
{
	sigset_t none;
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

int sandbox_enter(const struct sandbox *sandbox, const struct sandbox_folder *folder, int out,
	int err, int64_t limit_ms)
{
	reset_signals();
	raise_oom_score();
	umask(077);
	if (setsid() == -1 || chdir(folder->path) == -1 || drop_privileges() == -1 ||
		landlock_restrict(sandbox->hidden, sandbox->n_hidden, folder->path) == -1 ||
		redirect_stdio(out, err) == -1)
		return -1;
	/* The limits are set last: they suit the program, but not this process if it is built with
	 * sanitizers. */
	return set_limits(limit_ms);
}

char *const *sandbox_environment(const struct sandbox_folder *folder)
{
	static char path[] = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
	static char lang[] = "LANG=C.UTF-8", folder_word[PATH_MAX + 8];
	static char *const environment[] = {path, lang, folder_word, NULL};
	snprintf(folder_word, sizeof(folder_word), "TMPDIR=%s", folder->path);
	return environment;
}
