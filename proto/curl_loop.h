// SPDX-License-Identifier: MIT
/*
 * libcurl's multi interface on our loop, for HTTP checks, webhooks and the link. One transfer is
 * one handle in flight, whose options the caller sets. Checks resolve names themselves and pin the
 * addresses with CURLOPT_RESOLVE.
 */
#ifndef QUORATE_PROTO_CURL_LOOP_H
#define QUORATE_PROTO_CURL_LOOP_H

#include "proto/base/loop.h"
#include "proto/proxy/way_out.h"

#include <curl/curl.h>
#include <stdint.h>

struct curl_loop;
struct curl_loop *curl_loop_new(struct loop *loop);
void curl_loop_free(
	struct curl_loop *cl); /* transfers still running are removed without a callback */

/* From now on transfers of CL contact only what RULES (borrowed) permit, by the proxy that they name, and never by one of the
 * environment. They are started with curl_loop_start_within(). */
void curl_loop_fence(struct curl_loop *cl, const struct way_rules *rules);

typedef void (*curl_done_fn)(void *arg, CURL *easy, CURLcode code);
/* Starts EASY (borrowed). DONE comes exactly once from the loop, after EASY was removed from the
 * multi handle (it may be freed or reused in the callback), never before this returns. Uses
 * CURLOPT_PRIVATE. If EASY looks up names by itself, it needs CURLOPT_QUICK_EXIT: otherwise its end
 * may wait for a name server. */
void curl_loop_start(struct curl_loop *cl, CURL *easy, curl_done_fn done, void *arg);
/* The same with a limit for all that EASY does. If the rules of a fenced CL permit none of the addresses, CODE is
 * CURLE_REMOTE_ACCESS_DENIED. */
void curl_loop_start_within(
	struct curl_loop *cl, CURL *easy, int64_t timeout_ms, curl_done_fn done, void *arg);
/* The same as curl_loop_start() for CURLOPT_CONNECT_ONLY: EASY stays in the multi handle until curl_loop_cancel(), for
 * its removal would close the connection that was just made. */
void curl_loop_connect(struct curl_loop *cl, CURL *easy, curl_done_fn done, void *arg);
/* Takes EASY out; no callback afterwards. */
void curl_loop_cancel(struct curl_loop *cl, CURL *easy);
/* Makes CL read the kernel's timestamp each time before libcurl reads from a socket. */
void curl_loop_stamp_arrivals(struct curl_loop *cl);
/* For callbacks: when the bytes arrived that libcurl is reading from FD. 0: unknown. */
int64_t curl_loop_arrival_us(const struct curl_loop *cl, int fd);
/*
 * A number that changes whenever curl is called anew. Between two changes nothing else on the loop
 * has had a turn. The pointer is valid as long as CL.
 */
const uint64_t *curl_loop_turn(const struct curl_loop *cl);

#endif
