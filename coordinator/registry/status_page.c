// SPDX-License-Identifier: MIT
#include "coordinator/registry/status_page.h"

#include "coordinator/registry/internal.h"
#include "coordinator/registry/logo.h"
#include "proto/base/mem.h"
#include "proto/base/rand.h"
#include "proto/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define NAME_MAX_TEXT  80
#define TEXT_MAX_BYTES 1000

/* Names stand in addresses. */
static int check_name(const void *value, const char **why)
{
	const char *name = *(char *const *)value;

	*why = "lower-case letters, digits and '-', beginning with a letter or digit";
	if (name[0] == '-')
		return -1;
	for (; *name; name++)
		if (!islower((unsigned char)*name) && !isdigit((unsigned char)*name) &&
			*name != '-')
			return -1;
	return 0;
}

static int check_host(const void *value, const char **why)
{
	const char *host = *(char *const *)value;
	bool has_letter = false;

	*why = "a host name in lower case, such as status.example.com, without a port";
	if (!host)
		return 0;
	if (!strchr(host, '.') || host[0] == '.' || host[strlen(host) - 1] == '.')
		return -1;
	for (; *host; host++) {
		has_letter |= islower((unsigned char)*host) != 0;
		if (!islower((unsigned char)*host) && !isdigit((unsigned char)*host) &&
			!strchr(".-", *host))
			return -1;
	}
	return has_letter ? 0 : -1;
}

static int check_color(const void *value, const char **why)
{
	const char *color = *(char *const *)value;

	*why = "'#' and six hexadecimal digits, such as \"#0b5fff\"";
	return !color || (color[0] == '#' && strspn(color + 1, "0123456789abcdefABCDEF") == 6 &&
				 !color[7])
		       ? 0
		       : -1;
}

bool status_is_url(const char *text)
{
	size_t n = strncmp(text, "https://", 8) == 0 ? 8 : strncmp(text, "http://", 7) == 0 ? 7 : 0;

	return n > 0 && !strchr("/?#", text[n]) && !strpbrk(text, " \t\r\n\"<>");
}

static int check_home(const void *value, const char **why)
{
	const char *url = *(char *const *)value;

	*why = "an http or https URL, such as https://www.example.com/";
	return !url || status_is_url(url) ? 0 : -1;
}

// clang-format off
#define OF(member) offsetof(struct status_component, member)
static const struct field component_fields[] = {
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = NAME_MAX_TEXT,
	 .doc = "What customers call it."},
	{.name = "monitors", .type = FIELD_STRINGS, .offset = OF(about.monitors), .max = COVERAGE_NAMES_MAX,
	 .doc = "These monitors, by name, external_id or id."},
	{.name = "services", .type = FIELD_STRINGS, .offset = OF(about.services), .max = COVERAGE_NAMES_MAX,
	 .doc = "The monitors of these services."},
	{.name = "labels", .type = FIELD_PAIRS, .offset = OF(about.labels), .max = LABELS_MAX,
	 .doc = "The monitors that have all of these labels."},
	{.name = "covers", .type = FIELD_INT, .offset = OF(covers), .flags = FIELD_READONLY, .doc = "How many monitors it is."},
};
#undef OF
static const struct schema component_schema = {.name = "component",
	.fields = component_fields, .n_fields = ARRAY_LEN(component_fields), .size_bytes = sizeof(struct status_component)};

#define OF(member) offsetof(struct status_text, member)
static const struct field text_fields[] = {
	{.name = "at", .type = FIELD_TIME, .offset = OF(at_wall_ms), .flags = FIELD_REQUIRED, .doc = "When it was written."},
	{.name = "text", .type = FIELD_STRING, .offset = OF(text), .flags = FIELD_REQUIRED, .min = 1, .max = TEXT_MAX_BYTES,
	 .doc = "Plain text."},
};
#undef OF
static const struct schema text_schema = {.name = "status_text",
	.fields = text_fields, .n_fields = ARRAY_LEN(text_fields), .size_bytes = sizeof(struct status_text)};

#define OF(member) offsetof(struct status_notice, member)
static const struct field notice_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_REQUIRED, .doc = "Made by the coordinator."},
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .flags = FIELD_REQUIRED, .min = 1, .max = NAME_MAX_TEXT,
	 .doc = "What is wrong, for customers."},
	{.name = "texts", .type = FIELD_LIST, .offset = OF(texts), .sub = &text_schema, .max = STATUS_TEXTS_MAX,
	 .doc = "What people wrote, the oldest first."},
	{.name = "ended_at", .type = FIELD_TIME, .offset = OF(ended_wall_ms), .doc = "When somebody said that it is over."},
};
#undef OF
static const struct schema notice_schema = {.name = "notice",
	.fields = notice_fields, .n_fields = ARRAY_LEN(notice_fields), .size_bytes = sizeof(struct status_notice)};

#define OF(member) offsetof(struct status_page, member)
static const struct field page_fields[] = {
	{.name = "id", .type = FIELD_ID, .offset = OF(id), .flags = FIELD_READONLY, .doc = "Made by the coordinator."},
	{.name = "name", .type = FIELD_STRING, .offset = OF(name), .flags = FIELD_REQUIRED, .min = 1, .max = 64, .check = check_name,
	 .doc = "Unique name, which stands in the address."},
	{.name = "organization", .type = FIELD_STRING, .offset = OF(organization), .min = 1, .max = ORGANIZATION_MAX_BYTES,
	 .check = organization_check, .doc = "Whose monitors it shows. Its language and its time zone are those of the page."},
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .min = 1, .max = NAME_MAX_TEXT,
	 .doc = "Its heading; the default is the title of the organization."},
	{.name = "host", .type = FIELD_STRING, .offset = OF(host), .min = 1, .max = 253, .check = check_host,
	 .doc = "A host name of its own, such as status.example.com. Only an operator sets it."},
	{.name = "logo", .type = FIELD_STRING, .offset = OF(logo), .min = 1, .max = LOGO_URL_MAX_BYTES, .check = logo_check,
	 .doc = "A PNG, JPEG, GIF or WebP image of at most 32 KiB, as a data URL: data:image/png;base64,..."},
	{.name = "color", .type = FIELD_STRING, .offset = OF(color), .check = check_color,
	 .doc = "The color of the bar with the logo and the title, such as #0b5fff."},
	{.name = "home", .type = FIELD_STRING, .offset = OF(home), .min = 1, .max = 200, .check = check_home,
	 .doc = "The URL that the logo and the title link to."},
	{.name = "contact", .type = FIELD_STRING, .offset = OF(contact), .min = 1, .max = 120,
	 .doc = "How visitors reach support: a URL, an email address, or text such as a phone number."},
	{.name = "email_channel", .type = FIELD_STRING, .offset = OF(email_channel), .min = 1, .max = 200,
	 .doc = "Lets visitors subscribe by email through this channel: ORGANIZATION/NAME, or NAME for one in coordinator.yml."},
	{.name = "private", .type = FIELD_BOOL, .offset = OF(hidden), .fallback = "false",
	 .doc = "Its address cannot be guessed."},
	{.name = "address", .type = FIELD_STRING, .offset = OF(address), .flags = FIELD_SECRET | FIELD_WIRE, .max = 64,
	 .doc = "The secret part of the address."},
	{.name = "components", .type = FIELD_LIST, .offset = OF(components), .sub = &component_schema, .max = STATUS_COMPONENTS_MAX,
	 .doc = "What stands on the page, in this order."},
	{.name = "notices", .type = FIELD_LIST, .offset = OF(notices), .sub = &notice_schema, .flags = FIELD_READONLY,
	 .max = STATUS_NOTICES_MAX, .doc = "What people have written beside the measured states, the oldest first."},
	{.name = "url", .type = FIELD_STRING, .offset = OF(url), .flags = FIELD_READONLY, .doc = "Where customers see it."},
	{.name = "created_at", .type = FIELD_TIME, .offset = OF(created_wall_ms), .flags = FIELD_READONLY, .doc = "When it was made."},
	SOURCE_FIELD(offsetof(struct status_page, source)),
};
#undef OF
const struct schema status_page_schema = {.name = "status_page",
	.fields = page_fields, .n_fields = ARRAY_LEN(page_fields), .size_bytes = sizeof(struct status_page)};

#define OF(member) offsetof(struct status_note, member)
static const struct field note_fields[] = {
	{.name = "title", .type = FIELD_STRING, .offset = OF(title), .flags = FIELD_REQUIRED, .min = 1, .max = NAME_MAX_TEXT,
	 .doc = "What is wrong, for customers. A notice that is not over and has this title gets the text."},
	{.name = "text", .type = FIELD_STRING, .offset = OF(text), .flags = FIELD_REQUIRED, .min = 1, .max = TEXT_MAX_BYTES,
	 .doc = "What is affected, what to do meanwhile, and when there will be news. Plain text."},
	{.name = "ended", .type = FIELD_BOOL, .offset = OF(ended), .fallback = "false", .doc = "It is over."},
};
#undef OF
const struct schema status_note_schema = {.name = "status_note",
	.fields = note_fields, .n_fields = ARRAY_LEN(note_fields), .size_bytes = sizeof(struct status_note)};
// clang-format on

/* The coverage of COMPONENT within the organization of PAGE; both own its parts. */
static struct coverage within(
	const struct status_page *page, const struct status_component *component)
{
	struct coverage about = component->about;

	about.organization = page->organization;
	return about;
}

bool status_component_has(const struct status_page *page, const struct status_component *component,
	const struct monitor *m)
{
	struct coverage about = within(page, component);

	return coverage_has(&about, m);
}

static void check_component(struct registry *r, const struct status_page *page, size_t i,
	const char *scope, struct problems *p)
{
	const struct status_component *component =
		(struct status_component *)page->components.item + i;
	struct coverage about = within(page, component);
	struct problems own = {0};
	char path[32];

	snprintf(path, sizeof(path), "components[%zu]", i);
	if (about.monitors.n + about.services.n + about.labels.n == 0)
		problems_add_at(p, path, "monitors",
			"missing: what '%.80s' is; accepted: monitors, services or labels",
			component->name);
	else
		coverage_check(r, &about, scope, &own);
	for (size_t k = 0; k < own.n; k++)
		problems_add_at(p, path, own.item[k].path, "%s", own.item[k].message);
}

static void check_components(
	struct registry *r, struct status_page *page, const char *scope, struct problems *p)
{
	if (page->components.n == 0)
		problems_add(p, "components",
			"missing: what stands on the page, for example {name: Shop, services: "
			"shop}; customers see nothing else");
	for (size_t i = 0; i < page->components.n; i++)
		check_component(r, page, i, scope, p);
}

/* The host decides what every visitor of it gets, so only those who manage what all organizations share may set it. */
static void check_host_is_free(const struct draft *d, struct problems *p)
{
	const struct status_page *page = d->object, *old = d->old;

	if (!page->host || (old && text_same(old->host, page->host)))
		return;
	if (d->scope)
		problems_add(p, "host", "only a key for all organizations may set it");
	OBJECTS_FOREACH (d->registry, &status_page_type, const struct status_page, other)
		if (text_same(other->host, page->host))
			problems_add(
				p, "host", "'%.200s' belongs to another status page", page->host);
}

/* A page keeps its address and its notices when its settings are replaced. */
static void keep(struct status_page *page, const struct status_page *old)
{
	if (old) {
		struct status_page *copy = object_copy(&status_page_type, old);
		struct list written = page->notices;

		page->notices = copy->notices;
		copy->notices = written;
		object_free(&status_page_type, copy);
		mem_set(&page->address, old->address);
	}
	if (!page->address) {
		page->address = mem_alloc(2 * STATUS_ADDRESS_BYTES + 1);
		rand_hex(page->address, STATUS_ADDRESS_BYTES);
	}
}

static void check(const struct draft *d, struct problems *p)
{
	const struct status_page *old = d->old;
	struct status_page *page = d->object;

	if (!page->organization && !old && d->scope && scope_is_wide(d->scope)) {
		problems_add(p, "organization", "missing; this key is for several organizations");
		return;
	}
	if (!page->organization)
		mem_set(&page->organization, old        ? old->organization
					     : d->scope ? d->scope
							: ORGANIZATION_DEFAULT);
	if (!registry_sees(d->scope, page->organization))
		return; /* refused for every kind */
	registry_check_organization(d->registry, "organization", page->organization, p);
	check_host_is_free(d, p);
	check_components(d->registry, page, d->scope, p);
	keep(page, old);
}

static void applied(struct registry *r, void *page, bool removed)
{
	registry_tell(r, removed ? REMOVED_STATUS_PAGE : CHANGED_STATUS_PAGE, page);
}

const struct object_type status_page_type = {
	.kind = STORE_STATUS_PAGE,
	.noun = "status page",
	.plural = "status pages",
	.schema = &status_page_schema,
	.size_bytes = sizeof(struct status_page),
	.owner = offsetof(struct status_page, organization),
	.name = offsetof(struct status_page, name),
	.created = offsetof(struct status_page, created_wall_ms),
	.sorted = true,
	.pins_owner = true,
	.most = STATUS_PAGES_OWN_MAX,
	.quota = "status_pages",
	.check = check,
	.applied = applied,
	.list = "status_pages",
	.source = offsetof(struct status_page, source),
};
