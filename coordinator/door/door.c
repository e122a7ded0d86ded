// SPDX-License-Identifier: MIT
/*
 * The door's listener, which decides which connections are admitted. A connection is a stranger
 * until it has presented a valid token. At the connection limit, the stranger that has waited
 * longest is dropped; links of probes never are.
 */
#include "coordinator/door/internal.h"

#include "coordinator/door/acme.h"
#include "coordinator/door/client_network.h"
#include "coordinator/door/handover.h"

#include "proto/base/descriptors.h"
#include "proto/base/log.h"
#include "proto/base/mem.h"
#include "proto/base/unix_socket.h"
#include "proto/link/thin_stream.h"

#include <ctype.h>
#include <event2/listener.h>
#include <event2/util.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>
#include <utlist.h>

#define RESUME_MS      1000
#define LISTEN_BACKLOG 512

/*
 * TCP keep-alive: an idle peer is probed after 15 s, and dropped 30 s after its last packet.
 */
#define KEEPALIVE_IDLE_S     15
#define KEEPALIVE_INTERVAL_S 5
#define KEEPALIVE_PROBES     3
#define USER_TIMEOUT_MS      30000

#define DOOR_END_NAME(e, name) name,
const char *const door_end_names[] = {DOOR_ENDS(DOOR_END_NAME) NULL};

static void handshake_turn_cb(void *arg)
{
	struct door *d = arg;
	struct visitor *v;

	d->handshakes_left = HANDSHAKES_PER_TURN;
	DL_FOREACH (d->visitors, v)
		if (v->queued && d->handshakes_left > 0)
			visitor_begin_handshake(v);
}

/* ---- accepting */

static bool is_stranger(const struct visitor *v)
{
	return v->phase < VISITOR_JOINING || v->phase == VISITOR_LEAVING;
}

/*
 * Links are not counted, since all probes of a region may share one address. Reverse proxies that
 * have not sent their PROXY header yet are not counted either.
 */
int64_t door_count_from(const struct door *d, const struct in6_addr *address)
{
	const struct in6_addr place = client_network(address);
	const struct visitor *v;
	struct in6_addr other;
	int64_t n = 0;

	DL_FOREACH (d->visitors, v) {
		if (v->phase == VISITOR_LINKED || v->phase == VISITOR_JOINING || v->front)
			continue;
		other = client_network(&v->address);
		n += memcmp(&place, &other, sizeof(place)) == 0;
	}
	return n;
}

static bool lacks_descriptors(enum descriptor_use use)
{
	if (!descriptors_are_short(use))
		return false;
	if (log_ratelimit("door.accept", 60000) >= 0)
		log_error("door.accept_failed detail=\"few file descriptors are left; "
			  "raise their limit (LimitNOFILE), or lower door.connections\"");
	return true;
}

static bool make_room(struct door *d, const struct in6_addr *address, bool front)
{
	const struct coordinator_conf *conf = &d->c->conf;
	struct visitor *v;

	if (!front && door_count_from(d, address) >= conf->door_per_address)
		return false;
	if ((int64_t)(d->counts.strangers + d->counts.links + d->counts.api) <
			conf->door_connections &&
		!lacks_descriptors(DESCRIPTOR_FOR_STRANGER))
		return true;
	DL_FOREACH (d->visitors, v) {
		if (is_stranger(v)) {
			visitor_end(v, DOOR_END_FULL);
			return true;
		}
	}
	return false;
}

static void set_options(int fd)
{
	const struct {
		int level, name, value;
	} options[] = {
		{SOL_SOCKET, SO_KEEPALIVE, 1},
		{IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_IDLE_S},
		{IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_INTERVAL_S},
		{IPPROTO_TCP, TCP_KEEPCNT, KEEPALIVE_PROBES},
		{IPPROTO_TCP, TCP_USER_TIMEOUT, USER_TIMEOUT_MS},
		{IPPROTO_TCP, TCP_NODELAY, 1},
	};

	for (size_t i = 0; i < ARRAY_LEN(options); i++)
		(void)setsockopt(fd, options[i].level, options[i].name, &options[i].value,
			sizeof(options[i].value));
	thin_stream_begin(fd);
}

static struct in6_addr address_of(const struct sockaddr *peer)
{
	const struct sockaddr_in *v4 = (const void *)peer;
	struct in6_addr address = {.s6_addr = {[10] = 0xff, [11] = 0xff}};

	if (peer->sa_family == AF_INET6)
		return ((const struct sockaddr_in6 *)(const void *)peer)->sin6_addr;
	memcpy(&address.s6_addr[12], &v4->sin_addr, 4);
	return address;
}

static void accept_cb(
	struct evconnlistener *listener, int fd, struct sockaddr *peer, int size UNUSED, void *arg)
{
	struct door *d = arg;
	struct in6_addr address = address_of(peer);
	bool front = networks_have(&d->c->conf.door_proxy_from, &address);

	d->counts.accepted++;
	if (!make_room(d, &address, front)) {
		d->counts.ended[DOOR_END_FULL]++;
		if (log_ratelimit("door.full", 60000) >= 0)
			log_warning("door.full strangers=%zu links=%zu api=%zu",
				d->counts.strangers, d->counts.links, d->counts.api);
		close(fd);
		return;
	}
	set_options(fd);
	visitor_new(d, fd, &address, front)->at_former_port = listener != d->listener;
}

/*
 * The usual cause is a shortage of file descriptors. Without a pause the loop would spin on the
 * listener.
 */
static void accept_error_cb(struct evconnlistener *listener, void *arg)
{
	struct door *d = arg;

	if (log_ratelimit("door.accept", 60000) >= 0)
		log_errno("door.accept_failed");
	evconnlistener_disable(listener);
	timer_set(&d->resume, RESUME_MS);
}

static void resume_cb(void *arg)
{
	struct door *d = arg;

	evconnlistener_enable(d->listener);
	for (size_t i = 0; i < ARRAY_LEN(d->former); i++)
		if (d->former[i].listener)
			evconnlistener_enable(d->former[i].listener);
	for (size_t i = 0; i < ARRAY_LEN(d->local); i++)
		if (d->local[i])
			evconnlistener_enable(d->local[i]);
}

/* ---- opening */

unsigned door_parse_address(const char *text, struct sockaddr_storage *out)
{
	const char *colon = strrchr(text, ':');
	int size = sizeof(*out);
	char host[INET6_ADDRSTRLEN + 2], *end;
	long port;

	if (!colon || (size_t)(colon - text) >= sizeof(host) || !isdigit((unsigned char)colon[1]))
		return 0;
	memcpy(host, text, (size_t)(colon - text));
	host[colon - text] = '\0';
	port = strtol(colon + 1, &end, 10);
	if (*end || port > 65535)
		return 0;
	if ((host[0] != '[' && strchr(host, ':')) ||
		evutil_parse_sockaddr_port(host, (struct sockaddr *)out, &size) == -1)
		return 0;
	if (out->ss_family == AF_INET6)
		((struct sockaddr_in6 *)out)->sin6_port = htons((uint16_t)port);
	else
		((struct sockaddr_in *)out)->sin_port = htons((uint16_t)port);
	return (unsigned)size;
}

static bool is_any_ipv6(const struct sockaddr_storage *address)
{
	const struct sockaddr_in6 *v6 = (const void *)address;

	return address->ss_family == AF_INET6 && IN6_IS_ADDR_UNSPECIFIED(&v6->sin6_addr);
}

/* [::] means both families, whatever net.ipv6.bindv6only says, and IPv4 in a kernel without IPv6.
 * Returns the bound socket, or -1 and errno. */
static int bind_socket(const struct sockaddr_storage *address, socklen_t size)
{
	const int type = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, on = 1, off = 0;
	const struct sockaddr_in any = {.sin_family = AF_INET,
		.sin_port = ((const struct sockaddr_in6 *)(const void *)address)->sin6_port};
	const void *at = address;
	int fd = socket(address->ss_family, type, 0);

	if (fd == -1 && errno == EAFNOSUPPORT && is_any_ipv6(address)) {
		log_info("door.ipv4_only detail=\"this machine has no IPv6\"");
		fd = socket(AF_INET, type, 0);
		at = &any;
		size = sizeof(any);
	} else if (fd != -1 && is_any_ipv6(address)) {
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
	}
	if (fd == -1)
		return -1;
	(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	if (bind(fd, at, size) == 0)
		return fd;
	int error = errno;
	close(fd);
	errno = error;
	return -1;
}

struct evconnlistener *door_listen(struct door *d, const char *text)
{
	struct sockaddr_storage address;
	struct evconnlistener *listener = NULL;
	socklen_t size = door_parse_address(text, &address);
	int fd = size > 0 ? bind_socket(&address, size) : -1;

	if (fd != -1)
		listener = evconnlistener_new(loop_base(d->c->loop), accept_cb, d,
			LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC, LISTEN_BACKLOG, fd);
	if (!listener) {
		log_errno("door.listen_failed address=%s%s", log_quote(text),
			errno == EACCES ? " detail=\"ports below 1024 need the drop-in "
					  "/usr/share/quorate-coordinator/port-443.conf\""
					: "");
		if (fd != -1)
			close(fd);
		return NULL;
	}
	evconnlistener_set_error_cb(listener, accept_error_cb);
	return listener;
}

static int listen_at(struct door *d, const char *text)
{
	struct sockaddr_in6 bound = {0}; /* the port has the same offset in both families */
	socklen_t bound_size = sizeof(bound);
	const char *colon = strrchr(text, ':');

	if (!colon || !(d->listener = door_listen(d, text)))
		return -1;
	if (getsockname(evconnlistener_get_fd(d->listener), (struct sockaddr *)&bound,
		    &bound_size) == 0)
		d->port = ntohs(bound.sin6_port);
	d->host = mem_strndup(text, (size_t)(colon - text));
	door_set_former_ports(d, &d->c->conf.door_former_ports);
	return 0;
}

/*
 * The door connects to an ipc:// endpoint of its own, whatever address link.report names, since a
 * relay carries the framing of ipc://.
 */
static int open_endpoints(struct door *d)
{
	char *folder = realpath(d->c->conf.state_dir, NULL), *address;
	int rc = 0;

	if (!folder) {
		log_errno("door.state_dir path=%s", log_quote(d->c->conf.state_dir));
		return -1;
	}
	for (int i = 0; i < LINK_STREAM_COUNT && rc == 0; i++) {
		d->endpoint[i] = mem_printf("%s/%s.sock", folder, link_stream_names[i]);
		address = mem_printf("ipc://%s", d->endpoint[i]);
		rc = fleet_listen(d->c->fleet, (enum link_stream)i, address);
		free(address);
	}
	free(folder);
	return rc;
}

/* Ends every connection of the probe, and so its session, counted as WHY. */
static void disconnect_probe(struct door *d, uint32_t probe_key, enum door_end why)
{
	struct visitor *v, *next;

	DL_FOREACH_SAFE (d->visitors, v, next)
		if (v->probe_key == probe_key)
			visitor_end(v, why);
}

static void on_registry(void *arg, enum registry_change change, void *object)
{
	struct door *d = arg;
	const struct probe *probe = object;
	struct visitor *v, *next;

	if (change == REMOVED_PROBE)
		disconnect_probe(d, probe->key, DOOR_END_CUT);
	if (change != CHANGED_PROBE)
		return;
	DL_FOREACH_SAFE (d->visitors, v, next)
		if (v->probe_key == probe->key &&
			(!probe->token_hash || strcmp(v->token_hash, probe->token_hash) != 0))
			visitor_end(v, DOOR_END_CUT);
}

/* Reads nothing from the probe for WAIT_MS. */
static void hold_hook(void *arg, uint32_t probe_key, int64_t wait_ms)
{
	const struct door *d = arg;
	struct visitor *v;

	DL_FOREACH (d->visitors, v)
		if (v->phase == VISITOR_LINKED && v->probe_key == probe_key)
			link_hold(v, wait_ms);
}

static void cut_silent_hook(void *arg, uint32_t key)
{
	disconnect_probe(arg, key, DOOR_END_SILENT);
}

bool door_probe_uses_ca(const struct door *d, uint32_t probe_key)
{
	const struct visitor *v;

	DL_FOREACH (d->visitors, v)
		if (v->phase == VISITOR_LINKED && v->probe_key == probe_key && v->sees_public)
			return true;
	return false;
}

/* A probe that verifies against a CA has no use for pins, and would complain about them. */
static size_t pins_hook(void *arg, uint32_t probe_key, char *pins[FLEET_PINS])
{
	return door_probe_uses_ca(arg, probe_key) ? 0 : door_pins(arg, pins);
}

static struct door *door_new(struct coordinator *c)
{
	struct door *d = mem_alloc(sizeof(*d));

	d->c = c;
	d->api_path = mem_strdup(c->conf.api_socket);
	d->handshakes_left = HANDSHAKES_PER_TURN;
	timer_init(&d->resume, c->loop, resume_cb, d);
	timer_init(&d->turn, c->loop, handshake_turn_cb, d);
	public_certificate_start(d);
	return d;
}

int door_open(struct door **out, struct coordinator *c)
{
	struct door *d;

	*out = NULL;
	if (!c->conf.door_listen)
		return 0;
	d = door_new(c);
	if (door_tls_load_own(&d->tls, &c->conf) == -1 || open_endpoints(d) == -1 ||
		listen_at(d, c->conf.door_listen) == -1) {
		door_close(d);
		return -1;
	}
	door_acme_configure(d, &c->conf);
	registry_listen(c->registry, on_registry, d);
	fleet_set_wire(c->fleet, &(struct fleet_wire){.hold = hold_hook,
					 .cut_silent = cut_silent_hook,
					 .pins = pins_hook,
					 .arg = d});
	log_info("door.opened listen=%s port=%d pin=%s", log_quote(c->conf.door_listen), d->port,
		log_quote(d->tls.pin));
	*out = d;
	return 0;
}

/* ---- standby mode */

static void accept_local_cb(struct evconnlistener *listener UNUSED, int fd,
	struct sockaddr *peer UNUSED, int size UNUSED, void *arg)
{
	if (lacks_descriptors(DESCRIPTOR_FOR_CLIENT))
		close(fd);
	else
		visitor_new_local(arg, fd);
}

static struct evconnlistener *listen_locally(struct door *d, const void *address, unsigned size)
{
	struct evconnlistener *listener =
		evconnlistener_new_bind(loop_base(d->c->loop), accept_local_cb, d,
			LEV_OPT_CLOSE_ON_FREE | LEV_OPT_CLOSE_ON_EXEC | LEV_OPT_REUSEABLE,
			LISTEN_BACKLOG, address, (int)size);

	if (listener)
		evconnlistener_set_error_cb(listener, accept_error_cb);
	return listener;
}

/* Opens the API's local listeners: api.listen and api.socket. */
static int listen_for_api(struct door *d)
{
	const struct coordinator_conf *conf = &d->c->conf;
	struct sockaddr_storage address;
	struct sockaddr_un path;
	mode_t mask;

	if (conf->api_listen && *conf->api_listen) {
		unsigned size = door_parse_address(conf->api_listen, &address);
		d->local[0] = size ? listen_locally(d, &address, size) : NULL;
		if (!d->local[0]) {
			log_errno("api.listen_failed address=%s", log_quote(conf->api_listen));
			return -1;
		}
	}
	if (!*conf->api_socket)
		return 0;
	if (unix_socket_prepare(conf->api_socket, &path) == 0) {
		mask = umask(0117); /* 0660 from the first instant on */
		d->local[1] = listen_locally(d, &path, sizeof(path));
		umask(mask);
	}
	if (!d->local[1])
		log_errno("api.listen_failed path=%s", log_quote(conf->api_socket));
	return d->local[1] ? 0 : -1;
}

int door_open_standby(struct door **out, struct coordinator *c, const struct handover *handover)
{
	struct door *d = door_new(c);

	d->handover = handover;
	if (door_tls_load_own(&d->tls, &c->conf) == -1 || listen_for_api(d) == -1 ||
		listen_at(d, c->conf.door_listen) == -1) {
		door_close(d);
		return -1;
	}
	door_acme_configure(d, &c->conf);
	log_info("door.opened listen=%s port=%d pin=%s standby=1", log_quote(c->conf.door_listen),
		d->port, log_quote(d->tls.pin));
	*out = d;
	return 0;
}

void door_close(struct door *d)
{
	struct visitor *v, *next;

	if (!d)
		return;
	if (d->c->fleet)
		fleet_set_wire(d->c->fleet, &(struct fleet_wire){0});
	if (d->listener)
		evconnlistener_free(d->listener);
	door_set_former_ports(d, &(struct strings){0});
	free(d->host);
	for (size_t i = 0; i < ARRAY_LEN(d->local); i++)
		if (d->local[i])
			evconnlistener_free(d->local[i]);
	DL_FOREACH_SAFE (d->visitors, v, next)
		visitor_end(v, DOOR_END_CLOSED);
	for (int i = 0; i < LINK_STREAM_COUNT; i++)
		free(d->endpoint[i]);
	free(d->api_path);
	timer_clear(&d->resume);
	timer_clear(&d->turn);
	public_certificate_stop(d);
	door_acme_stop(d);
	door_tls_clear(&d->tls);
	free(d);
}

int door_reload(struct door *d, const struct coordinator_conf *conf)
{
	char before[PIN_SIZE];

	if (!d)
		return 0;
	memcpy(before, d->tls.pin, sizeof(before));
	door_set_former_ports(d, &conf->door_former_ports);
	int own = door_tls_load_own(&d->tls, conf), public = public_certificate_load(d, conf);
	door_acme_configure(d, conf);
	if (own == -1 || public == -1)
		return -1;
	if (strcmp(before, d->tls.pin) != 0)
		log_warning(
			"door.pin_changed before=%s now=%s detail=\"probes that pin the old key "
			"cannot connect again\"",
			before, d->tls.pin);
	return 0;
}

/* ---- pins, certificates and counters */

size_t door_pins(const struct door *d, char *pins[DOOR_PINS])
{
	if (!d)
		return 0;
	pins[0] = (char *)(uintptr_t)d->tls.pin;
	pins[1] = (char *)(uintptr_t)d->tls.next_pin;
	return DOOR_PINS;
}

int door_rotate(struct door *d, const struct coordinator_conf *conf)
{
	char before[PIN_SIZE];

	memcpy(before, d->tls.pin, sizeof(before));
	if (own_certificate_rotate(conf) == -1 || door_tls_load_own(&d->tls, conf) == -1)
		return -1;
	log_info("door.rotated before=%s now=%s next=%s", log_quote(before), log_quote(d->tls.pin),
		log_quote(d->tls.next_pin));
	return 0;
}

const char *door_pin(const struct door *d)
{
	return d->tls.pin;
}

const char *door_public_pin(const struct door *d)
{
	if (!d)
		return NULL;
	return d->tls.public ? d->tls.public_pin : door_acme_pin(d);
}

const char *door_certificate_problem(const struct door *d)
{
	return d->public_certificate.problem[0] ? d->public_certificate.problem
						: door_acme_problem(d);
}

char *door_certificate(const struct door *d)
{
	return door_tls_certificate(&d->tls);
}

int door_port(const struct door *d)
{
	return d->port;
}

bool door_client(const struct door *d, const struct sockaddr_un *peer, struct in6_addr *client)
{
	const struct visitor *v;

	if (!d)
		return false;
	DL_FOREACH (d->visitors, v) {
		if (v->phase != VISITOR_API ||
			memcmp(v->far_name, peer->sun_path, sizeof(v->far_name)) != 0)
			continue;
		*client = v->address;
		return true;
	}
	return false;
}

void door_counts(const struct door *d, struct door_counts *out)
{
	*out = d ? d->counts : (struct door_counts){0};
}
