// SPDX-License-Identifier: MIT
#ifndef QUORATE_API_COORDINATORS_H
#define QUORATE_API_COORDINATORS_H

struct hand_over;
/* H may be NULL. */
void hand_over_free(struct hand_over *h);

#endif
