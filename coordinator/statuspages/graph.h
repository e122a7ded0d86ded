// SPDX-License-Identifier: MIT
/* The response time of a component as inline SVG. Its caption has the latest value, and its text
 * alternative the range. */
#ifndef QUORATE_STATUSPAGES_GRAPH_H
#define QUORATE_STATUSPAGES_GRAPH_H

#include "coordinator/statuspages/html.h"

/* Adds nothing unless the owner of the page has turned the graph of COMPONENT on. */
void graph_put(struct html_writer *p, size_t component);

#endif
