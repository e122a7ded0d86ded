// SPDX-License-Identifier: MIT
/*
 * The operator's certificate, which other programs renew. The door polls its files every few
 * seconds, and loads new ones only when they are unchanged since the previous poll, so that it
 * never loads a certificate whose key is still being written. Invalid files change nothing.
 */
#include "coordinator/door/internal.h"

#include "proto/base/credential_file.h"
#include "proto/base/log.h"
#include "proto/base/tick.h"

#include <string.h>
#include <sys/stat.h>

#define CERTIFICATE_POLL_MS 5000

static void stamp_file(const char *path, struct file_stamp *out)
{
	struct credential_file file;
	struct stat facts;

	*out = (struct file_stamp){0};
	if (!path)
		return;
	credential_file_find(&file, path);
	if (stat(file.path, &facts) == 0)
		*out = (struct file_stamp){.device = facts.st_dev,
			.inode = facts.st_ino,
			.size_bytes = facts.st_size,
			.changed_s = facts.st_mtim.tv_sec,
			.changed_ns = facts.st_mtim.tv_nsec};
}

static void stamp_files(const struct coordinator_conf *conf, struct file_stamp out[2])
{
	stamp_file(conf->door_certificate, &out[0]);
	stamp_file(conf->door_key, &out[1]);
}

static bool same_files(const struct file_stamp a[2], const struct file_stamp b[2])
{
	for (int i = 0; i < 2; i++)
		if (a[i].device != b[i].device || a[i].inode != b[i].inode ||
			a[i].size_bytes != b[i].size_bytes || a[i].changed_s != b[i].changed_s ||
			a[i].changed_ns != b[i].changed_ns)
			return false;
	return true;
}

int public_certificate_load(struct door *d, const struct coordinator_conf *conf)
{
	struct public_certificate *p = &d->public_certificate;

	default_certificate_record(conf);
	stamp_files(conf, p->loaded);
	memcpy(p->seen, p->loaded, sizeof(p->seen));
	p->problem[0] = '\0';
	if (door_tls_load_public(&d->tls, conf, p->problem) == 0)
		return 0;
	log_error("door.certificate_kept why=%s detail=\"%s\"", log_quote(p->problem),
		d->tls.public ? "the current certificate stays in use"
			      : "clients see the door's self-signed certificate");
	return -1;
}

void public_certificate_poll(struct door *d)
{
	struct public_certificate *p = &d->public_certificate;
	struct file_stamp now[2];

	stamp_files(&d->c->conf, now);
	bool settled = same_files(now, p->seen), loaded = same_files(now, p->loaded);
	memcpy(p->seen, now, sizeof(now));
	if (loaded || !settled || public_certificate_load(d, &d->c->conf) == -1)
		return;
	log_info("door.certificate_renewed file=%s", log_quote(d->c->conf.door_certificate));
	coordinator_set_join(d->c);
}

static void poll_cb(void *arg)
{
	struct door *d = arg;

	public_certificate_poll(d);
	tick_set(&d->public_certificate.timer, CERTIFICATE_POLL_MS);
}

void public_certificate_start(struct door *d)
{
	timer_init(&d->public_certificate.timer, d->c->loop, poll_cb, d);
	tick_set(&d->public_certificate.timer, CERTIFICATE_POLL_MS);
	(void)public_certificate_load(d, &d->c->conf);
}

void public_certificate_stop(struct door *d)
{
	timer_clear(&d->public_certificate.timer);
}
