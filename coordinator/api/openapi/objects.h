// SPDX-License-Identifier: MIT
/*
 * The objects that only responses have, with one file for each subject. Tests compare every
 * response with these tables, and fail for a member that is missing there.
 */
#ifndef QUORATE_API_OPENAPI_OBJECTS_H
#define QUORATE_API_OPENAPI_OBJECTS_H

#include "coordinator/api/openapi/openapi.h"

// clang-format off
#define OBJECT(name) static const struct openapi_member name[]
/* The row of an object that has no schema of its own. Objects of any subject may use it. */
#define PART(name) {#name, name, NULL}
/* Ends a list of members or of objects. */
#define END {NULL, NULL, NULL}
// clang-format on

extern const struct object openapi_objects_alerts[];
extern const struct object openapi_objects_settings[];
extern const struct object openapi_objects_reports[];
extern const struct object openapi_objects_operation[];
extern const struct object openapi_objects_regions[];
extern const struct object openapi_objects_status_pages[];
extern const struct object openapi_objects_sessions[];

#endif
