// SPDX-License-Identifier: MIT
/*
 * The operator's certificate, which other programs renew. The door looks at its files every few
 * seconds and takes new ones when they have not changed since the last look, so that it never meets
 * a certificate whose key is still on its way. Files that do not work change nothing.
 */
#include "coordinator/door/internal.h"

#include "proto/base/credential_file.h"
#include "proto/base/log.h"
#include "proto/base/tick.h"

#include <string.h>
#include <sys/stat.h>

#define LOOK_MS 5000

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

int public_certificate_take(struct door *d, const struct coordinator_conf *conf)
{
	struct public_certificate *p = &d->public_certificate;

	default_certificate_record(conf);
	stamp_files(conf, p->taken);
	memcpy(p->seen, p->taken, sizeof(p->seen));
	p->problem[0] = '\0';
	if (door_tls_load_public(&d->tls, conf, p->problem) == 0)
		return 0;
	log_error("door.certificate_kept why=%s detail=\"%s\"", log_quote(p->problem),
		d->tls.public ? "the current certificate stays in use"
			      : "clients see the door's self-signed certificate");
	return -1;
}

void public_certificate_look(struct door *d)
{
	struct public_certificate *p = &d->public_certificate;
	struct file_stamp now[2];

	stamp_files(&d->c->conf, now);
	bool settled = same_files(now, p->seen), taken = same_files(now, p->taken);
	memcpy(p->seen, now, sizeof(now));
	if (taken || !settled || public_certificate_take(d, &d->c->conf) == -1)
		return;
	log_info("door.certificate_renewed file=%s", log_quote(d->c->conf.door_certificate));
	coordinator_set_join(d->c);
}

static void look_cb(void *arg)
{
	struct door *d = arg;

	public_certificate_look(d);
	tick_set(&d->public_certificate.timer, LOOK_MS);
}

void public_certificate_start(struct door *d)
{
	timer_init(&d->public_certificate.timer, d->c->loop, look_cb, d);
	tick_set(&d->public_certificate.timer, LOOK_MS);
	(void)public_certificate_take(d, &d->c->conf);
}

void public_certificate_stop(struct door *d)
{
	timer_clear(&d->public_certificate.timer);
}
