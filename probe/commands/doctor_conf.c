// SPDX-License-Identifier: MIT
/* Examines the probe's files: configuration, state directory, data from joining, token, and
 * password of the proxy. Also reports what the configuration allows. */
#include "probe/commands/doctor_internal.h"

#include "probe/conf/enrolment.h"
#include "probe/conf/join_state.h"
#include "probe/conf/reload_file.h"
#include "probe/conf/token.h"
#include "proto/base/lists.h"
#include "proto/base/mem.h"

#include <errno.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CONF_PATH_DEFAULT "/etc/quorate/probe.yml"
#define JOIN_HERE                                                                                  \
	"on the coordinator: quorate probe add NAME --region REGION; here: quorate-probe join, "   \
	"and paste the line that it printed"

static void advise_sudo(struct doctor *d, const char *what)
{
	doctor_advise(d, "run it as root, or as the probe's user, to inspect %s", what);
}

/* ---- the file */

static void report_file_problems(struct doctor *d, char *text)
{
	char *rest = NULL;
	for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		doctor_add_finding(d, MARK_FAIL, "file", "%s", line);
		doctor_advise(d,
			"quorate-probe(8) lists every key; nothing else can be checked until this is fixed");
	}
}

static bool is_forbidden(const char *path)
{
	return access(path, R_OK) == -1 && errno == EACCES;
}

static void examine_conf_file(struct doctor *d)
{
	const char *path = d->options->conf_path;
	char *text = NULL;
	size_t size = 0;
	if (is_forbidden(path)) {
		doctor_add_finding(
			d, MARK_WARN, "file", "%s cannot be read by user %s", path, d->our_name);
		advise_sudo(d, "everything");
		return;
	}
	FILE *problems = open_memstream(&text, &size);
	ensure(problems);
	d->readable = probe_conf_load_to(path, !d->options->conf_given, &d->conf, problems) == 0;
	fclose(problems);
	if (!d->readable && access(path, F_OK) == -1) {
		doctor_add_finding(d, MARK_FAIL, "file", "%s: %s", path, strerror(errno));
		doctor_advise(d, "-c names the configuration; without it, " CONF_PATH_DEFAULT
				 " is read if it exists");
	} else if (!d->readable) {
		report_file_problems(d, text);
	} else if (access(path, F_OK) == -1)
		doctor_add_finding(
			d, MARK_NOTE, "file", "there is no %s: the defaults apply", path);
	else if (d->readable)
		doctor_add_finding(d, MARK_OK, "file", "%s", path);
	free(text);
}

/* ---- the state directory */

static void record_owner(struct doctor *d, const struct stat *st)
{
	const struct passwd *user = getpwuid(st->st_uid);
	d->owner = st->st_uid;
	d->owner_group = st->st_gid;
	if (user)
		snprintf(d->owner_name, sizeof d->owner_name, "%s", user->pw_name);
	else
		snprintf(d->owner_name, sizeof d->owner_name, "%u", (unsigned)st->st_uid);
}

static void examine_state_dir(struct doctor *d)
{
	const char *path = d->conf.state_dir;
	struct stat st;
	if (stat(path, &st) == -1 && errno == EACCES) {
		d->hidden = true;
		doctor_add_finding(d, MARK_WARN, "state", "%s is not accessible to user %s", path,
			d->our_name);
		advise_sudo(d, "it");
		return;
	}
	if (stat(path, &st) == -1) {
		doctor_add_finding(d, MARK_FAIL, "state", "%s: %s", path, strerror(errno));
		doctor_advise(d,
			"'quorate-probe join' creates it; without joining: install -d -m 700 -o USER %s",
			path);
		return;
	}
	record_owner(d, &st);
	if (!S_ISDIR(st.st_mode)) {
		doctor_add_finding(d, MARK_FAIL, "state", "%s is not a directory", path);
		doctor_advise(d, "move it away, or give state_dir another path");
		return;
	}
	d->seen = access(path, R_OK | X_OK) == 0;
	d->hidden = !d->seen;
	if (st.st_mode & (S_IWGRP | S_IWOTH)) {
		doctor_add_finding(d, MARK_FAIL, "state",
			"%s, of %s: mode %04o lets other users create files there", path,
			d->owner_name, (unsigned)st.st_mode & 07777);
		doctor_advise(d, "chmod 700 %s", path);
	} else if (!d->seen) {
		doctor_add_finding(d, MARK_WARN, "state", "%s, of %s, is not accessible to user %s",
			path, d->owner_name, d->our_name);
		advise_sudo(d, "token, spool and join state");
	} else {
		doctor_add_finding(d, MARK_OK, "state", "%s, of %s, mode %04o", path, d->owner_name,
			(unsigned)st.st_mode & 07777);
	}
}

/* ---- the name of the probe, and its coordinator */

static void report_joined(struct doctor *d)
{
	const struct door_address *c = &d->conf.coordinator;
	char how[300];
	if (c->pin.n)
		snprintf(how, sizeof how, "%zu pinned key%s%s", c->pin.n, c->pin.n == 1 ? "" : "s",
			c->ca ? " and a CA" : "");
	else
		snprintf(how, sizeof how, "%s%s%s", c->ca ? "the CA of " : "the system's CAs",
			c->ca ? c->ca : "", c->name ? ", by name" : "");
	doctor_add_finding(d, MARK_OK, "joined",
		"as %s; the coordinator is at %s%s, verified by %s", d->conf.name,
		c->addresses.item[0], c->addresses.n > 1 ? " and other addresses" : "", how);
}

static void examine_join_state(struct doctor *d)
{
	char why[TOKEN_WHY_SIZE];
	int result = join_state_complete(&d->conf, why);
	bool complete = result == 0;
	d->joined = complete;
	if (complete && d->conf.coordinator.addresses.n) {
		report_joined(d);
	} else if (complete) {
		doctor_add_finding(d, MARK_OK, "joined",
			"as %s; no coordinator address is set, so the local socket is used",
			d->conf.name);
	} else if (!d->hidden) {
		doctor_add_finding(d, MARK_FAIL, "joined", "%s",
			result != JOINED_ABSENT ? why : "this probe has not joined a coordinator");
		doctor_advise(d, JOIN_HERE);
	}
}

/* Name and token of such a probe are known to its own process only. */
static void examine_enrolment(struct doctor *d)
{
	char why[TOKEN_WHY_SIZE];
	d->joined = enrolment_complete(d->options->enrolment, &d->conf, why) == 0;
	if (d->joined)
		doctor_add_finding(d, MARK_OK, "joined",
			"with the enrolment key %s; the coordinator is at %s",
			d->options->enrolment->key.probe, d->conf.coordinator.addresses.item[0]);
	else
		doctor_add_finding(d, MARK_FAIL, "joined", "%s", why);
}

/* ---- the token */

static void examine_token_file(struct doctor *d, const char *path, const struct stat *st)
{
	char why[TOKEN_WHY_SIZE];
	if (st->st_mode & (S_IRWXG | S_IRWXO)) {
		doctor_add_finding(d, MARK_FAIL, "token",
			"%s: mode %04o lets other users access the secret", path,
			(unsigned)st->st_mode & 07777);
		doctor_advise(d,
			"chmod 600 %s; and since others may have read it, replace it: on the "
			"coordinator 'quorate probe token %s', here 'quorate-probe join'",
			path, d->conf.name ? d->conf.name : "NAME");
	} else if (access(path, R_OK) == -1) {
		doctor_add_finding(
			d, MARK_WARN, "token", "%s cannot be read by user %s", path, d->our_name);
		advise_sudo(d, "it, and whether the coordinator accepts it");
	} else if (token_read(path, &d->token, why)) {
		doctor_add_finding(d, MARK_FAIL, "token", "%s", why);
		doctor_advise(d,
			"on the coordinator: quorate probe token %s; here: quorate-probe join",
			d->conf.name ? d->conf.name : "NAME");
	} else if (st->st_uid != d->owner) {
		doctor_add_finding(d, MARK_FAIL, "token",
			"%s does not belong to %s, who owns the state directory and so is the probe's user",
			path, d->owner_name);
		doctor_advise(d, "chown %s %s", d->owner_name, path);
	} else {
		doctor_add_finding(
			d, MARK_OK, "token", "%s, mode %04o", path, (unsigned)st->st_mode & 07777);
	}
}

static void examine_token(struct doctor *d)
{
	const char *path = d->conf.token_file;
	struct stat st;
	if (stat(path, &st) == 0) {
		examine_token_file(d, path, &st);
	} else if (errno == EACCES) {
		if (d->seen) { /* otherwise the problem was reported for the directory */
			doctor_add_finding(d, MARK_WARN, "token", "%s is not accessible to user %s",
				path, d->our_name);
			advise_sudo(d, "it");
		}
	} else if (d->joined || errno != ENOENT) {
		/* Otherwise it was reported already that the probe has not joined. */
		doctor_add_finding(d, MARK_FAIL, "token", "%s: %s", path, strerror(errno));
		doctor_advise(d, JOIN_HERE);
	}
}

static void examine_proxy_password(struct doctor *d)
{
	const char *path = d->conf.coordinator.proxy_password_file;
	char why[TOKEN_WHY_SIZE];
	if (!path)
		return;
	if (is_forbidden(path)) {
		doctor_add_finding(d, MARK_WARN, "password", "%s cannot be read by user %s", path,
			d->our_name);
		advise_sudo(d, "it, and whether the proxy accepts it");
	} else if (secret_read("password file", path, 1, &d->password, why)) {
		doctor_add_finding(d, MARK_FAIL, "password", "%s", why);
		doctor_advise(d, "put the proxy's password there, one line, mode 0600, owner %s",
			d->owner_name);
	} else {
		doctor_add_finding(d, MARK_OK, "password", "%s, for the proxy", path);
	}
}

/* ---- what the configuration allows */

static void examine_allow(struct doctor *d)
{
	const struct strings *allow = &d->conf.allow;
	char *networks = strings_join(allow, ", ");
	if (strings_have(allow, "0.0.0.0/0") || strings_have(allow, "::/0")) {
		doctor_add_finding(d, MARK_WARN, "allow",
			"%s: checks may contact every address, this machine's own and the cloud's "
			"metadata too",
			networks);
		doctor_advise(d, "list only the intended networks in allow:");
	} else {
		doctor_add_finding(d, MARK_OK, "allow", "checks may contact public addresses%s%s",
			allow->n ? ", and " : "; none of this machine's, no private ones",
			networks);
	}
	free(networks);
}

static void examine_bounds(struct doctor *d)
{
	char *types = strings_join(&d->conf.types, ", ");
	doctor_add_finding(d, MARK_OK, "bounds",
		"%s; minimum interval %" PRId64 " s; at most %" PRId64
		" starts per second, %" PRId64 " to one host, %" PRId64 " at a time",
		types, d->conf.min_interval_ms / 1000, d->conf.per_second, d->conf.per_destination,
		d->conf.in_flight_max);
	free(types);
}

/* ---- what the running probe has not taken over; as notes, which keep the exit status */

static void examine_reload(struct doctor *d)
{
	struct reload_state state;
	reload_file_read(d->conf.state_dir, &state);
	if (state.refused) {
		doctor_add_finding(d, MARK_NOTE, "reload",
			"the running probe refused its last reload, and uses an earlier configuration");
		doctor_advise(d, "systemctl reload quorate-probe");
	}
	if (state.needs_restart.n > 0) {
		char *keys = strings_join(&state.needs_restart, ", ");
		doctor_add_finding(d, MARK_NOTE, "reload",
			"the running probe needs a restart to apply %s", keys);
		doctor_advise(d, "systemctl restart quorate-probe");
		free(keys);
	}
	schema_clear(&reload_state_schema, &state);
}

void doctor_conf_report(struct doctor *d)
{
	examine_conf_file(d);
	if (!d->readable)
		return;
	if (d->options->enrolment) {
		examine_enrolment(d);
	} else {
		examine_state_dir(d);
		examine_join_state(d);
		examine_token(d);
	}
	examine_proxy_password(d);
	examine_allow(d);
	examine_bounds(d);
	examine_reload(d);
}
