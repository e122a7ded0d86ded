// SPDX-License-Identifier: MIT
/* Quotes the program's own messages for the log. They end with a remedy, which log_quote() would
 * cut off. */
#ifndef QUORATE_BASE_LOG_LONG_H
#define QUORATE_BASE_LOG_LONG_H

/* Like log_quote(), but cuts at 1200 bytes, and has one buffer. Not for text from a peer. */
const char *log_quote_long(const char *text);

#endif
