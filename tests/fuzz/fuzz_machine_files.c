// SPDX-License-Identifier: MIT
/* Any bytes as /etc/resolv.conf, as /etc/hosts, and as the record of the last backup. The lists stay within their limits. */
#include "coordinator/backup/outcome.h"
#include "probe/net/machine_names.h"
#include "proto/base/mem.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes);

static char folder[] = "/tmp/quorate-fuzz-XXXXXX", *path;

static void remove_folder(void)
{
	unlink(path);
	rmdir(folder);
}

static void write_file(const uint8_t *data, size_t size_bytes)
{
	if (!path) {
		ensure(mkdtemp(folder));
		path = mem_printf("%s/last-backup", folder);
		atexit(remove_folder);
	}
	FILE *file = fopen(path, "wb");
	ensure(file && fwrite(data, 1, size_bytes, file) == size_bytes && fclose(file) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size_bytes)
{
	struct name_server servers[NAME_SERVERS_MAX];
	struct addresses found = {0};

	write_file(data, size_bytes);
	int n = name_servers_read(path, NAME_SERVER_PORT, servers);
	ensure(n >= 1 && n <= NAME_SERVERS_MAX);
	if (hosts_find(path, "shop.example", AF_UNSPEC, &found))
		ensure(found.n >= 1 && found.n <= ADDRESSES_MAX);
	free(backup_outcome_problem(folder, INT64_C(1800000000000)));
	return 0;
}
