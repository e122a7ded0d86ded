// SPDX-License-Identifier: MIT
/*
 * Finds what many alerts have in common, such as an address or the issuer of their certificates.
 * All functions are pure. They count alerts only, so a caller must decide whether a trait is simply
 * common to all monitors.
 */
#ifndef QUORATE_NOTIFY_TRAITS_H
#define QUORATE_NOTIFY_TRAITS_H

#include "proto/alert.h"

#include <stddef.h>

/* The traits of an alert, the most specific one first. */
enum trait {
	TRAIT_ADDRESS, /* the address that the probes connected to: "192.0.2.10" */
	TRAIT_NETWORK, /* its network: "192.0.2.0/24"; of IPv6 a /48 */
	TRAIT_ISSUER,  /* the issuer of the certificate, if the alert is about the certificate */
	TRAIT_HOST,    /* the end of the target's host name: "example.com" */
	TRAIT_SERVICE, /* the service of the monitor */
	TRAIT_REGION,  /* the only region that sees the problem, while others see none */
	/* The code of the checks' reason: "dns.timeout"; it says how they fail, not where. */
	TRAIT_REASON,
	TRAIT_COUNT
};
extern const char *const trait_names[TRAIT_COUNT + 1];

/* An alert's traits; NULL: it has none of this kind. TRAIT_HOST is the whole host name here. */
struct traits {
	char *text[TRAIT_COUNT];
};
/* Reads the traits of ALERT, a decoded alert. OUT is owned by the caller. */
void traits_read(const struct alert *alert, struct traits *out);
void traits_clear(struct traits *t);
/* The host name in TARGET, as monitors have it: "https://shop.example.com/cart" or
 * "shop.example.com:443". It is "" for an address. The caller frees it. */
char *target_host(const char *target);

/* Something that most of the alerts have in common. */
struct common_trait {
	enum trait trait;
	const char *text; /* borrowed from the traits */
	size_t n;         /* how many alerts have it */
};
#define TRAITS_LEAST   3  /* alerts that must have a trait in common */
#define TRAITS_PERCENT 80 /* of all alerts */
/* Finds what TRAITS_PERCENT of the N alerts have in common, the most specific trait first. Returns
 * how many OUT got. */
size_t traits_common(
	const struct traits *const *all, size_t n, struct common_trait out[TRAIT_COUNT]);

#endif
