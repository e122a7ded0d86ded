// SPDX-License-Identifier: MIT
/* Joins the tables of response objects, and describes the errors that all subjects share. */
#include "coordinator/api/openapi/objects.h"

#include <string.h>

// clang-format off

OBJECT(mistake) = {{"path", "text", "The field, such as monitors[3].interval; empty: the whole document."}, {"message", "text", NULL},
	{"code?", "text", "quota: the monitor would exceed a quota of its organization."}, END};
OBJECT(problem) = {
	{"type", "text", "urn:quorate:problem: followed by an error code."},
	{"title", "text", "The reason phrase of the status code."},
	{"status", "integer", "The status code."},
	{"detail?", "text", "The error message."},
	{"errors?", "[mistake]", "The first 16 errors in the body."},
	END};

static const struct object errors[] = {
	PART(mistake),
	{"problem", problem, "An error (RFC 9457)."},
	END};
// clang-format on

/* The document has the schemas in this order. */
static const struct object *const subjects[] = {errors, openapi_objects_alerts,
	openapi_objects_settings, openapi_objects_reports, openapi_objects_operation,
	openapi_objects_regions, openapi_objects_status_pages, openapi_objects_sessions};

const struct object *openapi_find_object(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(subjects); i++)
		for (const struct object *o = subjects[i]; o->name; o++)
			if (strcmp(o->name, name) == 0)
				return o;
	return NULL;
}

void openapi_add_objects(json_t *schemas)
{
	for (size_t i = 0; i < ARRAY_LEN(subjects); i++)
		for (const struct object *o = subjects[i]; o->name; o++)
			if (o->doc)
				json_object_set_new(schemas, o->name, openapi_object(schemas, o));
}
