// SPDX-License-Identifier: MIT
/* The releases in which fields have appeared, for stores and for probes of the previous release. */
#ifndef QUORATE_SINCE_H
#define QUORATE_SINCE_H

/* The values are stored and sent. Each is the highest user_version of state.db that its release
 * accepts. */
enum min_version {
	SINCE_ANY = 0, /* older versions may ignore it, and drop it when they write the document */
	SINCE_0_11_0 = 21,
	SINCE_0_12_0 = 22,
	/* The previous release. Every start raises the store to it, since nothing tells what an
	 * older coordinator would misread. */
	SINCE_FLOOR = SINCE_0_11_0,
	SINCE_THIS_RELEASE = SINCE_0_12_0,
};

#endif
