#!/bin/sh
# Shows that tidy.py reports memory errors in a file that uses uthash and utlist, and accepts the correct use of their macros.
# Called by lint.sh, which sets LINT_CFLAGS and LINT_NODES. Prints nothing on success.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
dir=$(mktemp -d /tmp/tidy.XXXXXX)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
mkdir -p build/lint probe
ln -s "$root/.clang-tidy" "$root/include" "$root/proto" "$root/tests" .

# A comment names the check that has to report its line. No other line may be reported.
cat >probe/planted.c <<'END'
#include "proto/base/mem.h"

#include <uthash.h>
#include <utlist.h>

struct item {
	int key;
	struct item *prev, *next;
	UT_hash_handle hh;
};

struct owner {
	struct item *list, *table;
};

static void item_free(struct owner *o, struct item *item)
{
	DL_DELETE(o->list, item);
	HASH_DEL(o->table, item);
	free(item);
}

void correct_add(struct owner *o, int key)
{
	struct item *listed = mem_alloc(sizeof *listed), *hashed = mem_alloc(sizeof *hashed);

	hashed->key = key;
	DL_APPEND(o->list, listed);
	HASH_ADD_INT(o->table, key, hashed);
}

void correct_clear(struct owner *o)
{
	struct item *item, *next;

	HASH_ITER(hh, o->table, item, next)
		item_free(o, item);
	while (o->list)
		item_free(o, o->list);
}

void leak_of_element(struct owner *o, int key)
{
	struct item *item = mem_alloc(sizeof *item), *old;

	item->key = key;
	HASH_FIND_INT(o->table, &item->key, old);
	if (old)
		return; // unix.Malloc
	HASH_ADD_INT(o->table, key, item);
}

struct item *leak_of_key(struct owner *o, int number)
{
	char *key = mem_printf("%d", number);
	struct item *item;

	HASH_FIND_STR(o->table, key, item); // unix.Malloc
	return item;
}

int use_after_free(struct owner *o, struct item *item)
{
	item_free(o, item);
	return item->key; // unix.Malloc
}

void free_while_iterating(struct owner *o)
{
	struct item *item;

	DL_FOREACH(o->list, item) // unix.Malloc
		item_free(o, item);
}

void delete_after_free(struct owner *o, struct item *item)
{
	free(item);
	HASH_DEL(o->table, item); // unix.Malloc
}

int null_dereference(struct owner *o, int key)
{
	struct item *item;

	HASH_FIND_INT(o->table, &key, item);
	return item->key; // core.NullDereference
}
END

if /usr/bin/python3 tests/lint/tidy.py probe/planted.c >output; then
	echo "tidy_test: tidy.py accepted the planted errors"
	exit 1
fi
grep -n '// ' probe/planted.c | sed 's|:.*// | clang-analyzer-|' >expected
sed -n 's/^[^ ]*:\([0-9]*\):[0-9]*: error: .*\[\([^],]*\)[^[]*$/\1 \2/p' output | sort -n >reported
diff -u expected reported || { cat output; exit 1; }
