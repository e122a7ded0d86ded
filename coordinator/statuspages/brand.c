// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/brand.h"

#include "coordinator/statuspages/markup.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

static double linear(unsigned long channel)
{
	double c = (double)(channel & 0xff) / 255;

	return c <= 0.04045 ? c / 12.92 : pow((c + 0.055) / 1.055, 2.4);
}

/* By the formula of WCAG 2, the better of black and white has a contrast of at least 4.58 on any
 * color. */
const char *brand_text_color(const char *background)
{
	unsigned long rgb = strtoul(background + 1, NULL, 16);
	double luminance =
		0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8) + 0.0722 * linear(rgb);

	return (luminance + 0.05) / 0.05 > 1.05 / (luminance + 0.05) ? "#000" : "#fff";
}

/* The schema has checked the color and the data URLs, so they cannot end a rule. */
void brand_put_style(struct buf *out, const struct status_page *page)
{
	if (page->color)
		markup_put(out, "header{background:%.7s;color:%s;border-color:transparent}",
			page->color, brand_text_color(page->color));
	if (page->logo)
		markup_put(out, ".logo{display:block;content:url(%s)}", page->logo);
	markup_put(out, "@media screen and (prefers-color-scheme:dark){");
	if (page->dark_logo)
		markup_put(out, ".logo{display:block;content:url(%s)}", page->dark_logo);
	/* A dark logo is made for a dark background, which the color need not be. */
	if (page->dark_logo && page->color)
		markup_put(out, "header{background:var(--panel);color:inherit;border-color:%.7s}",
			page->color);
	/* Any other logo keeps the background that it has in light mode. */
	if (!page->dark_logo && !page->color)
		markup_put(out, ".logo{background:#fff;padding:4px 8px;border-radius:6px}");
	markup_put(out, "}\n");
}

/* Other sites may refuse to appear in the frame of an embedded page. */
static void open_link(struct buf *out, const char *scheme, const char *target)
{
	markup_put(out, "<a target=_top href=\"%s", scheme);
	markup_text(out, target);
	markup_put(out, "\">");
}

static void put_contact(struct buf *out, const struct view *v)
{
	const char *contact = v->page->contact;
	bool url = status_is_url(contact),
	     address = !url && strchr(contact, '@') && !strpbrk(contact, " :?");

	markup_put(out, "<span>");
	if (url || address)
		open_link(out, url ? "" : "mailto:", contact);
	markup_text(out, url ? words_of(v)->contact : contact);
	markup_put(out, "%s</span>", url || address ? "</a>" : "");
}

void brand_put(struct buf *out, const struct view *v)
{
	const struct status_page *page = v->page;

	markup_put(out, "<p class=brand>");
	if (page->home)
		open_link(out, "", page->home);
	if (page->logo || page->dark_logo)
		markup_put(out, "<span class=logo aria-hidden=true></span>");
	markup_put(out, "<bdi>");
	markup_text(out, v->title);
	markup_put(out, "</bdi>%s</p>", page->home ? "</a>" : "");
	if (page->contact)
		put_contact(out, v);
}

void brand_put_links(struct buf *out, const struct status_page *page)
{
	const struct status_link *link = page->links.item;

	for (size_t i = 0; i < page->links.n; i++) {
		open_link(out, "", link[i].url);
		markup_between(out, "", link[i].text, "</a>");
	}
}
