// SPDX-License-Identifier: MIT
#include "coordinator/store/postgres/libpq.h"

#include "coordinator/store/postgres_support.h"

#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

#define LIBRARY "libpq.so.5"

struct libpq libpq;
const char *const postgres_unsupported = NULL;

static bool find(void *library, const char *name, void *function, size_t size_bytes)
{
	void *found = dlsym(library, name);

	memcpy(function, &found, size_bytes); /* C has no cast from an object to a function */
	return found != NULL;
}

int libpq_load(char *why, size_t why_bytes)
{
	static bool loaded;
	void *library = loaded ? NULL : dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);

	if (loaded)
		return 0;
	if (!library) {
		snprintf(why, why_bytes,
			"PostgreSQL's client library (" LIBRARY
			") cannot be loaded; in Debian it is the package libpq5: %s",
			dlerror());
		return -1;
	}
#define LIBPQ_FIND(name)                                                                           \
	if (!find(library, #name, &libpq.name, sizeof(libpq.name))) {                              \
		snprintf(why, why_bytes,                                                           \
			LIBRARY " lacks " #name "(): version 14 of PostgreSQL's client library, "  \
				"or a newer one, is needed");                                      \
		return -1;                                                                         \
	}
	LIBPQ_FUNCTIONS(LIBPQ_FIND)
#undef LIBPQ_FIND
	loaded = true;
	return 0;
}
