// SPDX-License-Identifier: MIT
/*
 * Shared by the files of the door. A visitor is one accepted connection, from its first byte
 * until it closes: visitor.c runs the TLS handshake, link.c admits probes, and splice.c forwards
 * the bytes.
 */
#ifndef QUORATE_DOOR_INTERNAL_H
#define QUORATE_DOOR_INTERNAL_H

#include "coordinator/coordinator.h"
#include "coordinator/fleet/fleet.h"
#include "coordinator/registry/registry.h"
#include "coordinator/door/join.h"
#include "coordinator/door/door.h"
#include "coordinator/door/snapshot_link.h"
#include "coordinator/door/proxyproto.h"
#include "proto/link/greeting.h"
#include "proto/pin.h"
#include "proto/link/preface.h"

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <sys/types.h>

struct bufferevent;
struct evbuffer;
struct evconnlistener;

/* ---- tls.c */

#define DOOR_OWN_NAME "quorate" /* in the certificate that the door makes for itself */
#define DOOR_WHY_SIZE 256

/* Connections hold references to the contexts. */
struct door_tls {
	SSL_CTX *own;    /* with the key that probes pin */
	SSL_CTX *public; /* with the operator's certificate; NULL: there is none */
	char pin[PIN_SIZE], next_pin[PIN_SIZE]; /* of the own keys, now and after a rotation */
	char public_pin[PIN_SIZE];              /* of the operator's key; "": there is none */
};
/* Loads the door's own keys and certificate for future handshakes, and generates missing ones.
 * Returns -1 after logging the error; TLS is then unchanged. The address of TLS must stay valid. */
MUST_CHECK int door_tls_load_own(struct door_tls *tls, const struct coordinator_conf *conf);
/* The same for the operator's certificate, if CONF names one. -1 after writing WHY. */
MUST_CHECK int door_tls_load_public(
	struct door_tls *tls, const struct coordinator_conf *conf, char why[DOOR_WHY_SIZE]);
/* A context for LEAF, its ISSUERS (may be NULL) and KEY, to which it takes references. NULL:
 * OpenSSL rejects them. */
SSL_CTX *door_tls_context(
	struct door_tls *tls, X509 *leaf, STACK_OF(X509) * issuers, EVP_PKEY *key);
void door_tls_clear(struct door_tls *tls);
/* The own certificate as PEM text, owned by the caller. */
char *door_tls_certificate(const struct door_tls *tls);
/* OpenSSL's message for its last error, in a static buffer. */
const char *door_tls_error(void);

/* ---- own_certificate.c */

struct own_certificate {
	char *certificate, *key; /* files */
	char next_pin[PIN_SIZE];
};
/* Generates missing files. OUT must be cleared in any case. Returns -1 after logging the error. */
MUST_CHECK int own_certificate_ensure(
	const struct coordinator_conf *conf, struct own_certificate *out);
void own_certificate_clear(struct own_certificate *own);
/* Makes the next key the current one, on disk. Returns -1 after logging the error. */
MUST_CHECK int own_certificate_rotate(const struct coordinator_conf *conf);

/* ---- public_certificate.c */

struct file_stamp { /* all 0: there is no file */
	dev_t device;
	ino_t inode;
	off_t size_bytes;
	time_t changed_s;
	long changed_ns;
};
struct public_certificate {
	struct timer timer;
	/* certificate and key: when last loaded; at the last poll */
	struct file_stamp loaded[2], seen[2];
	char problem[DOOR_WHY_SIZE]; /* why the files are not in use; "": they are */
};
void public_certificate_start(struct door *d);
void public_certificate_stop(struct door *d);
/* Loads the operator's certificate. Returns -1 after logging the error; the old one then stays in
 * use. */
int public_certificate_load(struct door *d, const struct coordinator_conf *conf);
/* Reloads files that have changed, once they are unchanged between two polls. Called every few
 * seconds. */
void public_certificate_poll(struct door *d);
/* Records whether CONF has a public certificate, for door_warn_of_change(). */
void default_certificate_record(const struct coordinator_conf *conf);

/* ---- unpinned.c */

#define UNPINNED_MAX 1024

struct unpinned {
	struct in6_addr network[UNPINNED_MAX];
	size_t n, next;
};
bool unpinned_has(struct unpinned *d, const struct in6_addr *address);
void unpinned_add(struct unpinned *d, const struct in6_addr *address);
void unpinned_remove(struct unpinned *d, const struct in6_addr *address);

/* ---- splice.c: forwards bytes between two bufferevents, buffering at most SPLICE_MAX_BYTES in
 * each */

#define SPLICE_MAX_BYTES ((size_t)256 * 1024)

struct splice {
	struct bufferevent *near, *far; /* borrowed */
	/* An end of file on NEAR is passed on to FAR, which may continue to send. */
	bool half_close;
	bool near_ended, far_ended;
	bool held; /* nothing is read from NEAR for now */
	/* Inspects the input of NEAR before it is forwarded; may be NULL. Returns false if it
	 * has ended the visitor, which frees S. */
	bool (*meter)(void *arg, struct evbuffer *in);
	/* Both are called at most once, from a callback of NEAR or FAR: `ending` when FAR has ended
	 * and its last bytes still have to reach NEAR, `done` when nothing is left to do. */
	void (*ending)(void *arg), (*done)(void *arg);
	void *arg;
};
/* Sets the callbacks of NEAR and FAR, and forwards what they have already read. False: METER has
 * ended the visitor. */
bool splice_start(struct splice *s);
/* Pauses or resumes reading from NEAR. */
void splice_hold(struct splice *s, bool held);

/* ---- frames.c: the messages in a stream of bytes, as nanomsg frames them on ipc:// */

#define FRAME_HEAD_BYTES 9 /* 01, and the size in 64 bits, big endian */

struct frames {
	unsigned char head[FRAME_HEAD_BYTES];
	size_t n_head;
	uint64_t left; /* bytes that remain of the current message */
};
/* How many messages begin in these N bytes, which follow those of the last call; -1: no framing, or
 * a message that is larger than MESSAGE_MAX_BYTES. */
MUST_CHECK int64_t frames_count(struct frames *f, const unsigned char *bytes, size_t n);

/* ---- visitor.c */

#define HANDSHAKES_PER_TURN 8
#define FAR_NAME_BYTES      6 /* an autobind name of the kernel: NUL and five hex digits */
#define TURN_MS             10

enum visitor_phase {
	VISITOR_SILENT,    /* no byte yet, or waiting for its turn: no TLS object */
	VISITOR_HANDSHAKE, /* TLS */
	VISITOR_PREFACE,   /* a link that has not identified itself yet */
	VISITOR_JOINING,   /* authenticated; exchanging nanomsg's greeting with our own endpoint */
	VISITOR_LINKED,
	VISITOR_API,
	VISITOR_LEAVING /* its final response is being sent */
};

/*
 * One accepted connection. visitor_new() makes it, visitor_set_phase() alone changes its phase, and
 * visitor_end() frees it. Two bufferevents belong to it: `near` speaks TLS with the client, `far`
 * leads to the socket of our own that the client asked for (nanomsg's or the API's).
 */
struct visitor {
	struct door *door;
	enum visitor_phase phase;
	int fd;                    /* the accepted socket; -1 since `near` owns it */
	struct loop_fd first_byte; /* waits for the client's first byte, in phase SILENT */
	struct bufferevent *near, *far;
	struct splice splice;
	struct timer deadline;
	int64_t handover_at_ms; /* when a standby began to connect `far` */
	/*
	 * The client's address. Behind a front (HAProxy, nginx) it is the front's own until `front`
	 * has read the client's from the PROXY header; `front` is NULL for clients that come
	 * directly.
	 */
	struct in6_addr address;
	struct proxyproto *front;
	/* The name of our own end of `far`: the API looks the client's address up by it. */
	char far_name[FAR_NAME_BYTES];
	bool queued;       /* the first byte has come, the handshake waits for its turn */
	enum door_end why; /* counted when the visitor ends; set in phase LEAVING */
	/* From the handshake: whether the client offers the protocol of probes, and whether it
	 * was shown the operator's certificate. */
	bool offers_link, sees_public;
	bool at_former_port; /* it came through one of door.former_ports */
	bool validates; /* the client is a CA, and was shown the certificate of an ACME challenge */

	/* Only for links, that is, connections of probes. */
	enum link_stream stream;
	uint32_t probe_key;
	int64_t linked_at_ms, heard_at_ms;
	struct timer hold; /* when reading resumes, after the probe has exceeded its limits */
	struct frames frames;
	char *probe, *token_hash; /* copies of what the probe was admitted with */
	struct visitor *prev, *next;
};

/* Takes ownership of FD. FRONT: ADDRESS is that of a reverse proxy, which sends a PROXY header. */
struct visitor *visitor_new(struct door *d, int fd, const struct in6_addr *address, bool front);
/* Takes ownership of FD, a connection from this machine without TLS, for the API. */
void visitor_new_local(struct door *d, int fd);
/* V is in phase SILENT, and has sent its first byte. */
void visitor_begin_handshake(struct visitor *v);
/* Every visitor ends here, exactly once, and is freed. May be called from its own callbacks. */
void visitor_end(struct visitor *v, enum door_end why);
void visitor_gone_cb(struct bufferevent *near, short what, void *visitor);
void visitor_set_phase(struct visitor *v, enum visitor_phase phase);
/*
 * Call this when a client has closed the connection because of our certificate. If it is a
 * probe, the next one from its network gets the operator's certificate; or our own again, if V
 * has rejected the operator's. A probe that USES_CA for verification will never trust our own.
 */
void visitor_rejected_certificate(struct visitor *v, bool uses_ca);
/* The text of its address, in a static buffer. */
const char *visitor_address(const struct visitor *v);

/* Connects to the unix socket at PATH. NULL: nothing listens there, its backlog is full, or file
 * descriptors are short. */
struct bufferevent *visitor_connect(struct visitor *v, const char *path);
/* Starts forwarding between `near` and `far`. PHASE: LINKED or API. METER as in struct splice.
 * False: V has been freed. */
bool visitor_splice(
	struct visitor *v, enum visitor_phase phase, bool (*meter)(void *arg, struct evbuffer *in));
/* Sends SIZE_BYTES as the final response. The visitor ends, counted as WHY, when the peer closes or
 * after a timeout. */
void visitor_leave(struct visitor *v, const void *response, size_t size_bytes, enum door_end why);

/* ---- door.c */
/* Counts the strangers and API clients from the network of ADDRESS. */
int64_t door_count_from(const struct door *d, const struct in6_addr *address);

/* Accepts visitors at TEXT (HOST:PORT). Returns NULL after logging the error. */
struct evconnlistener *door_listen(struct door *d, const char *text);

/* ---- move.c */
/* Listens on PORTS, and on no other former port. A port that cannot be opened is logged. */
void door_set_former_ports(struct door *d, const struct strings *ports);

/* ---- link.c: a link, from its handshake to its splice */

void link_await_preface(struct visitor *v);
/* Reads a preface, or the response to one, from FROM. Returns its size; 0: it is incomplete; -1: it
 * is too long. */
int link_read_line(struct bufferevent *from, char line[PREFACE_MAX_BYTES]);
/* Called at the deadline of a link: ends it if its peer has been silent for too long. */
void link_check_silence(struct visitor *v);
/* Pauses reading from V for WAIT_MS. link_resume() resumes it. */
void link_hold(struct visitor *v, int64_t wait_ms);
void link_resume(void *visitor);

/* The open door; door_open() makes it, and it lives as long as the coordinator. */
struct door {
	struct coordinator *c;
	struct door_tls tls;
	struct public_certificate public_certificate;
	struct door_acme *acme; /* NULL: ACME is off */
	struct unpinned unpinned;
	struct evconnlistener *listener;
	struct former_port {
		int port;
		struct evconnlistener *listener; /* NULL: the entry is free */
	} former[DOOR_FORMER_PORTS_MAX];
	struct timer resume; /* resumes accepting after a shortage of file descriptors */
	struct timer turn;   /* lets the next handshakes begin */
	int handshakes_left;
	char *endpoint[LINK_STREAM_COUNT]; /* paths of nanomsg's sockets */
	char *api_path;                    /* "": there is none */
	char *host;                        /* of door.listen at the start */
	int port;
	struct visitor *visitors; /* oldest first */
	struct door_counts counts;
	snapshot_line_fn on_snapshots; /* NULL: snapshots are rejected */
	void *on_snapshots_arg;
	/* Only while the coordinator is a standby. */
	/* where API clients are proxied to; NULL: this coordinator is active */
	const struct handover *handover;
	struct evconnlistener *local[2]; /* api.listen and api.socket */
};

/* ---- handover.c */
void handover_begin(struct visitor *v);
/* The other coordinator has not accepted V in time. */
void handover_timed_out(struct visitor *v);
/* Whether the door at the other end of FAR shows the key PIN or NEXT_PIN. */
bool handover_is_partner(struct bufferevent *far, const char *pin, const char *next_pin);
/* A TLS client for the door of another coordinator. It is not connected yet. */
struct bufferevent *handover_client(struct loop *loop);
/* Whether LINE is a response to a preface, and accepts it. */
bool handover_is_accepted(const char *line, size_t size_bytes);

/* ---- snapshot_link.c */
/* V is another coordinator, which sends a line of snapshots next. */
void snapshot_link_receive(struct visitor *v);

#endif
