// SPDX-License-Identifier: MIT
/*
 * The reasons why an alert closes without a recovery: the values of its "closed_because". They are
 * stored, and programs compare them, so a released text never changes. Each needs a translation in
 * coordinator/messages/notification_closings.c.
 */
#ifndef QUORATE_ALERT_CLOSING_H
#define QUORATE_ALERT_CLOSING_H

#define CLOSED_BY_HAND                 "closed by hand"
#define CLOSED_MONITOR_PAUSED          "the monitor was paused"
#define CLOSED_MONITOR_DELETED         "the monitor was deleted"
#define CLOSED_MONITOR_MOVED           "the monitor was moved to another organization"
#define CLOSED_MONITOR_CHANGED         "the monitor was changed"
#define CLOSED_ACCEPTED_IN_MAINTENANCE "a new value was accepted during maintenance"
#define CLOSED_FORECAST_OFF            "the monitor does not look ahead any more"
#define CLOSED_LIMIT_RISEN             "responses are not faster, but the limit has risen"
#define CLOSED_PROBE_REMOVED           "the probe was removed"
#define CLOSED_OBJECTIVE_REMOVED       "the objective was removed"
#define CLOSED_CAME_TRUE               "the threshold has been reached"
#define CLOSED_NEW_MONTH               "a new month has begun"
#define CLOSED_OBJECTIVE_CHANGED       "the objective was changed"
#define CLOSED_MORE_MONITORS           "the objective covers more monitors"
#define CLOSED_EXCLUDED                "the downtime was excluded"
#define CLOSED_CUT_OFF                 "a monitor was paused, changed or removed while it was down"
#define CLOSED_MONITORS_CHANGED        "the affected monitors were paused, changed or removed"
#define CLOSED_OUT_OF_SERVICE          "a probe was taken out of service"
#define CLOSED_BY_PROBE_ALERT          "an alert about the probe explains the failures"
#define CLOSED_PER_MONITOR             "each monitor that cannot be judged gets its own alert"
/* Only in the closing that a removed pager gets while the alert stays open. */
#define CLOSED_CHANNEL_REMOVED "this channel was removed"
/* Likewise for a pager whose incident the alert has only joined. */
#define CLOSED_INCIDENT_OVER "the outage that paged this channel is over"
/* An alert, such as `flapping`, has ended although its monitor is down. */
#define CLOSED_WHILE_DOWN "the monitor is down"
/* The same for `slow` and `loss`, which also end like this while the monitor flaps or is
 * recovering. */
#define CLOSED_IN_OUTAGE "the monitor is down or unstable"

#endif
