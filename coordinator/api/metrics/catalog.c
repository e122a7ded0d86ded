// SPDX-License-Identifier: MIT
/* The name, type, labels and help text of each metric. */
#include "coordinator/api/metrics/catalog.h"

#include "proto/base/mem.h"

#include <string.h>

// clang-format off
const struct metric metric_families[FAMILY_COUNT] = {
	[FAMILY_INFO] = {"quorate_monitor_info", "gauge", "monitor service", "Always 1; has the organization, service and labels of the monitor, for joins"},
	[FAMILY_STATE] = {"quorate_monitor_state", "gauge", "monitor type state", "1 for the current state of the monitor, 0 for the others"},
	[FAMILY_SUCCESS] = {"probe_success", "gauge", "monitor probe region", "Whether the latest check of this probe succeeded"},
	[FAMILY_DURATION] = {"probe_duration_seconds", "gauge", "monitor probe region", "Duration of the latest check; for a ping with replies, the round-trip time"},
	[FAMILY_DNS] = {"probe_dns_lookup_time_seconds", "gauge", "monitor probe region", "Time taken for the name lookup"},
	[FAMILY_HTTP_DURATION] = {"probe_http_duration_seconds", "gauge", "monitor probe region phase", "Duration of the HTTP request by phase"},
	[FAMILY_HTTP_STATUS] = {"probe_http_status_code", "gauge", "monitor probe region", "Response HTTP status code"},
	[FAMILY_HTTP_VERSION] = {"probe_http_version", "gauge", "monitor probe region", "HTTP version of the response"},
	[FAMILY_HTTP_SSL] = {"probe_http_ssl", "gauge", "monitor probe region", "Whether TLS was used for the final request"},
	[FAMILY_HTTP_REDIRECTS] = {"probe_http_redirects", "gauge", "monitor probe region", "Number of redirects that were followed"},
	[FAMILY_HTTP_BODY] = {"probe_http_uncompressed_body_length", "gauge", "monitor probe region", "Bytes of the response body after decompression; stops at the body limit, about 1 MiB by default"},
	[FAMILY_IP_PROTOCOL] = {"probe_ip_protocol", "gauge", "monitor probe region", "IP version that was used: 4 or 6"},
	[FAMILY_TLS_VERSION] = {"probe_tls_version_info", "gauge", "monitor probe region version", "1 for the TLS version that was used"},
	[FAMILY_SEEN_HASH] = {"quorate_seen_hash", "gauge", "monitor probe region", "The first 32 bits of the SHA-256 of the value that the latest check saw (expect.same)"},
	[FAMILY_VALUE] = {"quorate_value", "gauge", "monitor probe region", "The number extracted from the response body of the latest check"},
	[FAMILY_MEASURE] = {"quorate_program_value", "gauge", "monitor probe region name unit", "Latest measurements of the program or ntp check, by name and unit"},
	[FAMILY_CERTIFICATE] = {"probe_ssl_earliest_cert_expiry", "gauge", "monitor probe region", "Earliest certificate expiry in Unix time"},
	[FAMILY_CERTIFICATE_SEVERITY] = {"quorate_certificate_severity", "gauge", "monitor probe region", "1 or 2 while the certificate is below the warning or critical threshold of the monitor; otherwise absent"},
	[FAMILY_ICMP_DURATION] = {"probe_icmp_duration_seconds", "gauge", "monitor probe region phase", "Duration of the ping by phase"},
	[FAMILY_REASON] = {"quorate_check_reason", "gauge", "monitor probe region reason class", "1 for the reason code of this probe's latest check, and its class"},
	[FAMILY_DNS_DURATION] = {"probe_dns_duration_seconds", "gauge", "monitor probe region phase", "Duration of the DNS request by phase"},
	[FAMILY_DNS_ANSWERED] = {"probe_dns_query_succeeded", "gauge", "monitor probe region", "Whether the name server responded to the query"},
	[FAMILY_DNS_ANSWERS] = {"probe_dns_answer_rrs", "gauge", "monitor probe region", "Number of records of the requested type in the answer section"},
	[FAMILY_LOSS] = {"quorate_ping_loss_ratio", "gauge", "monitor probe region", "Packet loss of the latest check, from 0 to 1"},
};

const struct metric coordinator_metrics[] = {
	{"quorate_info", "gauge", "version", "Always 1; the label is the version of the coordinator"},
	{"quorate_metrics_reduced_monitors", "gauge", "", "Monitors without per-check metrics, because the scrape reached metrics.series"},
	{"quorate_monitors", "gauge", "state", "Registered monitors by state"},
	{"quorate_monitors_margin", "gauge", "margin", "Monitors by the number of further seats that can go silent without losing the quorum; blind: the quorum is unreachable"},
	{"quorate_sight_lost", "gauge", "", "1 while more than half of the probes have been silent since the same time"},
	{"quorate_votes_total", "counter", "", "Results that were counted as votes"},
	{"quorate_bursts_total", "counter", "", "Confirmation bursts ordered"},
	{"quorate_bursts_denied_total", "counter", "", "Confirmation bursts denied because their budget was exhausted"},
	{"quorate_second_opinions_total", "counter", "", "Second opinions requested"},
	{"quorate_second_opinions_overruling_total", "counter", "", "Second opinions that reached the target"},
	{"quorate_transitions_total", "counter", "", "State changes of monitors"},
	{"quorate_hold", "gauge", "", "1 during the hold after a start, in which alerts neither open nor close"},
	{"quorate_mass_flip", "gauge", "", "1 while so many monitors change state at once that each is checked again"},
	{"quorate_alerts_open", "gauge", "", "Open alerts"},
	{"quorate_loop_lag_seconds", "gauge", "", "Longest recent delay of the event loop"},
	{"quorate_probe_voting", "gauge", "probe region", "1 while the probe is connected and votes"},
	{"quorate_probe_spooled_results", "gauge", "probe region", "Results buffered on the probe"},
	{"quorate_probe_held_back_seconds_total", "counter", "probe region", "Time for which the probe was throttled for exceeding its rate limits"},
	{"quorate_probe_refused_messages_total", "counter", "probe region", "Messages rejected because the probe did not wait while throttled"},
	{"quorate_link_sessions", "gauge", "", "Probes with a session"},
	{"quorate_link_messages_total", "counter", "", "Messages received from probes"},
	{"quorate_link_invalid_messages_total", "counter", "", "Invalid messages received from probes"},
	{"quorate_results_total", "counter", "", "Results received"},
	{"quorate_results_duplicate_total", "counter", "", "Duplicate results received"},
	{"quorate_results_late_total", "counter", "", "Results that arrived too late to vote"},
	{"quorate_results_foreign_total", "counter", "", "Results for monitors that were not assigned to the probe"},
	{"quorate_link_silent_sessions_total", "counter", "", "Sessions that ended with a keep-alive timeout"},
	{"quorate_results_unstored_total", "counter", "", "Results that voted but were not stored"},
	{"quorate_door_connections", "gauge", "kind", "Open connections on the TLS port (door), by kind of client"},
	{"quorate_door_accepted_total", "counter", "", "Connections accepted on the TLS port (door)"},
	{"quorate_door_ended_total", "counter", "why", "Closed connections on the TLS port (door), by cause"},
	{"quorate_store_ok", "gauge", "what", "1 while the store can commit"},
	{"quorate_store_disk_free_bytes", "gauge", "", "Free space on the disk of the store"},
	{"quorate_store_disk_bytes", "gauge", "", "Size of the disk of the store (0: none)"},
	{"quorate_store_results_queued", "gauge", "", "Results waiting to be committed"},
	{"quorate_store_backlog_bytes", "gauge", "", "Memory of the changes that wait while the store is unavailable"},
	{"quorate_backup_ok", "gauge", "", "0 while scheduled backups fail or are missing"},
	{"quorate_standby_ok", "gauge", "", "0 while a standby is expected but none is ready for failover"},
	{"quorate_from_memory", "gauge", "", "1 while the shared database is unreachable and confirmed outages are notified from memory"},
	{"quorate_outbox_pending", "gauge", "", "Notifications waiting for delivery"},
	{"quorate_outbox_sent_total", "counter", "", "Notifications delivered"},
	{"quorate_outbox_failed_attempts_total", "counter", "", "Delivery attempts that failed and are retried"},
	{"quorate_outbox_dead", "gauge", "", "Notifications that could not be delivered (dead letters)"},
	{"quorate_channel_working", "gauge", "channel", "0 while the channel cannot deliver"},
	{"quorate_api_requests_total", "counter", "", "API requests received"},
	{"quorate_api_answers_total", "counter", "class", "API responses by status class"},
	{"quorate_api_unauthorized_total", "counter", "", "API requests with a wrong or missing key"},
	{"quorate_api_connections", "gauge", "", "Open API connections"},
	{"quorate_api_cut_total", "counter", "", "API connections closed because of a timeout or a limit"},
	{"quorate_api_streams", "gauge", "", "Open event streams"},
	{"quorate_api_streams_dropped_total", "counter", "", "Event streams closed because the client read too slowly"},
	{0},
};
// clang-format on

const struct metric *coordinator_metric(const char *name)
{
	const struct metric *metric = coordinator_metrics;

	while (metric->name && strcmp(metric->name, name) != 0)
		metric++;
	ensure(metric->name);
	return metric;
}
