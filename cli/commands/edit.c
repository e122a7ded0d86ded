// SPDX-License-Identifier: MIT
/*
 * The commands `edit`. The file is in a new directory that only the user can enter, since editors
 * leave swap files beside it. It is removed unless it holds a change that could not be stored.
 */
#include "cli/commands/change.h"

#include "proto/base/mem.h"
#include "proto/base/terminal.h"
#include "proto/base/text.h"
#include "proto/schema/yaml.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static const char header[] =
	"# Save and quit to apply your changes. An unchanged or empty file cancels the edit.\n"
	"# A value that reads [redacted] stays as it is stored.\n";

struct edit {
	char *directory, *file;
	json_t *original, *edited; /* without read-only fields */
	struct problems problems;
	bool invalid; /* another edit could repair the file */
};

/* ---- the file and the editor */

static const char *env_or(const char *name, const char *otherwise)
{
	const char *value = getenv(name);

	return value && *value ? value : otherwise;
}

static int create_file(struct cli *cli, struct edit *e)
{
	FILE *out = NULL;
	int fd = -1;

	e->directory = mem_printf("%s/quorate-edit-XXXXXX", env_or("TMPDIR", "/tmp"));
	if (!mkdtemp(e->directory))
		return cli_fail(cli, "cannot create %s: %s", e->directory, strerror(errno));
	e->file = mem_printf("%s/%s.yml", e->directory, cli->command->noun);
	if ((fd = open(e->file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) != -1)
		out = fdopen(fd, "w");
	if (!out)
		return cli_fail(cli, "cannot create %s: %s", e->file, strerror(errno));
	fputs(header, out);
	yaml_write(e->original, out);
	if (fclose(out) == EOF)
		return cli_fail(cli, "cannot write %s: %s", e->file, strerror(errno));
	return CLI_OK;
}

static int remove_cb(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

/* The variable may have arguments, as in "code --wait", so the shell runs it. Only the editor
 * handles Ctrl-C. */
static int run_editor(struct cli *cli, const char *file)
{
	const char *editor = env_or("VISUAL", env_or("EDITOR", "vi"));
	char *script = mem_printf("trap : INT; %s \"$1\"", editor);
	struct sigaction ignore = {.sa_handler = SIG_IGN}, before;
	int status = -1;
	pid_t pid = fork();

	if (pid == 0) {
		execl("/bin/sh", "sh", "-c", script, "sh", file, (char *)NULL);
		_exit(127);
	}
	sigaction(SIGINT, &ignore, &before);
	while (pid != -1 && waitpid(pid, &status, 0) == -1 && errno == EINTR)
		;
	sigaction(SIGINT, &before, NULL);
	free(script);
	if (status != 0)
		return cli_fail(cli, "the editor '%s' failed; VISUAL or EDITOR selects another one",
			editor);
	return CLI_OK;
}

static bool wants_to_edit_again(struct cli *cli)
{
	char line[64];

	if (!isatty(STDIN_FILENO))
		return false;
	fputs("Edit again? [Y/n] ", cli->err);
	fflush(terminal_raw(cli->err));
	return fgets(line, sizeof(line), stdin) && strchr("\nyY", line[0]);
}

/* ---- merging */

static bool is_equal(const json_t *a, const json_t *b)
{
	return a == b || json_equal(a, b);
}

/* Applies the difference between ORIGINAL and EDITED to CURRENT. A field that has changed on both
 * sides is a problem. All three are objects, but ORIGINAL may be NULL. */
static void merge(
	json_t *current, json_t *original, json_t *edited, const char *path, struct problems *p)
{
	json_t *names = json_copy(edited), *unused;
	const char *name;

	json_object_update_missing(names, original);
	json_object_foreach (names, name, unused) {
		json_t *was = json_object_get(original, name),
		       *mine = json_object_get(edited, name),
		       *theirs = json_object_get(current, name);
		if (is_equal(was, mine) || is_equal(theirs, mine))
			continue;
		char *inner = mem_printf("%s%s%s", path, *path ? "." : "", name);
		if (!*path && change_is_read_only(name))
			problems_add(p, inner, "this field is read-only");
		else if (is_equal(was, theirs) && mine)
			json_object_set_new(current, name, json_deep_copy(mine));
		else if (is_equal(was, theirs))
			json_object_del(current, name);
		else if (json_is_object(mine) && json_is_object(theirs))
			merge(theirs, was, mine, inner, p);
		else
			problems_add(p, inner,
				"another user has changed this field in the meantime; undo your change, or start a new edit");
		free(inner);
	}
	json_decref(names);
}

static int merge_cb(struct cli *cli UNUSED, json_t *document, void *arg)
{
	struct edit *e = arg;

	merge(document, e->original, e->edited, "", &e->problems);
	return e->problems.total == 0 ? CLI_OK : CLI_FAILED;
}

/* ---- the command */

static int store_document(struct cli *cli, const char *path, struct edit *e, struct yaml_doc *doc)
{
	int status = CLI_OK;

	e->edited = yaml_root(doc);
	e->problems.n = e->problems.total = 0;
	if (!json_is_object(e->edited)) {
		problems_add(&e->problems, "", "expected a map of fields");
		status = CLI_USAGE;
	} else if (json_object_size(e->edited) == 0 || json_equal(e->edited, e->original)) {
		cli_note(cli, "Nothing was changed.");
		/* There is no document, but that is no error. */
		(void)args_value(cli->args, "output");
	} else {
		status = change_run(cli, &(struct cli_change){.path = path,
						 .apply = merge_cb,
						 .arg = e,
						 .rejected = &e->problems});
	}
	yaml_print_problems(doc, &e->problems, cli->err);
	e->invalid = e->problems.total > 0;
	return status;
}

static int store_file(struct cli *cli, const char *path, struct edit *e)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	int status;

	if (yaml_load_file(e->file, &doc, &error) == -1) {
		yaml_print_error(&error, cli->err);
		e->invalid = true;
		return CLI_USAGE;
	}
	status = store_document(cli, path, e, doc);
	yaml_doc_free(doc);
	return status;
}

static bool is_unchanged(const struct edit *e)
{
	struct yaml_error error;
	struct yaml_doc *doc;
	bool unchanged;

	if (yaml_load_file(e->file, &doc, &error) == -1)
		return false;
	unchanged = json_equal(yaml_root(doc), e->original);
	yaml_doc_free(doc);
	return unchanged;
}

static int edit_file(struct cli *cli, const char *path, struct edit *e)
{
	int status;

	do {
		e->invalid = false;
		status = run_editor(cli, e->file);
		if (status == CLI_OK)
			status = store_file(cli, path, e);
	} while (e->invalid && wants_to_edit_again(cli));
	if (status == CLI_OK || is_unchanged(e))
		(void)nftw(e->directory, remove_cb, 4, FTW_DEPTH | FTW_PHYS);
	else
		cli_fail(cli, "your edit was not applied; it is saved in %s", e->file);
	return status;
}

int edit_object(struct cli *cli, const char *path)
{
	struct client *client = cli_client(cli);
	struct edit e = {0};
	const char *name;
	json_t *document, *value;
	int status;

	if (!client || client_call(client, "GET", path, NULL, &document) == -1)
		return CLI_FAILED;
	e.original = json_object();
	json_object_foreach (document, name, value)
		if (!change_is_read_only(name))
			json_object_set(e.original, name, value);
	json_decref(document);
	status = create_file(cli, &e);
	if (status == CLI_OK)
		status = edit_file(cli, path, &e);
	json_decref(e.original);
	free(e.directory);
	free(e.file);
	return status;
}

int edit_run(struct cli *cli, const struct args *args UNUSED)
{
	char *path = change_path(cli);
	int status = edit_object(cli, path);

	free(path);
	return status;
}
