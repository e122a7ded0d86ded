// SPDX-License-Identifier: MIT
#include "coordinator/notify/channels/phone_keys.h"

struct phone_step phone_keys_press(
	struct phone_keys *keys, char key, const struct call_offer *offer, bool has_next_number)
{
	bool after_nine = keys->nine;

	keys->nine = false;
	if (key == '1') {
		keys->settled = true;
		return (struct phone_step){
			CALLBACK_ACKNOWLEDGE, offer->alerts > 0 ? PHONE_COVERED : PHONE_THANKS};
	}
	if (key == '2' && (has_next_number || offer->next_step)) {
		keys->settled = !has_next_number;
		return (struct phone_step){
			has_next_number ? CALLBACK_NOTHING : CALLBACK_PASS_ON, PHONE_NEXT};
	}
	if (key != '9' || offer->alerts != 1)
		return (struct phone_step){CALLBACK_NOTHING, PHONE_ALERT};
	keys->nine = !after_nine;
	if (!after_nine)
		return (struct phone_step){CALLBACK_NOTHING, PHONE_SURE};
	/* Without a channel for it, a program that follows the event stream may still act, but
	 * nobody can rely on that. */
	keys->settled |= offer->action;
	return (struct phone_step){
		CALLBACK_REQUEST_ACTION, offer->action ? PHONE_REQUESTED : PHONE_NO_ACTION};
}
