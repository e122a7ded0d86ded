// SPDX-License-Identifier: MIT
/*
 * Checks that get certificates, for a watch of watch_kit.h. The letters:
 *   n  a new certificate               o  the old one, within the thresholds     -  no result
 *   w  the old one, with a warning     c  the old one, critical                  e  the old one has expired
 *   x  another one, critical           D  the check fails without a certificate
 *   N  the check fails with the new one
 */
#ifndef QUORATE_TESTS_CERTIFICATE_KIT_H
#define QUORATE_TESTS_CERTIFICATE_KIT_H

#include "tests/unit/watch_kit.h"

enum { KIT_NO_CERTIFICATE, KIT_NEW, KIT_OLD, KIT_OTHER };

/* Voter INDEX finds LETTER, and the watch is evaluated. */
static inline void kit_find(struct kit *k, int index, char letter)
{
	bool crosses = strchr("wcx", letter), fails = strchr("eDN", letter);
	struct vote vote = kit_vote(k, fails     ? VERDICT_DOWN
				       : crosses ? VERDICT_WARNING
						 : VERDICT_UP);
	uint32_t key = k->w->voter[index].key;

	if (crosses) {
		vote.reason = REASON_TLS_EXPIRES_SOON;
		vote.severity[THRESHOLD_CERTIFICATE] =
			letter == 'w' ? SEVERITY_WARNING : SEVERITY_CRITICAL;
	}
	if (letter == 'e')
		vote.reason = REASON_TLS_EXPIRED;
	if (letter != '-' && watch_take(k->w, key, 0, &vote, k->now_ms))
		watch_record_certificate(k->w, key, &vote,
			letter == 'D'          ? KIT_NO_CERTIFICATE
			: strchr("nN", letter) ? KIT_NEW
			: letter == 'x'        ? KIT_OTHER
					       : KIT_OLD);
	k->actions.n = 0;
	k->next_ms = watch_tick(k->w, k->now_ms, &k->actions);
}

/* Like kit_find(), without a budget to verify a renewal. Returns the action about the certificate alert; NULL: none. */
static inline const struct watch_action *kit_check(struct kit *k, int index, char letter)
{
	struct certificate_notes *notes = &watch_rare_notes(k->w)->certificate;

	kit_find(k, index, letter);
	if (notes->to_verify) {
		notes->to_verify = false;
		watch_deny_verification(k->w);
		k->next_ms = watch_tick(k->w, k->now_ms, &k->actions);
	}
	for (int i = 0; i < k->actions.n; i++) {
		const struct watch_action *a = &k->actions.item[i];
		if (a->type >= WATCH_OPEN && a->type <= WATCH_CLOSE && a->kind == ALERT_CERTIFICATE)
			return a;
	}
	return NULL;
}

#endif
