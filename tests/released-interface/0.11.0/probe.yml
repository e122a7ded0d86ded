# Every key of probe.yml that version 0.11.0 knew. The folders are the tests' to replace.
name: tokyo-1
link:
  report: ipc:///run/quorate/report
  orders: ipc:///run/quorate/orders
coordinator:
  addresses: [coordinator.example.com:443, "[2001:db8::1]:443"]
  pin: sha256//aW52ZW50ZWQgZm9yIHRlc3RzLCBub3QgYSBrZXkgISE=
  ca: /etc/quorate/ca.pem
  name: coordinator.example.com
  proxy: http://tokyo@proxy.example.net:3128
  proxy_password_file: /etc/quorate/proxy.password
token_file: /var/lib/quorate-probe/token
state_dir: /var/lib/quorate-probe
log_level: warning
name_servers: [192.0.2.53, "[2001:db8::53]:5353"]
allow: [10.20.0.0/16, "fd00:20::/48", 127.0.0.1]
types: [ping, tcp, http, redirect, tls, dns]
ports: [53, 80, 443, 8000-8099]
methods: [GET, HEAD, POST]
organizations: [default, acme]
proxies: {corp: "http://proxy.example.net:3128"}
anchors:
  - ping: 192.0.2.1
  - {tcp: "198.51.100.7:443", family: ipv4}
  - {http: "https://status.example.net/", proxy: corp}
min_interval: 5s
in_flight_max: 500
per_second: 100
per_destination: 4
body_max: 524288
certificate_memo: 5m
results_max: 2000
spool_max: 33554432
programs:
  - name: ssh
    command: [/bin/echo, -p, "{port}", "{address}"]
    arguments: {port: "[0-9]{1,5}"}
    timeout: 10s
programs_at_once: 4
browser_socket: /run/quorate/browser.socket
browsers_at_once: 2
browser_checks_per_minute: 20
