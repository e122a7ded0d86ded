// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/brand.h"

#include "coordinator/statuspages/markup.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static double linear(unsigned long channel)
{
	double c = (double)(channel & 0xff) / 255;

	return c <= 0.04045 ? c / 12.92 : pow((c + 0.055) / 1.055, 2.4);
}

/* By the formula of WCAG 2, the better of black and white has a contrast of at least 4.58 on any color. */
static const char *text_color(const char *background)
{
	unsigned long rgb = strtoul(background + 1, NULL, 16);
	double luminance =
		0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8) + 0.0722 * linear(rgb);

	return (luminance + 0.05) / 0.05 > 1.05 / (luminance + 0.05) ? "#000" : "#fff";
}

const char *brand_style(const struct status_page *page, char out[BRAND_STYLE_SIZE])
{
	out[0] = '\0';
	if (page && page->color)
		snprintf(out, BRAND_STYLE_SIZE, ".b{background:%.7s;color:%s}", page->color,
			text_color(page->color));
	return out;
}

static void open_link(struct buf *out, const char *scheme, const char *target)
{
	markup_put(out, "<a href=\"%s", scheme);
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

	markup_put(out, "<div class=b><p>");
	if (page->home)
		open_link(out, "", page->home);
	if (page->logo)
		markup_between(out, "<img alt=\"\" src=\"", page->logo, "\">");
	markup_put(out, "<bdi>");
	markup_text(out, v->title);
	markup_put(out, "</bdi>%s</p>", page->home ? "</a>" : "");
	if (page->contact)
		put_contact(out, v);
	markup_put(out, "</div>");
}
