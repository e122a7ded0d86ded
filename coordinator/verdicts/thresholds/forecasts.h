// SPDX-License-Identifier: MIT
/* Closes a forecast alert without waiting for the next round of forecasts.c. */
#ifndef QUORATE_VERDICTS_FORECASTS_H
#define QUORATE_VERDICTS_FORECASTS_H

#include "coordinator/alerts/alerts.h"

/* Closes the forecast of MONITOR as having come true if the alert of its threshold is open. */
void forecasts_close_if_reached(struct alerts *alerts, const struct id *monitor);

#endif
