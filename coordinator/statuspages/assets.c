// SPDX-License-Identifier: MIT
#include "coordinator/statuspages/assets.h"

#include "coordinator/statuspages/brand.h"
#include "coordinator/statuspages/markup.h"

#include <inttypes.h>
#include <stdio.h>

// clang-format off
static const char status_style[] = {
#embed "assets/page.css" suffix(,)
#embed "assets/incidents.css" suffix(, 0)
};
static const char status_script[] = {
#embed "assets/page.js" suffix(, 0)
};
// clang-format on

void assets_write_style(struct buf *out, const struct view *v)
{
	markup_put(out, "%s", status_style);
	brand_put_style(out, v->page);
}

void assets_write_script(struct buf *out, const struct view *v UNUSED)
{
	markup_put(out, "%s", status_script);
}

/* The default is a pulse line, which claims no state: the file does not change with it. */
void assets_write_icon(struct buf *out, const struct view *v)
{
	const char *color = v->page->color ? v->page->color : "#1f2937";

	markup_put(out, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 64 64\">");
	if (v->page->icon)
		markup_between(
			out, "<image width=\"64\" height=\"64\" href=\"", v->page->icon, "\"/>");
	else
		markup_put(out,
			"<rect width=\"64\" height=\"64\" rx=\"14\" fill=\"%s\"/><path d=\"M10 33h11l7-16 9 30 7-14h10\" fill=\"none\" "
			"stroke=\"%s\" stroke-width=\"6\" stroke-linecap=\"round\" stroke-linejoin=\"round\"/>",
			color, brand_text_color(color));
	markup_put(out, "</svg>\n");
}

const char *assets_version(const struct status_page *page, char out[STATUS_VERSION_SIZE])
{
	static uint64_t common;
	const char *const own[] = {page->color, page->logo, page->dark_logo, page->icon};

	if (!common)
		common = hash_text(status_style) ^ hash_text(status_script);
	uint64_t hash = common;
	for (size_t i = 0; i < ARRAY_LEN(own); i++)
		hash = hash * 31 + (own[i] ? hash_text(own[i]) : 0);
	snprintf(out, STATUS_VERSION_SIZE, "%016" PRIx64, hash);
	return out;
}
