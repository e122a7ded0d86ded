# Every key of coordinator.yml that version 0.1.1 knew. The folders are the tests' to replace.
store: postgresql://quorate@db.example.com/quorate
store_password_file: /etc/quorate/people.secret
cluster_address: first.example.com:7443
without_database: wait
state_dir: /var/lib/quorate-coordinator
link:
  report: tcp://127.0.0.1:17444
  orders: ipc:///var/lib/quorate-coordinator/orders
api:
  listen: 127.0.0.1:17443
  socket: /var/lib/quorate-coordinator/api.sock
door:
  listen: 127.0.0.1:17446
  certificate: /etc/quorate/door.crt
  key: /etc/quorate/door.key
  addresses: [coordinator.example.com:443, "[2001:db8::1]:443"]
  tls_min: TLSv1.2
  connections: 500
  per_address: 16
  proxy_protocol_from: [192.0.2.10, 198.51.100.0/24]
limits: {messages: 100, bytes: 4000000, results: 2500}
url: https://coordinator.example.com
log_level: debug
per_target: 600
retention_days: 3650
results_gib: 20
outbox_mib: 64
quotas: {monitors: 500, checks: 5000, checks_of_host: 600, maintenances: 50, secrets: 40, streams: 5, busy_ms: 6000}
metrics: {labels: [team], series: 100000}
single_sign_on: {socket: /var/lib/quorate-coordinator/sign-on, header: X-User, log_out: /oauth2/sign_out}
heartbeats:
  - {url: "https://watchdog.example.com/alive", every: 1m}
receivers:
  allow: [10.1.2.0/24]
  ports: [8443]
  proxy: http://quorate@proxy.example.net:3128
  proxy_password_file: /etc/quorate/people.secret
channels:
  - name: automation
    webhook: http://127.0.0.1:9/hook/automation
    secret: whsec_aW52ZW50ZWQgZm9yIHRlc3RzLCBubyBzZWNyZXQ=
    kinds: [down, slow, certificate, loss, value, failures, regional, undetermined, flapping, probe, coordinator]
    mass_flips: each
    timeout: 5s
  - name: people
    webhook: https://chat.example.com/hook
    secret_file: /etc/quorate/people.secret
    mass_flips: grouped
  - name: events
    formerly: [bus]
    webhook: https://events.example.com/
    format: cloudevents
  - name: tickets
    webhook: https://tickets.example.com/api/issues
    method: PUT
    headers: {Authorization: Bearer invented}
    body: {title: "{{headline}}", labels: ["{{severity}}"]}
  - name: customer
    email: [it@acme.example.com]
    from: monitoring@example.com
    reply_to: support@example.com
    server: mail.example.com:587
    tls: starttls
    ca_file: /etc/ssl/certs/ca-certificates.crt
    user: quorate
    password_file: /etc/quorate/people.secret
    organizations: [acme]
    digest: 5m
    language: ja
    audience: customer
    subject: "{{monitor}} ({{case}})"
    text: "{{headline}}"
    html: "<p>{{headline}}</p>"
  - {name: mail, email: [ops@example.com], from: monitoring@example.com, server: "mail.example.com:465", user: quorate, password: invented}
  - {name: slack, slack: "https://slack.example.com/services/invented"}
  - {name: mattermost, mattermost: "https://chat.example.com/hooks/invented"}
  - {name: discord, discord: "https://discord.example.com/api/webhooks/1/invented"}
  - {name: teams, teams: "https://workflow.example.com/invented"}
  - {name: chatwork, chatwork: invented, room: 123456789, api_url: "https://chatwork.example.com/v2"}
  - {name: line, line: invented, to: C0123456789abcdef0123456789abcdef}
  - name: works
    lineworks: 12345a12-b12c-12d3-e123-f0123456789a
    bot: 2000001
    client_id: invented
    client_secret_file: /etc/quorate/people.secret
    service_account: abcde.serviceaccount@example
    private_key_file: /etc/quorate/works.key
    auth_url: https://works.example.com/token
  - {name: pager, pagerduty: invented0123456789invented012345, events_url: "https://pager.example.com/v2/enqueue"}
  - name: night
    phone: ["+819012345678"]
    from: "+815012345678"
    account: AC0123456789abcdef0123456789abcdef
    token_file: /etc/quorate/people.secret
    callback_url: https://coordinator.example.com
  - {name: prometheus, alertmanager: "http://alertmanager.example.com:9093", repeat: 2m}
  - name: aws
    eventbridge: default
    region: ap-northeast-1
    access_key: INVENTED0123456789
    secret_key_file: /etc/quorate/people.secret
    endpoint: https://events.example.com/
