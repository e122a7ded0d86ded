// SPDX-License-Identifier: MIT
#include "proto/base/i18n.h"

#include "proto/base/utf8.h"

#include <stdio.h>
#include <string.h>

static thread_local const struct translation *current;

const struct translation *i18n_use(const struct translation *catalog)
{
	const struct translation *previous = current;

	current = catalog;
	return previous;
}

const struct translation *i18n_current(void)
{
	return current;
}

const char *i18n_lookup(const struct translation *catalog, const char *english)
{
	for (const struct translation *t = catalog; t != NULL && t->english != NULL; t++)
		if (strcmp(t->english, english) == 0)
			return t->translated;
	return english;
}

const char *tr(const char *english)
{
	return i18n_lookup(current, english);
}

void tr_vformat(char *out, size_t size, const char *format, va_list args)
{
	vsnprintf(out, size, tr(format), args);
	utf8_trim(out);
}

void tr_format(char *out, size_t size, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	tr_vformat(out, size, format, args);
	va_end(args);
}
