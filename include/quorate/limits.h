// SPDX-License-Identifier: MIT
/*
 * The limits on which two parts of the system have to agree. They bound all input from a peer. A
 * new limit belongs here if both ends of a connection depend on it.
 */
#ifndef QUORATE_LIMITS_H
#define QUORATE_LIMITS_H

/* Names: probes, regions, monitors, services, labels. */
#define NAME_MAX_BYTES         128
#define URL_MAX_BYTES          2048
#define MEMO_MAX_BYTES         4096
#define LABELS_MAX             32
#define HEADERS_MAX            32
#define HEADER_VALUE_MAX_BYTES 4096
#define REQUEST_BODY_MAX_BYTES 65536
#define PATTERN_MAX_BYTES      1024
#define HOST_NAME_MAX_BYTES    253
#define PATTERNS_MAX           8  /* of one kind, in a monitor */
#define RULES_MAX              16 /* JSON rules, or header rules, in a monitor */
#define POINTER_MAX_BYTES      256
#define AUTH_USER_MAX_BYTES    256
#define ADDRESSES_MAX          16 /* addresses of one name that a check uses */
#define HOSTS_MAX              32
#define PROXIES_MAX            16
#define HOPS_MAX               20
#define DIALOGUE_STEPS_MAX     20
#define JOURNEY_STEPS_MAX      20
#define JOURNEY_NAME_MAX_BYTES 64    /* of a step, or of a saved value */
#define JOURNEY_VALUES_MAX     32    /* values that the steps of a journey save */
#define JOURNEY_VALUE_BYTES    65536 /* per saved value; SAML responses and view states are large */
#define FORM_FIELDS_MAX        64
#define DIALOGUE_MAX_BYTES     65536 /* received for one expectation */
#define SEND_MAX_BYTES         4096
#define GRPC_SERVICE_MAX_BYTES 256
#define ALPN_MAX               8
#define ALPN_NAME_MAX_BYTES    64
#define REGIONS_MAX            64
#define CERT_CHAIN_MAX         8    /* certificates of a chain that a result lists */
#define PING_SIZE_MIN          16   /* the cookie */
#define PING_SIZE_MAX          8972 /* an IPv4 packet of 9,000 bytes: a jumbo frame */
#define HOST_LIST_MAX          8    /* hosts of one monitor, with the first */
#define SERVER_MAX_BYTES       261  /* a host of 253 bytes, and its port */
#define ANSWERS_MAX            64
#define RCODES_MAX             12
#define TTL_MAX_MS             (INT64_C(2147483647) * 1000) /* RFC 2181, section 8 */
#define DNS_ANSWERS_MAX        16                           /* DNS records that a result lists */
#define DNS_ANSWER_MAX_BYTES   255

/* Programs that probes run for a check. */
#define PROGRAMS_MAX               64 /* in a probe's configuration */
#define PROGRAM_NAME_MAX_BYTES     64
#define PROGRAM_ARGUMENTS_MAX      16 /* that a monitor fills in */
#define PROGRAM_ARGUMENT_MAX_BYTES 256
#define MEASURES_MAX               32 /* performance data values that a result keeps */
#define MEASURE_NAME_MAX           64
#define MEASURE_UNIT_MAX           16
#define MEASURE_RANGE_MAX          48

/* Browser checks. Their steps have the same limits as journey steps. */
#define BROWSER_INTERVAL_MIN_MS 60000
/* How long after its timeout a browser check may deliver its result. This covers the previous
 * check, the start of the browser, and the screenshot. */
#define BROWSER_DELAY_MAX_MS    70000
#define BROWSER_CONNECTIONS_MAX 200 /* in one check */
#define SELECTOR_MAX_BYTES      256
#define FAILED_REQUESTS_MAX     8 /* that a result lists */
#define FAILED_URL_MAX_BYTES    200
#define FAILED_ERROR_MAX_BYTES  120
#define PICTURE_MAX_BYTES       100000 /* a screenshot; in base64 it fits into a message */

/* Secrets. A shorter value could not be distinguished from ordinary text when it is redacted. */
#define SECRET_NAME_MAX_BYTES  129 /* 64/64 */
#define SECRET_VALUE_MIN_BYTES 4
#define SECRET_VALUE_MAX_BYTES 8192
#define SECRETS_MAX            10000

/* Times. */
#define INTERVAL_MIN_MS 1000
#define INTERVAL_MAX_MS 86400000
#define TIMEOUT_MIN_MS  100
#define TIMEOUT_MAX_MS  60000
#define SCHEDULE_MAX_MS (INT64_C(366) * 86400000) /* between two reports of a heartbeat */

/* Seats and voters. */
#define SEATS_MAX    15
#define PER_SEAT_MAX 3
/* This includes one seat's worth of quarantined voters, which were replaced but keep checking. */
#define VOTERS_MAX ((SEATS_MAX + 1) * PER_SEAT_MAX)
#define ROUNDS_MAX 5

#define FLAPPING_CHANGES_MAX 20
#define PARENTS_MAX          16
#define ANCESTORS_MAX        32 /* direct and indirect parents */
/* The minimum number of checks by one voter in a window for a meaningful failure rate, and the
 * number of intervals that guarantees them: the window slides in steps of a twentieth, and a
 * check may be lost. */
#define FAILURE_SAMPLES_MIN   10
#define FAILURE_INTERVALS_MIN 12

/* The link. nanomsg's NN_RCVMAXSIZE must stay above our own limit: if a message exceeds it by
 * one byte, the peers reconnect and resend forever. */
#define MESSAGE_MAX_BYTES       240000
#define NANOMSG_RCVMAX_BYTES    262144
#define MONITOR_MAX_BYTES       131072 /* a monitor's encoded form */
#define RESULT_DETAIL_MAX_BYTES 256
#define BODY_EXCERPT_MAX_BYTES  512
/* The identifying headers of a failed response: their number, one value, and all names and values. */
#define RESPONSE_HEADERS_MAX       12
#define RESPONSE_HEADER_MAX_BYTES  160
#define RESPONSE_HEADERS_MAX_BYTES 512
#define RESOLVED_HOSTS_MAX         4 /* whose addresses a failed result lists */
#define RESULTS_PER_REPORT_MAX     500
#define SUSPICIONS_PER_REPORT_MAX  200

/* The API. */
#define API_BODY_MAX_BYTES    4194304 /* 4 MiB */
#define APPLY_MAX             20000   /* monitors, in all requests in progress */
#define API_MONITOR_MAX_BYTES 196608  /* 192 KiB */

#endif
