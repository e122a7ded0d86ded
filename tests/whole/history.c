// SPDX-License-Identifier: MIT
/* Histories as text. */
#include "tests/whole/world.h"

#include "proto/base/mem.h"

#include <stdlib.h>
#include <string.h>

static const char *const off_on[] = {"off", "on", NULL};
static const char *const members[] = {"yuki", "ken", NULL};
static const char *const address_grades[] = {"fine", "warning", NULL};
static const char *const loss_grades[] = {"fine", "warning", "critical", NULL};
static const char *const value_grades[] = {"fine", "warning", "critical", "foreseen", NULL};
static const char *const certificate_grades[] = {
	"fine", "warning", "critical", "foreseen", "intercepted", "partly-renewed", NULL};
static const char *const contents[] = {"first", "differs", "second", "third", NULL};
static const char *const figures[] = {"probes", "interval", "wake-after", "monitors", "seed", NULL};
static const char *const handlings[] = {"acknowledge", "resolve", NULL};
static const char *const extents[] = {"one", "most", "all", NULL};
static const char *const pager_changes[] = {
	"add", "remove", "token", "rename", "replace", "route", "grouping", NULL};
static const char *const findings[] = {
	"up", "slow", "crawling", "503", "refusal", "timeout", "403", NULL};

// clang-format off
const struct verb_form verb_forms[VERBS] = {
	[DO_WITH]           = {"with",           {variant_names, 0}, {NULL, 0}},
	[DO_GIVEN]          = {"given",          {figures, 0},       {NULL, 600}},
	[DO_SITE]           = {"site",           {monitor_names, 0}, {site_names, 0}},
	[DO_LIMIT]          = {"limit",          {monitor_names, 0}, {off_on, 0}},
	[DO_CERTIFICATE]    = {"certificate",    {monitor_names, 0}, {certificate_grades, 0}},
	[DO_LOSS]           = {"loss",           {monitor_names, 0}, {loss_grades, 0}},
	[DO_VALUE]          = {"value",          {monitor_names, 0}, {value_grades, 0}},
	[DO_ADDRESSES]      = {"addresses",      {monitor_names, 0}, {address_grades, 0}},
	[DO_CONTENT]        = {"content",        {monitor_names, 0}, {contents, 0}},
	[DO_PRESSES]        = {"presses",        {members, 0},       {habit_names, 0}},
	[DO_RECEIVER]       = {"receiver",       {way_names, 0},     {service_names, 0}},
	[DO_FINDS]          = {"finds",          {extents, 0},       {findings, 0}},
	[DO_SERVER]         = {"server",         {extents, 0},       {findings, 0}},
	[DO_SERVES]         = {"serves",         {monitor_names, 0}, {findings, 0}},
	[DO_FAILS]          = {"fails",          {monitor_names, 0}, {NULL, 99}},
	[DO_PAGERDUTY]      = {"pagerduty",      {handlings, 0},     {NULL, 0}},
	[DO_POWER]          = {"power",          {seat_names, 0},    {off_on, 0}},
	[DO_STALL]          = {"stall",          {NULL, 0},          {NULL, 60}},
	[DO_PROBE]          = {"probe",          {probe_names, 0},   {conduct_names, 0}},
	[DO_ACK]            = {"ack",            {subject_names, 0}, {NULL, 0}},
	[DO_CLOSE]          = {"close",          {subject_names, 0}, {NULL, 0}},
	[DO_REOPEN]         = {"reopen",         {subject_names, 0}, {NULL, 0}},
	[DO_COMMENT]        = {"comment",        {subject_names, 0}, {NULL, 0}},
	[DO_MUTE]           = {"mute",           {monitor_names, 0}, {NULL, 1800}},
	[DO_UNMUTE]         = {"unmute",         {monitor_names, 0}, {NULL, 0}},
	[DO_WINDOW]         = {"window",         {monitor_names, 0}, {NULL, 1800}},
	[DO_END_WINDOW]     = {"end-window",     {monitor_names, 0}, {NULL, 0}},
	[DO_PAUSE]          = {"pause",          {monitor_names, 0}, {NULL, 0}},
	[DO_RESUME]         = {"resume",         {monitor_names, 0}, {NULL, 0}},
	[DO_TAKE]           = {"take",           {members, 0},       {NULL, 1200}},
	[DO_LOOK]           = {"look",           {NULL, 0},          {NULL, 0}},
	[DO_SET]            = {"set",            {option_names, 0},  {off_on, 0}},
	[DO_ROUTE]          = {"route",          {route_names, 0},   {off_on, 0}},
	[DO_EDIT]           = {"edit",           {monitor_names, 0}, {NULL, 0}},
	[DO_RETIME]         = {"retime",         {monitor_names, 0}, {NULL, 0}},
	[DO_RENAME]         = {"rename",         {monitor_names, 0}, {NULL, 0}},
	[DO_RENAME_CHANNEL] = {"rename-channel", {channel_names, 0}, {NULL, 0}},
	[DO_MOVE]           = {"move",           {monitor_names, 0}, {NULL, 0}},
	[DO_PAGER]          = {"pager",          {pager_names, 0},   {pager_changes, 0}},
	[DO_STOP]           = {"stop",           {NULL, 0},          {NULL, 900}},
	[DO_KILL]           = {"kill",           {NULL, 0},          {NULL, 900}},
	[DO_CRASH]          = {"crash",          {NULL, 0},          {NULL, 900}},
	[DO_BACKUP]         = {"backup",         {NULL, 0},          {NULL, 30}},
	[DO_RESTORE]        = {"restore",        {NULL, 0},          {NULL, 900}},
};
// clang-format on

static void print_operand(FILE *out, const struct operand *form, int value)
{
	if (form->names)
		fprintf(out, " %s", form->names[value]);
	else if (form->max)
		fprintf(out, " %d", value);
}

void history_print_action(FILE *out, const struct action *a)
{
	const struct verb_form *form = &verb_forms[a->verb];

	fprintf(out, "%4d %s", a->at_s, form->name);
	print_operand(out, &form->object, a->object);
	print_operand(out, &form->value, a->value);
	fputc('\n', out);
}

void history_print(FILE *out, const struct history *h)
{
	for (int i = 0; i < h->n; i++)
		history_print_action(out, &h->action[i]);
	fprintf(out, "%4d end\n", h->end_s);
}

/* Takes the next word of the line that strtok() has begun. */
static bool read_operand(const struct operand *form, int *out)
{
	if (!form->names && !form->max)
		return true;
	const char *word = strtok(NULL, " \n");
	if (!word)
		return false;
	if (!form->names) {
		*out = atoi(word);
		return *out > 0 && *out <= form->max;
	}
	for (*out = 0; form->names[*out]; ++*out)
		if (strcmp(form->names[*out], word) == 0)
			return true;
	return false;
}

void history_add(struct history *h, struct action a)
{
	ensure(h->n < ACTIONS_MAX && a.at_s >= h->end_s && a.at_s <= HISTORY_MAX_S);
	h->action[h->n++] = a;
	h->end_s = a.at_s;
}

/* Adds VERB at the end of H. Its operands are the rest of the line that strtok() has begun. */
static bool read_action(struct history *h, const char *verb)
{
	struct action a = {.at_s = h->end_s};

	while (a.verb < VERBS && strcmp(verb_forms[a.verb].name, verb) != 0)
		a.verb++;
	if (h->n == ACTIONS_MAX || a.verb == VERBS ||
		!read_operand(&verb_forms[a.verb].object, &a.object) ||
		!read_operand(&verb_forms[a.verb].value, &a.value))
		return false;
	history_add(h, a);
	return !strtok(NULL, " \n");
}

static bool read_line(struct history *h, char *line)
{
	const char *second = strtok(line, " \n"), *verb = strtok(NULL, " \n");

	if (!second || second[0] == '#')
		return true;
	if (!verb || atoi(second) < h->end_s || atoi(second) > HISTORY_MAX_S)
		return false;
	h->end_s = atoi(second);
	return strcmp(verb, "end") == 0 || read_action(h, verb);
}

void history_append(struct history *h, const char *script)
{
	char *copy = mem_strdup(script), *rest = copy;

	for (char *part; (part = strsep(&rest, ";"));) {
		const char *verb = strtok(part, " ");
		if (verb && strcmp(verb, "wait") == 0)
			h->end_s += atoi(verb + strlen("wait "));
		else
			ensure(!verb || read_action(h, verb));
	}
	free(copy);
}

int history_read(struct history *h, const char *path)
{
	FILE *in = fopen(path, "r");
	char line[256];
	int number = 0;
	bool valid = true;

	if (!in) {
		perror(path);
		return -1;
	}
	*h = (struct history){0};
	for (; valid && fgets(line, sizeof(line), in); number++)
		valid = read_line(h, line);
	fclose(in);
	if (!valid)
		fprintf(stderr, "%s:%d: not an action, or too early; see tests/whole/history.c\n",
			path, number);
	return valid ? 0 : -1;
}
