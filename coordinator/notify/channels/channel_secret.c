// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/channel_secret.h"

#include "proto/base/secret.h"

#include <stdio.h>

int channel_secret_read(
	const struct channel_secret *secret, char *out, size_t size, char why[CHANNEL_WHY_SIZE])
{
	if (secret->file)
		return secret_load(secret->file, out, size, why, CHANNEL_WHY_SIZE);
	snprintf(out, size, "%s", secret->value ? secret->value : "");
	return 0;
}
