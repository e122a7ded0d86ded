// SPDX-License-Identifier: MIT
#include "proto/reload_state.h"

// clang-format off
static const struct field fields[] = {
	{.name = "refused", .type = FIELD_BOOL, .offset = offsetof(struct reload_state, refused),
	 .doc = "The last reload found errors, so the earlier configuration is in effect."},
	{.name = "needs_restart", .type = FIELD_STRINGS, .offset = offsetof(struct reload_state, needs_restart), .max = 32,
	 .doc = "The keys whose new values take effect only at the next start."},
};
// clang-format on

const struct schema reload_state_schema = {.name = "reload",
	.fields = fields,
	.n_fields = ARRAY_LEN(fields),
	.size_bytes = sizeof(struct reload_state)};

json_t *reload_state_json(const struct reload_state *state)
{
	if (!state || (!state->refused && state->needs_restart.n == 0))
		return NULL;
	json_t *keys = json_array();

	for (size_t i = 0; i < state->needs_restart.n; i++)
		json_array_append_new(keys, json_string(state->needs_restart.item[i]));
	return json_pack("{s:b, s:o}", "refused", state->refused, "needs_restart", keys);
}
