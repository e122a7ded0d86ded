// SPDX-License-Identifier: MIT
/*
 * A response with status 200 that is sent in parts, because its body is too large to keep in
 * memory. Before each part, the handler must check api_reply_reader(), and wait for a slow client
 * or abort.
 */
#ifndef QUORATE_API_PARTS_H
#define QUORATE_API_PARTS_H

struct api_request;
struct buf;

enum api_reader { READER_READY, READER_SLOW, READER_GONE };
enum api_reader api_reply_reader(const struct api_request *r);
/* Sends PART and takes ownership of it. The first call starts the response. */
void api_reply_part(struct api_request *r, const char *content_type, struct buf *part);
/* Ends the response. At least one part must have been sent. */
void api_reply_last(struct api_request *r);

#endif
