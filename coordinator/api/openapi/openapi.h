// SPDX-License-Identifier: MIT
/*
 * The parts of openapi.json. The routes (api_routes()) say which operations there are; these
 * tables say the rest. Tests ask the server for every operation and compare each answer with them.
 */
#ifndef QUORATE_API_OPENAPI_H
#define QUORATE_API_OPENAPI_H

#include "coordinator/api/api.h"

/* ---- openapi.c: the document, a new reference. */
json_t *openapi_document(void);

/* ---- openapi/parameters.c: everything that a request of ROUTE may have besides its body; a new
 * reference. */
json_t *openapi_parameters(const struct route *route);

/* ---- openapi/types.c: JSON Schemas from short words */

/*
 * One member of an object. NAME ends in '?' if it may be absent. TYPE is one of these words:
 *
 *   text integer number boolean time id any …   see openapi/types.c
 *   monitor_state …      one of the names of an enum, see there, too
 *   TYPE|null            or null
 *   [TYPE] {TYPE}        a list; an object whose members have any name
 *   &NAME                the schema of this name; object&NAME says besides that it is an object
 *   result               what the member of this name is in a result
 *   NAME                 an object of openapi/objects.h, written in this place
 */
struct openapi_member {
	const char *name, *type, *doc;
};
/* An object that only answers have, so that there is no table of fields for it. */
struct object {
	const char *name;
	const struct openapi_member *members; /* the last one has no name */
	const char *doc; /* NULL: the object is part of others and has no schema of its own */
};

/* SCHEMAS: those that are made already. Each returns a new reference. */
json_t *openapi_type(const json_t *schemas, const char *type);
json_t *openapi_object(const json_t *schemas, const struct object *object);
/* Adds MEMBERS, which only the server writes, to the schema NAME that a table of fields has
 * made. */
void openapi_extend(json_t *schemas, const char *name, const struct openapi_member *members);

/* ---- openapi/objects.c */
const struct object *openapi_find_object(const char *name); /* or NULL */
/* Adds the objects that have a schema of their own to SCHEMAS. */
void openapi_add_objects(json_t *schemas);

/* ---- openapi/schemas.c: all schemas of the document, a new reference. Where an answer always has
 * members that a request may leave out, the schema X has a companion "X_answer". */
json_t *openapi_schemas(void);

#endif
