# Every key of coordinator.yml that version 0.11.0 knew, except those that `acme` and `issuer` exclude, which the sample of
# an earlier version has. The tests replace the directories.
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
  addresses: [coordinator.example.com:443, "[2001:db8::1]:443"]
  former_ports: [17447]
  tls_min: TLSv1.2
  connections: 500
  per_address: 16
  proxy_protocol_from: [192.0.2.10, 198.51.100.0/24]
  acme:
    directory: https://acme.example.com/directory
    agree_to_terms: true
    email: ops@example.com
    names: [coordinator.example.com]
    status_pages: true
    eab_key_id: invented
    eab_key_file: /etc/quorate/eab.key
    ca_file: /etc/ssl/certs/ca-certificates.crt
limits: {messages: 100, bytes: 4000000, results: 2500}
url: https://coordinator.example.com
log_level: debug
per_target: 600
retention_days: 3650
results_gib: 20
outbox_mib: 64
regional_delay: 5m
wake_after: 2m
quotas: {monitors: 500, checks: 5000, checks_of_host: 600, maintenances: 50, secrets: 40, streams: 5, busy_ms: 6000,
  mutes: 20, keys: 30, exclusions: 60, objectives: 10, status_pages: 3, browser_checks: 12}
metrics: {labels: [team], series: 100000}
single_sign_on:
  issuer: https://login.example.com
  client_id: quorate
  client_secret_file: /etc/quorate/people.secret
  ca_file: /etc/ssl/certs/ca-certificates.crt
  scopes: [email, groups]
  user_claim: preferred_username
  groups_claim: roles
  name_claim: name
  client_secret_method: post
  groups:
    - {group: sre, role: operator}
    - {group: acme-it, role: responder, organizations: [acme]}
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
    title: Our customer ACME
    email: [it@acme.example.com]
    from: monitoring@example.com
    reply_to: support@example.com
    from_name: ACME Monitoring
    server: mail.example.com:587
    tls: starttls
    ca_file: /etc/ssl/certs/ca-certificates.crt
    user: quorate
    password_file: /etc/quorate/people.secret
    organizations: [acme]
    digest: 5m
    language: ja
    audience: customer
    customer: false # true is only for the channels of organizations
    subject: "{{monitor}} ({{case}})"
    text: "{{headline}}"
    html: "<p>{{headline}}</p>"
  - {name: mail, email: [ops@example.com], from: monitoring@example.com, server: "mail.example.com:465", user: quorate, password: invented,
     auth: login, subscribers_a_day: 2000}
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
  - {name: pager, pagerduty: invented0123456789invented012345, events_url: "https://pager.example.com/v2/enqueue", incidents: per_cause}
  - {name: pushover, webhook: "https://push.example.com/1/messages.json", format: pushover, body: {token: invented, user: invented}}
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
  - {name: bus-2, eventbridge: default, region: ap-northeast-1, access_key: INVENTED0123456789, secret_key: invented}
  - name: microsoft
    email: [ops@example.com]
    from: monitoring@example.com
    server: mail.example.com:587
    user: monitoring@example.com
    oauth: microsoft
    tenant: tenant.example.com
    client_id: invented
    client_secret: invented
  - {name: gmail, email: [ops@example.com], from: monitoring@example.com, server: mail.example.com, user: monitoring@example.com,
     oauth: google, client_id: invented, client_secret: invented, refresh_token: invented}
  - {name: gmail-2, email: [ops@example.com], from: monitoring@example.com, server: mail.example.com, user: monitoring@example.com,
     oauth: google, client_id: invented, client_secret: invented, refresh_token_file: /etc/quorate/people.secret}
  - name: workspace
    email: [ops@example.com]
    from: monitoring@example.com
    server: mail.example.com
    user: monitoring@example.com
    oauth: google
    service_account: monitoring@project.example.com
    private_key: | # generated for this sample, and used nowhere else
      -----BEGIN PRIVATE KEY-----
      MIICdwIBADANBgkqhkiG9w0BAQEFAASCAmEwggJdAgEAAoGBALDyK77kEqm4vBVo
      bpxtGDKKEUouUqe2XG5Qs5lTkhhZ1FgGtoLpvQjw3TGNyni4dQhYfIJUYeWL4Adi
      MQ0lRmrI0iIM3z5B9ptzGgcCaSJQBKk9zr2F0E6uKVSlB/x+TZ/AEV+lcMnrWHa5
      nWD2oZJM6ibqOk69J1zxLnWgt5c/AgMBAAECgYAhtA73DjQr1b8liL3A19rLDZdb
      fNVLkqWqcX60DsH+F2Yl2il7aBAUmuRW4v4U3nWUQF5+6Jm5AlqKrX5QVbBCp6VI
      LglSCgWW0dMX/N+5QpEex1Iah6jXdGhGjajRwUGEbmJXeeJCgMijn1dJsc4FfyCk
      AEC9IKlj8e3AwmwPSQJBANftWSaRUcg8yx62GUCmcEx4MZoNy/T7AnKS1I172Kqi
      cBkLBGsVdMlukDPwVRnb7V1r14VnzIeBapysqx/ArwsCQQDRyNYJ5VT6B+P8/Mxk
      Jd5oURHEltgPDThwAvengVLkEcXlMFwArGmuNIp2cMCd9lLmoZTA8vb+aOxV02C4
      cSkdAkAJ6Rruaj0Ws7Oe9TyzevAskle0em2iEONL3vFijQykyE/c1mSdhZ6WoDx+
      JcnCJhX+87Qwq1L35Ti/eC1ih7WBAkEAxJcHdViS7IgOb9rbExKlvG4UT3zoVhqW
      g+lT+YXojs/U+rT50qu/kT+tbda1upHGGFjdVH+bVMgwiTE/1zg8RQJBAJKINJGH
      8ew3zDQ0B6nmrCXj0OYGkF+nE3VPR/yDzS9zMeF8cWBZ9E9aUml4dn7uhLhZdI3a
      BH3ljSsHqVjE+Cc=
      -----END PRIVATE KEY-----
  - {name: spaces, google_chat: "https://chat.example.com/v1/spaces/invented/messages"}
  - {name: telegram, telegram: "123456:invented", to: "-1001234567890", topic: 17}
  - {name: pocket, ntfy: "https://ntfy.example.net/invented", token: invented}
  - {name: text, sms: ["+819012345678"], from: "+815012345678", account: AC0123456789abcdef0123456789abcdef, token: invented, most_a_day: 50}
  - {name: tablet, gotify: invented, server_url: "https://gotify.example.net"}
  - {name: room, matrix: invented, server_url: "https://matrix.example.net", room_id: "!invented:example.net"}
  - name: oncall
    webhook: https://oncall.example.com/quorate
    format: pager
    incidents: per_cause
    actions: {trigger: ALERT, acknowledge: ACCEPT, resolve: RESOLVE}
    body: {eventType: "{{action}}", alertKey: "{{key}}", summary: "{{title}}", details: "{{text}}"}
    language: ja
    audience: operator
    page_title: false
