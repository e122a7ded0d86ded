// SPDX-License-Identifier: MIT
/* What a user can do about a reason, for quorate-monitors(5) and docs/reference/reasons.md. */
#ifndef TESTS_UNIT_REASON_REMEDIES_H
#define TESTS_UNIT_REASON_REMEDIES_H

#include "quorate/reason.h"

#define IF_LARGE_HELLO                                                                             \
	". If the check passes with request.post_quantum: false, the server or its path cannot "   \
	"take a large ClientHello, and browsers fail too"

// clang-format off
static const char *const reason_remedies[REASON_COUNT] = {
	[REASON_DNS_NXDOMAIN] = "Check the spelling, the DNS record, and whether the domain has expired. A private name needs a probe that uses your own name servers. If the name must not exist, set expect.rcode: [NXDOMAIN]",
	[REASON_DNS_NO_ADDRESS] = "Add the missing A or AAAA record, or change request.family",
	[REASON_DNS_SERVFAIL] = "The domain's name servers are often down or misconfigured, or its DNSSEC signatures have expired. Compare 'dig NAME' with 'dig +cd NAME', which skips DNSSEC",
	[REASON_DNS_REFUSED] = "The server is not responsible for the zone, or does not serve the probe's address. Check the NS records and its access list",
	[REASON_DNS_TIMEOUT] = "Check the domain's name servers. If only one region fails, run 'quorate-probe doctor' on its probe",
	[REASON_DNS_BAD_RESPONSE] = "Something between probe and name server alters the responses",
	[REASON_DNS_FORBIDDEN_ADDRESS] = "The target redirects there by mistake, or somebody tries to reach your network. If the address is meant to be checked, allow it in the probes' configuration",
	[REASON_DNS_UNREACHABLE] = "Check that the name server is running, and that no firewall blocks port 53",
	[REASON_DNS_TRUNCATED] = "Open port 53 of the name server for TCP as well",
	[REASON_L3_NO_ROUTE] = "A router has no route to the target's network. The alert names it; contact the operator of that network",
	[REASON_L3_HOST_UNREACHABLE] = "The last router cannot reach the host. Check that the host is running, and still has this address",
	[REASON_L3_PROHIBITED] = "Allow the probes in the firewall that the alert names. 'quorate probe list' shows their addresses",
	[REASON_L3_NO_REPLY] = "The host is down, or a firewall drops pings, as many cloud providers do by default. Allow ICMP, or check a TCP port instead",
	[REASON_L3_LOSS] = "Compare the regions with 'quorate monitor regions NAME'. Loss from all of them is near the target",
	[REASON_UDP_REFUSED] = "Check that the service is running. For HTTP/3, the server must listen for QUIC, as with 'listen 443 quic' in nginx",
	[REASON_UDP_NO_ANSWER] = "The host is down, a firewall drops UDP, or the service ignores this request. For HTTP/3, open UDP port 443 beside the TCP port",
	[REASON_TCP_REFUSED] = "The host responds, but nothing listens on the port, or a firewall rejects it. Check that the service is running, and does not listen only on localhost",
	[REASON_TCP_TIMEOUT] = "The host is down, or a firewall drops the packets. 'quorate alert show CASE' shows where connections stop. If only the probes fail, allow their addresses, also in fail2ban",
	[REASON_TCP_RESET] = "The server has crashed or is overloaded, or a firewall or load balancer ends the connection. See their logs" IF_LARGE_HELLO,
	[REASON_TCP_CLOSED_EARLY] = "A proxy often accepts the connection although the service behind it is down. Check that service, and its limit of connections" IF_LARGE_HELLO,
	[REASON_TCP_SERVICE_REFUSED] = "It may be overloaded, or its list of blocked networks has the probe's address",
	[REASON_TLS_HANDSHAKE] = "Try 'openssl s_client -connect HOST:PORT -servername HOST', and see the server's log" IF_LARGE_HELLO,
	[REASON_TLS_TIMEOUT] = "The port accepts connections, but the server is frozen or overloaded, or the path drops large packets (MTU)" IF_LARGE_HELLO,
	[REASON_TLS_NOT_TLS] = "Check the port and the scheme. A mail or database server may need request.starttls",
	[REASON_TLS_OLD_VERSION] = "Enable TLS 1.2 or newer on the server",
	[REASON_TLS_CLIENT_CERTIFICATE] = "Set request.client_certificate to a certificate that the server accepts",
	[REASON_TLS_ALERT] = "The server often has no certificate for this name. Check its virtual hosts, or set request.server_name" IF_LARGE_HELLO,
	[REASON_TLS_CLOSED_EARLY] = "A load balancer may have no server behind it, or none for this name" IF_LARGE_HELLO,
	[REASON_TLS_EXPIRED] = "Renew the SSL certificate, and let the server load the new one",
	[REASON_TLS_WRONG_NAME] = "Get a certificate that lists this name. If the certificate is somebody else's, check the DNS record and the server's virtual hosts",
	[REASON_TLS_SELF_SIGNED] = "Use a certificate of a known issuer, add this one to the CA certificates of each probe's host, or set request.verify: false",
	[REASON_TLS_UNKNOWN_ISSUER] = "Add the private CA to the CA certificates of each probe's host",
	[REASON_TLS_INCOMPLETE_CHAIN] = "Configure the intermediate certificate on the server, for example with fullchain.pem instead of cert.pem. Browsers may hide this fault, but other clients fail",
	[REASON_TLS_WEAK] = "Replace the certificate that has an RSA key below 2048 bits, another key below 224 bits, or a signature with SHA-1 or MD5",
	[REASON_TLS_REVOKED] = "Its issuer has revoked the certificate: get another one",
	[REASON_TLS_EXPIRES_SOON] = "Renew the certificate, or repair its automatic renewal, and reload the server. expect.certificate_days has the thresholds",
	[REASON_HTTP_STATUS] = "For 502, 503 or 504, check the application behind the proxy or load balancer. For 401, 403 or 429, check the credentials, and allow the probes in the firewall. If the status is correct, add it to expect.status",
	[REASON_HTTP_NO_RESPONSE] = "The application may have crashed during the request, or a rule of the server drops it. See the server's log",
	[REASON_HTTP_TIMEOUT] = "The server accepted the connection, but is overloaded or waits for a database or another service. If the page is always this slow, raise timeout",
	[REASON_HTTP_TOO_MANY_REDIRECTS] = "Check the URL at which the redirects end, or raise expect.follow",
	[REASON_HTTP_REDIRECT_LOOP] = "A proxy and the application often disagree on http and https, or on www. If the site needs a cookie, set request.cookies: true",
	[REASON_HTTP_LEFT_HOST] = "Make the final URL the target, and name the first server in request.connect_to. To check only the redirect, set expect.follow: false",
	[REASON_HTTP_CHALLENGE] = "Exempt the probes' addresses, or a secret header, in the web application firewall",
	[REASON_CONTENT_MISSING] = "'quorate alert show CASE' has the beginning of the page. If JavaScript adds the text, use a browser check. If the URL redirects, set expect.follow",
	[REASON_CONTENT_JSON] = "The alert has the value that was found. Repair the service, or correct expect.json",
	[REASON_SLOW_RESPONSE] = "'quorate explain MONITOR' shows each region's times. If only distant regions are slow, raise expect.response_time",
	[REASON_DOMAIN_EXPIRES] = "Renew the domain at its registrar",
	[REASON_HEARTBEAT_MISSING] = "Check that the job has run, and can reach its URL. If it is only late, raise expect.grace",
	[REASON_HEARTBEAT_FAILED] = "The job has reported a failure. See its own log",
	[REASON_INTERNAL_PERMISSION] = "'quorate-probe doctor' says what to set, usually for pings",
	[REASON_INTERNAL_POLICY] = "The probe's configuration does not allow it: allow, ports, types or methods in probe.yml",
	[REASON_INTERNAL_UNSUPPORTED] = "Upgrade the probe",
	[REASON_INTERNAL_OVERLOAD] = "The probe's machine is overloaded or was frozen: give it fewer monitors or more processor time",
	[REASON_INTERNAL_CLOCK] = "Enable clock synchronization on the probe's machine",
	[REASON_INTERNAL_SELF_TEST] = "Its anchors or its control query fail: check the probe's own network",
	[REASON_INTERNAL_NETWORK] = "The target often has only IPv6 addresses, and the probe has no IPv6. Use probes that have it",
};
// clang-format on

#endif
