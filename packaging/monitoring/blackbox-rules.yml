# Recording rules for alert rules and dashboards that were written for blackbox_exporter. They turn the series of
# all probes into one series for each monitor. Add this file to rule_files, and these lines to the job that scrapes quorate:
#
#   metric_relabel_configs:
#     - {source_labels: [__name__], regex: "(probe_.*)", target_label: __name__, replacement: "seat_$1"}
#     - {source_labels: [monitor], regex: "(.+)", target_label: instance}
groups:
  - name: quorate-blackbox
    rules:
      # The verdict of the quorum. A monitor that is undetermined, paused or in maintenance has no series.
      - record: probe_success
        expr: >-
          1 - sum without (state, type) (quorate_monitor_state{state="down"})
          and sum without (state, type) (quorate_monitor_state{state=~"up|degraded|down"}) == 1
      - record: probe_ssl_earliest_cert_expiry
        expr: min without (probe, region) (seat_probe_ssl_earliest_cert_expiry)
      - record: probe_tls_version_info
        expr: max without (probe, region) (seat_probe_tls_version_info)

      # The median of the probes.
      - record: probe_duration_seconds
        expr: quantile without (probe, region) (0.5, seat_probe_duration_seconds)
      - record: probe_dns_lookup_time_seconds
        expr: quantile without (probe, region) (0.5, seat_probe_dns_lookup_time_seconds)
      - record: probe_http_duration_seconds
        expr: quantile without (probe, region) (0.5, seat_probe_http_duration_seconds)
      - record: probe_icmp_duration_seconds
        expr: quantile without (probe, region) (0.5, seat_probe_icmp_duration_seconds)
      - record: probe_dns_duration_seconds
        expr: quantile without (probe, region) (0.5, seat_probe_dns_duration_seconds)

      # The lower median, which is a value that a probe has seen. The median of 200 and 503 would be 351.5.
      - record: probe_http_status_code
        expr: >-
          max without (probe, region) (seat_probe_http_status_code <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_http_status_code))
      - record: probe_http_version
        expr: >-
          max without (probe, region) (seat_probe_http_version <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_http_version))
      - record: probe_http_ssl
        expr: >-
          max without (probe, region) (seat_probe_http_ssl <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_http_ssl))
      - record: probe_http_redirects
        expr: >-
          max without (probe, region) (seat_probe_http_redirects <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_http_redirects))
      - record: probe_http_uncompressed_body_length
        expr: >-
          max without (probe, region) (seat_probe_http_uncompressed_body_length <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_http_uncompressed_body_length))
      - record: probe_ip_protocol
        expr: >-
          max without (probe, region) (seat_probe_ip_protocol <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_ip_protocol))
      - record: probe_dns_query_succeeded
        expr: >-
          max without (probe, region) (seat_probe_dns_query_succeeded <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_dns_query_succeeded))
      - record: probe_dns_answer_rrs
        expr: >-
          max without (probe, region) (seat_probe_dns_answer_rrs <= ignoring (probe, region) group_left
          quantile without (probe, region) (0.5, seat_probe_dns_answer_rrs))
