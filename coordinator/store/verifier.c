// SPDX-License-Identifier: MIT
#include "coordinator/store/verifier.h"

#include "coordinator/store/pack/pack.h"
#include "coordinator/store/writer.h"

#include "proto/base/clock.h"
#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FIRST_MS    60000
#define PERIOD_MS   (DAY_S * 1000)
#define RETRY_MS    HOUR_MS
#define PAUSE_US    50000
#define PAUSE_BYTES (128 << 10)
#define STOP_PAUSES 20

struct verifier {
	const struct backend_ops *ops;
	void *backend;
	/* The next pass; the earliest time at which a failed query may start one. */
	int64_t due_at_ms, suspect_at_ms;
	char damage[WHY_SIZE];
	bool running, has_result;
	pthread_t thread;
	/* The thread owns `pass` and `rc` until it sets `ended`. */
	struct verification pass;
	int rc;
	atomic_bool ended;
};

struct verifier *verifier_new(const struct backend_ops *ops, void *backend)
{
	struct verifier *v = mem_alloc(sizeof(*v));

	v->ops = ops;
	v->backend = backend;
	v->due_at_ms = clock_now_ms() + FIRST_MS;
	return v;
}

bool verifier_free(struct verifier *v)
{
	v->pass.stop = true;
	for (int i = 0; v->running && !v->ended && i < STOP_PAUSES; i++)
		usleep(PAUSE_US);
	if (v->running && !v->ended) {
		pthread_detach(v->thread);
		return false;
	}
	if (v->running)
		pthread_join(v->thread, NULL);
	free(v);
	return true;
}

static void *run_pass(void *verifier)
{
	struct verifier *v = verifier;

	v->rc = v->ops->verify(v->backend, &v->pass);
	v->ended = true;
	return NULL;
}

/* A pass that could not read everything, because the server is unreachable for example, is no
 * evidence that earlier damage is gone. */
static void end_pass(struct verifier *v)
{
	bool conclusive = v->rc == 0 || v->pass.damage[0];

	pthread_join(v->thread, NULL);
	v->running = false;
	if (conclusive) {
		memcpy(v->damage, v->pass.damage, sizeof(v->damage));
		v->has_result = true;
	}
	v->due_at_ms = clock_now_ms() + (conclusive ? PERIOD_MS : RETRY_MS);
}

const char *verifier_poll(struct verifier *v)
{
	if (v->running && v->ended)
		end_pass(v);
	if (!v->running && v->ops->verify && clock_now_ms() >= v->due_at_ms) {
		v->running = true;
		v->ended = false;
		v->pass.damage[0] = '\0';
		store_thread_start(&v->thread, run_pass, v);
	}
	return v->damage[0] ? v->damage : NULL;
}

bool verifier_has_result(const struct verifier *v)
{
	return v->has_result || !v->ops->verify;
}

void verifier_suspect(struct verifier *v)
{
	int64_t now_ms = clock_now_ms();

	if (v->running || v->damage[0] || now_ms < v->suspect_at_ms)
		return;
	v->due_at_ms = now_ms;
	v->suspect_at_ms = now_ms + RETRY_MS;
}

/* ---- for backends */

bool verification_is_over(const struct verification *v)
{
	return v->stop || v->damage[0];
}

bool verification_decode(struct verification *v, bool is_pack, const void *bytes, size_t size_bytes)
{
	int rc = is_pack ? pack_decode(bytes, size_bytes, NULL, NULL)
			 : rollup_decode(NULL, bytes, size_bytes);

	v->read_bytes += size_bytes;
	return rc == 0;
}

void verification_pause(struct verification *v)
{
	if (v->read_bytes < PAUSE_BYTES)
		return;
	v->read_bytes = 0;
	usleep(PAUSE_US);
}
