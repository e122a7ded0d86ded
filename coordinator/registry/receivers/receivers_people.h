// SPDX-License-Identifier: MIT
/*
 * People, and the senders through which they are reached. Both are a short way to write channels
 * and groups: each address of a person is a channel NAME.email, NAME.sms or NAME.phone, and the
 * person is the group of these. Routing and delivery see only those.
 */
#ifndef QUORATE_RECEIVERS_PEOPLE_H
#define QUORATE_RECEIVERS_PEOPLE_H

#include "coordinator/registry/receivers/receivers.h"

enum person_way { WAY_EMAIL, WAY_SMS, WAY_PHONE, WAY_COUNT };

struct way {
	const char *type;    /* of channels; also the key of the address in a person */
	const char *sender;  /* the name of the sender that it uses */
	const char *account; /* a channel without this key takes the keys of the sender */
	const char *needs;   /* a key of the sender that only this type requires; NULL: none */
	const char *ignores; /* a key of the sender that is for another type; NULL: none */
	const char *example; /* a valid address */
};
extern const struct way person_ways[WAY_COUNT];

struct receiver_person {
	char *name;
	char *title;              /* NULL: none */
	char *address[WAY_COUNT]; /* NULL: none */
	struct strings channels;  /* further ways, such as a direct chat */
	struct strings formerly;
	bool customer;
};
extern const struct schema receiver_person_schema;

/* The sender of RC that can deliver by WAY; NULL: there is none. */
const json_t *receivers_sender(const struct receivers *rc, const struct way *way);
/* Whether CHANNEL has the type of WAY, and takes its account from the sender. */
bool channel_needs_sender(const json_t *channel, const struct way *way);
/* CHANNEL with the keys that it takes from a sender of RC (may be NULL); a new reference. */
json_t *receivers_complete_channel(const struct receivers *rc, const json_t *channel);
/* The complete channel through which the person NAME is reached at ADDRESS; a new reference. */
json_t *receivers_way_channel(
	const struct receivers *rc, const char *name, const struct way *way, const char *address);
/* The same for an address that PERSON of RC has, with the former names of that channel. */
json_t *person_channel(
	const struct receivers *rc, const struct receiver_person *person, enum person_way way);
/* All channels of RC, complete: those that are written, then those of its people; a new
 * reference. */
json_t *receivers_channels(const struct receivers *rc);

/* NULL: RC has no person NAME. */
const struct receiver_person *person_find(const struct receivers *rc, const char *name);
/* The names of the channels of PERSON. The caller frees the list and its items. */
struct strings person_members(const struct receiver_person *person);
/* Whether NAME is one of the first N people of RC, or the channel for one of their addresses. */
bool people_have_name(const struct receivers *rc, size_t n, const char *name);
/* The present name of the person or way of RC that was called NAME, a new text; NULL: there is
 * none. */
char *people_renamed(const struct receivers *rc, const char *name);
/* The way of NAME, if that is OWNER.email, OWNER.sms or OWNER.phone; otherwise NULL. */
const struct way *way_of(const char *name, const char *owner);

/* Replaces the addresses in PEOPLE, an encoded list (may be NULL), for callers who may not edit
 * them. */
void people_redact(json_t *people);

#endif
