// SPDX-License-Identifier: MIT
/* English words that agree with a count. A message that has a translation uses one format for each
 * number instead. */
#ifndef QUORATE_BASE_PLURAL_H
#define QUORATE_BASE_PLURAL_H

/* ONE if N is 1, and otherwise OTHER: PLURAL(n, "is", "are"). N may have any integer type. */
#define PLURAL(n, one, other) ((n) == 1 ? (one) : (other))
/* The ending of a regular noun, for a format such as "%d monitor%s". */
#define PLURAL_S(n) PLURAL(n, "", "s")

#endif
