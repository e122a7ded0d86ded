// SPDX-License-Identifier: MIT
#include "coordinator/api/waking.h"

#include "coordinator/api/person_names.h"
#include "coordinator/registry/receivers/silent_routes.h"
#include "coordinator/verdicts/views/prospect.h"
#include "proto/base/clock.h"
#include "proto/base/member.h"

#include <stdlib.h>

void api_add_waking(struct api_request *r, const struct api_view *view, const struct monitor *m,
	json_t *explanation)
{
	const char *scope = caller_scope(r);

	if (view->customer && !scope) /* the operator is going to pass this text on */
		return;
	json_t *all = json_array();
	enum waking_status status = verdicts_predict_pages(r->coordinator->verdicts, m, all);
	for (size_t i = json_array_size(all); i-- > 0;)
		if (!registry_owns_named(
			    scope, member_text(json_array_get(all, i), "channel"), NULL))
			json_array_remove(all, i);
	const struct alert_route *silent =
		status == WAKING_PLANNED && json_array_size(all) == 0
			? silence_of(r->coordinator->registry, NULL, m).own
			: NULL;
	enum notification_language language =
		view->japanese ? NOTIFICATION_JAPANESE : NOTIFICATION_ENGLISH;
	if (status == WAKING_PLANNED && scope)
		status = WAKING_NONE_OF_YOURS;
	if (status != WAKING_NO_OUTAGE) {
		char *words =
			silent ? waking_words_silent(
					 silent->title ? silent->title : silent->name, language)
			       : waking_words_with_queued(status, person_names_of_channels(r, all),
					 clock_wall_ms(), language);
		json_object_set_new(explanation, "waking", json_string(words));
		free(words);
	}
	json_decref(all);
}
