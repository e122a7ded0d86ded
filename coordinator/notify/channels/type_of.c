// SPDX-License-Identifier: MIT
/* Finds the type of a channel. */
#include "coordinator/notify/channel.h"

#include "coordinator/notify/channels/formats.h"
#include "coordinator/notify/channels/webhook.h"
#include "proto/base/mem.h"
#include "proto/base/member.h"
#include "proto/base/text.h"

static const struct channel_type *webhook_type(int format)
{
	if (format == FORMAT_PAGER)
		return &webhook_pager_channel;
	return format == FORMAT_PUSHOVER ? &pushover_channel : &webhook_channel;
}

const struct channel_type *channel_type_of(const struct channel_conf *conf)
{
	size_t i = 0;
	while (channel_types[i] && channel_types[i]->options != conf->to.schema)
		i++;
	ensure(channel_types[i]);
	if (channel_types[i] == &webhook_channel)
		return webhook_type(((const struct webhook_options *)conf->to.object)->format);
	return channel_types[i];
}

const struct channel_type *channel_type_written(const json_t *channel)
{
	const struct channel_type *of_format = webhook_type(
		name_index(webhook_formats, value_text(channel, "format", ""), FORMAT_STANDARD));

	if (of_format->reach != REACH_PROGRAM)
		return of_format;
	for (size_t i = 0; channel_types[i]; i++)
		if (channel_types[i]->reach != REACH_PROGRAM &&
			json_object_get(channel, channel_types[i]->options->name))
			return channel_types[i];
	return NULL;
}
