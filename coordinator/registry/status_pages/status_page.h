// SPDX-License-Identifier: MIT
/*
 * The definition of a status page: the monitors of an organization that it shows, under names that
 * customers know, and its notices. The state shown for a monitor is measured, and the definition
 * cannot override it.
 */
#ifndef QUORATE_REGISTRY_STATUS_PAGE_H
#define QUORATE_REGISTRY_STATUS_PAGE_H

#include "coordinator/registry/coverage.h"
#include "coordinator/registry/object.h"
#include "coordinator/registry/status_pages/status_notice.h"

#define STATUS_PAGES_OWN_MAX  20 /* of one organization */
#define STATUS_COMPONENTS_MAX 30
#define STATUS_LINKS_MAX      10
#define STATUS_ORIGINS_MAX    10
#define STATUS_ADDRESS_BYTES  16 /* random, of a private page */

struct status_link {
	char *text, *url;
};

struct status_component {
	char *name;
	char *group; /* NULL: it is in none */
	/* Selects the component's monitors. Its `organization` is unset, because the page's
	 * organization always applies. */
	struct coverage about;
	bool show_response_time;
	int64_t covers;                     /* number of monitors, in API responses only */
	struct strings other_organizations; /* in responses of the API only */
};

struct status_page {
	struct id id;
	char *name, *organization;
	char *title;            /* NULL: that of the organization */
	char *host;             /* the page's dedicated host name; NULL: none */
	char *logo;             /* see logo.h; this and the next three may be NULL */
	char *color;            /* "#rrggbb" */
	char *home;             /* a URL */
	char *contact;          /* a URL, an email address or other text */
	char *dark_logo, *icon; /* like `logo` */
	struct list links;      /* of struct status_link */
	struct strings embed_origins;
	int language;        /* of language_names; -1: that of the organization */
	char *time_zone;     /* NULL: that of the organization */
	char *email_channel; /* NAME or ORGANIZATION/NAME; NULL: visitors cannot subscribe */
	bool hidden;         /* `private`: reachable only by those who know its URL */
	char *address;       /* SECRET; the unguessable part of a private page's URL */
	/* Of struct status_component, struct status_notice, the oldest first. */
	struct list components, notices;
	struct list incidents; /* of struct status_notice, in input only: they become notices */
	int64_t created_wall_ms;
	char *url;    /* in API responses only */
	char *source; /* see SOURCE_FIELD() */
};
extern const struct schema status_page_schema;

/* Whether TEXT is an http or https URL. */
bool status_is_url(const char *text);
/* Whether PAGE shows M as a part of COMPONENT. */
bool status_component_has(const struct status_page *page, const struct status_component *component,
	const struct monitor *m);

#endif
