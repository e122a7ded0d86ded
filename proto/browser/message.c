// SPDX-License-Identifier: MIT
#include "proto/browser/message.h"

#include "proto/base/dump.h"
#include "proto/base/image.h"
#include "proto/base/mem.h"
#include "proto/base/url.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define ACTIONS_MAX (JOURNEY_STEPS_MAX + 1) /* the target, and the steps */
#define TIME_MAX_US (INT64_C(3600) * 1000000)

static int check_url(const void *value, const char **why)
{
	const char *url = *(char *const *)value;
	*why = "an http:// or https:// URL";
	return url == NULL || url_is_http(url) ? 0 : -1;
}

static int check_host(const void *value, const char **why)
{
	const char *host = *(char *const *)value;
	*why = "a host name in lower case, or an address";
	return host == NULL || host[strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789-_.:")] ==
				       '\0'
		       ? 0
		       : -1;
}

// clang-format off
#define FIELD(member, kind, ...) {.name = #member, .type = FIELD_##kind, .offset = offsetof(OBJECT, member), __VA_ARGS__}
#define SCHEMA(id, table) static const struct schema id##_schema = {.name = #id, .fields = (table), .n_fields = ARRAY_LEN(table), .size_bytes = sizeof(OBJECT)}

#define OBJECT struct browser_field
static const struct field field_fields[] = {
	FIELD(selector, STRING, .flags = FIELD_REQUIRED),
	FIELD(value, STRING, .flags = FIELD_REQUIRED | FIELD_SECRET, .max = REQUEST_BODY_MAX_BYTES),
	FIELD(is_secret, BOOL, .fallback = "false"),
};
SCHEMA(field, field_fields);
#undef OBJECT

#define OBJECT struct browser_header
static const struct field header_fields[] = {
	FIELD(name, STRING, .flags = FIELD_REQUIRED),
	FIELD(value, STRING, .flags = FIELD_REQUIRED | FIELD_SECRET, .max = REQUEST_BODY_MAX_BYTES),
	FIELD(is_secret, BOOL, .fallback = "false"),
};
SCHEMA(header, header_fields);
#undef OBJECT

#define OBJECT struct browser_action
static const struct field action_fields[] = {
	FIELD(url, STRING, .max = URL_MAX_BYTES, .check = check_url),
	FIELD(optional, BOOL, .fallback = "false"),
	FIELD(fill, LIST, .sub = &field_schema, .max = FORM_FIELDS_MAX),
	FIELD(click, STRING, .min = 1),
	FIELD(click_text, STRING, .min = 1),
	FIELD(contains, STRINGS, .max = RULES_MAX),
	FIELD(visible, STRINGS, .max = RULES_MAX),
	FIELD(not_contains, STRINGS, .max = RULES_MAX),
};
SCHEMA(action, action_fields);
#undef OBJECT

#define OBJECT struct browser_order
static const char *const wish_names[] = {"never", "of_failure", "always", NULL};
static const struct field order_fields[] = {
	FIELD(actions, LIST, .sub = &action_schema, .max = ACTIONS_MAX),
	FIELD(timeout_ms, INT, .flags = FIELD_REQUIRED, .min = 1, .max = TIME_MAX_US / 1000),
	FIELD(verify, BOOL, .fallback = "true"),
	FIELD(secret_origins, STRINGS, .max = 2),
	FIELD(credential_hosts, STRINGS, .max = HOSTS_MAX),
	FIELD(headers, LIST, .sub = &header_schema, .max = HEADERS_MAX),
	FIELD(allow_downgrade, BOOL, .fallback = "false"),
	FIELD(picture, ENUM, .names = wish_names, .fallback = "\"never\""),
};
SCHEMA(order, order_fields);
#undef OBJECT

#define OBJECT struct browser_ready
static const struct field ready_fields[] = {FIELD(version, STRING, .flags = FIELD_REQUIRED, .max = BROWSER_TEXT_MAX_BYTES)};
SCHEMA(ready, ready_fields);
#undef OBJECT

#define OBJECT struct browser_connect
static const struct field connect_fields[] = {
	FIELD(id, INT, .flags = FIELD_REQUIRED, .min = 1, .max = INT32_MAX),
	FIELD(host, STRING, .flags = FIELD_REQUIRED, .min = 1, .max = HOST_NAME_MAX_BYTES + 1, .check = check_host),
	FIELD(port, INT, .flags = FIELD_REQUIRED, .min = 1, .max = 65535),
};
SCHEMA(connect, connect_fields);
static const struct field connection_fields[] = {FIELD(id, INT, .flags = FIELD_REQUIRED, .min = 1, .max = INT32_MAX)};
SCHEMA(connection, connection_fields);
#undef OBJECT

#define OBJECT struct browser_request
static const struct field request_fields[] = {
	FIELD(url, STRING, .max = BROWSER_TEXT_MAX_BYTES),
	FIELD(status, INT, .min = 0, .max = 999),
	FIELD(error, STRING, .max = BROWSER_TEXT_MAX_BYTES),
	FIELD(total_us, INT, .min = 0, .max = TIME_MAX_US),
	FIELD(skipped, BOOL, .fallback = "false"),
};
SCHEMA(request, request_fields);
#undef OBJECT

#define OBJECT struct browser_outcome
static const char *const end_names[] = {"done", "not_loaded", "status", "timeout", "text_missing", "text_unwanted", "element",
	"foreign", "selector", "broken", NULL};
static const char *const cause_names[] = {"none", "challenge", "downgrade", NULL};
static const struct field outcome_fields[] = {
	FIELD(end, ENUM, .flags = FIELD_REQUIRED, .names = end_names),
	FIELD(cause, ENUM, .names = cause_names, .fallback = "\"none\""),
	FIELD(detail, STRING, .max = BROWSER_TEXT_MAX_BYTES),
	FIELD(exception, STRING, .max = BROWSER_TEXT_MAX_BYTES),
	FIELD(actions, LIST, .sub = &request_schema, .max = ACTIONS_MAX),
	FIELD(failures, LIST, .sub = &request_schema, .max = FAILED_REQUESTS_MAX),
	FIELD(excerpt, STRING, .max = BROWSER_TEXT_MAX_BYTES),
	FIELD(first_byte_us, INT, .min = 0, .max = TIME_MAX_US),
	FIELD(largest_paint_us, INT, .min = 0, .max = TIME_MAX_US),
	FIELD(layout_shift, NUMBER, .min = -1, .max = 1000000, .fallback = "-1"),
	FIELD(busy, BOOL, .fallback = "false"),
};
SCHEMA(outcome, outcome_fields);
#undef OBJECT
// clang-format on

/* NULL for a picture, and for a type that is unknown. */
static const struct schema *schema_of(enum browser_message_type type)
{
	switch (type) {
	case BROWSER_ORDER:
		return &order_schema;
	case BROWSER_READY:
		return &ready_schema;
	case BROWSER_CONNECT:
		return &connect_schema;
	case BROWSER_CONNECTION:
		return &connection_schema;
	case BROWSER_OUTCOME:
		return &outcome_schema;
	case BROWSER_PICTURE:
		break;
	}
	return NULL;
}

void browser_message_clear(struct browser_message *m)
{
	if (m->type == BROWSER_PICTURE)
		free(m->picture.jpeg);
	else if (schema_of(m->type) != NULL)
		/* All members of the union begin here. */
		schema_clear(schema_of(m->type), &m->order);
	memset(m, 0, sizeof(*m));
}

static int decode_picture(
	const char *data, size_t size_bytes, struct browser_message *out, struct problems *problems)
{
	const char *type = image_type(data, size_bytes);
	if (size_bytes > PICTURE_MAX_BYTES || type == NULL || strcmp(type, "image/jpeg") != 0) {
		problems_add(problems, "", "the picture is not a JPEG of at most %d bytes",
			PICTURE_MAX_BYTES);
		return -1;
	}
	out->type = BROWSER_PICTURE;
	out->picture.jpeg = memcpy(mem_alloc(size_bytes), data, size_bytes);
	out->picture.size_bytes = size_bytes;
	return 0;
}

int browser_message_decode(const char *packet, size_t size_bytes, struct browser_message *out,
	struct problems *problems)
{
	enum browser_message_type type = size_bytes > 0 ? (unsigned char)packet[0] : 0;
	memset(out, 0, sizeof(*out));
	if (type == BROWSER_PICTURE)
		return decode_picture(packet + 1, size_bytes - 1, out, problems);
	json_t *tree =
		schema_of(type) != NULL ? json_loadb(packet + 1, size_bytes - 1, 0, NULL) : NULL;
	if (tree == NULL) {
		problems_add(problems, "", "the message has an unknown type, or is not JSON");
		return -1;
	}
	out->type = type;
	int status = schema_decode(schema_of(type),
		type == BROWSER_ORDER ? SCHEMA_STRICT : SCHEMA_WIRE, tree, &out->order, problems);
	json_decref(tree);
	if (status != 0)
		browser_message_clear(out);
	return status;
}

/* ---- packets */

union descriptor_space {
	struct cmsghdr header;
	char bytes[CMSG_SPACE(sizeof(int))];
};

static int send_packet(int fd, char type, void *data, size_t size_bytes, int passed_fd)
{
	struct iovec parts[] = {{&type, 1}, {data, size_bytes}};
	struct msghdr packet = {.msg_iov = parts, .msg_iovlen = ARRAY_LEN(parts)};
	union descriptor_space space = {.bytes = {0}};
	if (size_bytes >= BROWSER_PACKET_MAX_BYTES) {
		errno = EMSGSIZE;
		return -1;
	}
	if (passed_fd != -1) {
		packet.msg_control = &space;
		packet.msg_controllen = sizeof(space);
		space.header.cmsg_level = SOL_SOCKET;
		space.header.cmsg_type = SCM_RIGHTS;
		space.header.cmsg_len = CMSG_LEN(sizeof(int));
		memcpy(CMSG_DATA(CMSG_FIRSTHDR(&packet)), &passed_fd, sizeof(int));
	}
	return TEMP_FAILURE_RETRY(sendmsg(fd, &packet, MSG_NOSIGNAL)) == -1 ? -1 : 0;
}

int browser_message_send(int fd, const struct browser_message *m, int passed_fd)
{
	if (m->type == BROWSER_PICTURE)
		return send_packet(
			fd, (char)m->type, m->picture.jpeg, m->picture.size_bytes, passed_fd);
	json_t *tree = schema_encode(schema_of(m->type), SCHEMA_WIRE, &m->order);
	char *text = dump_json(tree, JSON_COMPACT);
	ensure(text != NULL);
	int status = send_packet(fd, (char)m->type, text, strlen(text), passed_fd), error = errno;
	mem_free_secret(text);
	json_decref(tree);
	errno = error;
	return status;
}

static int descriptor_of(struct msghdr *packet)
{
	struct cmsghdr *header = CMSG_FIRSTHDR(packet);
	int fd = -1;
	if (header != NULL && header->cmsg_level == SOL_SOCKET && header->cmsg_type == SCM_RIGHTS)
		memcpy(&fd, CMSG_DATA(header), sizeof(fd));
	return fd;
}

enum browser_receipt browser_message_receive(
	int fd, struct browser_message *out, int *passed_fd, struct problems *problems)
{
	struct iovec part = {
		mem_resize(NULL, BROWSER_PACKET_MAX_BYTES, 1), BROWSER_PACKET_MAX_BYTES};
	struct msghdr packet = {.msg_iov = &part, .msg_iovlen = 1};
	union descriptor_space space;
	enum browser_receipt receipt = RECEIPT_INVALID;
	if (passed_fd != NULL) {
		packet.msg_control = &space;
		packet.msg_controllen = CMSG_LEN(sizeof(int)); /* without room for a second one */
	}
	ssize_t n = recvmsg(fd, &packet, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	/* A peer that closes with unread messages causes ECONNRESET once, ahead of what it has
	 * sent. */
	if (n == -1 && (errno == EAGAIN || errno == EINTR || errno == ECONNRESET))
		receipt = RECEIPT_NOTHING_YET;
	else if (n <= 0)
		receipt = RECEIPT_CLOSED;
	else if ((packet.msg_flags & MSG_TRUNC) != 0)
		problems_add(
			problems, "", "the message exceeds %d bytes", BROWSER_PACKET_MAX_BYTES);
	else if (browser_message_decode(part.iov_base, (size_t)n, out, problems) == 0)
		receipt = RECEIPT_MESSAGE;
	if (passed_fd != NULL)
		*passed_fd = n > 0 ? descriptor_of(&packet) : -1;
	explicit_bzero(part.iov_base, n > 0 ? (size_t)n : 0);
	free(part.iov_base);
	return receipt;
}
