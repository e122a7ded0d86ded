// SPDX-License-Identifier: MIT
/* Finds the type of a channel. */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/formats.h"
#include "coordinator/notify/channels/webhook.h"
#include "proto/base/mem.h"
#include "proto/base/text.h"

#include <string.h>

const struct channel_type *channel_type_of(const struct channel_conf *conf)
{
	size_t i = 0;
	while (channel_types[i] && channel_types[i]->options != conf->to.schema)
		i++;
	ensure(channel_types[i]);
	if (channel_types[i] == &webhook_channel &&
		((const struct webhook_options *)conf->to.object)->format == FORMAT_PUSHOVER)
		return &pushover_channel;
	return channel_types[i];
}

const struct channel_type *channel_type_written(const json_t *channel)
{
	if (strcmp(value_text(channel, "format", ""), "pushover") == 0)
		return &pushover_channel;
	for (size_t i = 0; channel_types[i]; i++)
		if (channel_types[i]->reach != REACH_PROGRAM &&
			json_object_get(channel, channel_types[i]->options->name))
			return channel_types[i];
	return NULL;
}
