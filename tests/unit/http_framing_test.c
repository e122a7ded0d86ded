// SPDX-License-Identifier: MIT
/* The limit of received bytes holds for TLS also on a kernel that does not count them, such as gVisor. */
#include "tests/unit/check_kit.h"
#include "tests/unit/tls_kit.h"

#define CHUNKS 20000 /* 20 MB of framing, and a body below the limit */

long long net_bytes_read(int fd UNUSED)
{
	return 0;
}

static void send_chunks(int fd, void *ctx)
{
	static const char head[] = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
	char text[1024];
	SSL *ssl = SSL_new(ctx);
	SSL_set_fd(ssl, fd);
	bool open = SSL_accept(ssl) == 1 && SSL_read(ssl, text, sizeof(text)) > 0 &&
		    SSL_write(ssl, head, sizeof(head) - 1) > 0;
	int n = snprintf(text, sizeof(text), "1;x=%01000d\r\na\r\n", 0);
	for (int i = 0; open && i < CHUNKS; i++)
		open = SSL_write(ssl, text, n) > 0;
	if (open)
		(void)SSL_write(ssl, "0\r\n\r\n", 5);
	SSL_free(ssl);
}

static void framing_is_limited_without_the_kernels_count(void **state UNUSED)
{
	struct kit kit;
	struct peer peer;
	char target[64];
	struct pki_cert leaf = pki_make("a.test", "DNS:a.test", NULL, -PKI_DAY, 90 * PKI_DAY);
	SSL_CTX *ctx = tls_server(&leaf, NULL);
	kit_open(&kit);
	peer_start(&peer, send_chunks, ctx);
	snprintf(target, sizeof(target), "https://127.0.0.1:%d/", peer.port);
	struct monitor m = kit_monitor(CHECK_HTTP, target, KIT_PATIENT_MS);
	m.request->verify = false;
	assert_reason(kit_run(&kit, m), "http.too_large");
	assert_non_null(strstr(kit.result.detail, "with its framing"));
	peer_stop(&peer);
	kit_close(&kit);
	SSL_CTX_free(ctx);
	pki_free(&leaf);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(framing_is_limited_without_the_kernels_count)};
	signal(SIGPIPE, SIG_IGN);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
