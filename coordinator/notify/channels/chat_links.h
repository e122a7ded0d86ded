// SPDX-License-Identifier: MIT
/*
 * The addresses that may be links in a message. Chats and mail programs make a link of anything
 * that looks like an address, also in a monitor's name and in the response of a target. Only these
 * addresses are left intact: the coordinator's own, and those that people wrote as a monitor's
 * target, memo or label, or in a comment.
 */
#ifndef QUORATE_NOTIFY_CHAT_LINKS_H
#define QUORATE_NOTIFY_CHAT_LINKS_H

#include "coordinator/messages/notification.h"

/* The permitted URLs and host names of NOTIFICATION, as the keys of an object; a new reference. */
json_t *chat_links_new(const struct notification *notification);
/* The length of the URL or host name with which TEXT begins, if it is one of LINKS; otherwise 0. */
size_t chat_links_match(const json_t *links, const char *text);
/* Whether C can be a part of a URL without being markup in any chat. */
bool chat_links_is_url_char(char c);

#endif
