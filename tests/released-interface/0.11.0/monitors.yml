# Every option of monitors that version 0.11.0 knew, and each way to write them.
organization: acme
defaults:
  interval: 30s
  timeout: 5s
  regions: [tokyo, "@europe", "*"]
  labels: {team: web}
monitors:
  - name: shop front
    external_id: acme-shop-1
    type: http
    target: https://shop.example.com/health
    interval: 60s
    timeout: 10s
    enabled: false
    service: shop
    memo: "Runbook: https://wiki.example.com/shop"
    labels: {team: web, tier: gold}
    regions: ["*"]
    parents: [edge router]
    quorum: {seats: 3, per_seat: 2, down: 60%, up: 2, rounds: 3, gap: 2s, domain: provider, undetermined_after: 5m}
    alert: {after: 1m, recovered_after: 30s, remind: 1h, wake_after: 5m, flapping: {changes: 4, window: 30m}}
    request:
      method: POST
      headers: {X-Team: web, X-Token: {secret: acme/shop-token}}
      body: '{"ask": "health"}'
      family: ipv4
      verify: false
      auth: {scheme: basic, user: monitor, password: {secret: acme/shop-password}}
      connect_to: 192.0.2.80:8443
      http_version: "2"
      compression: true
      cookies: true
      source: 192.0.2.5
    expect:
      status: [2xx, 301, 404-410]
      follow: 3
      body_contains: Add to cart
      body_not_contains: [error, exception]
      body_regex: "cart v[0-9]+"
      body_not_regex: ["^$"]
      json:
        - {pointer: /status, equals: ok}
        - {pointer: /error, exists: false}
        - {pointer: /mode, not_equals: maintenance}
        - {pointer: /queue, less: 100, greater: -1}
        - {pointer: /version, matches: '^2\.'}
      value: {json: /queue, above: {warning: 50, critical: 80}, below: {warning: 2, critical: 1.5}, counts_as: down}
      headers:
        - {name: X-Debug, absent: true}
        - {name: Server, equals: nginx}
        - {name: Cache-Control, matches: max-age}
      http_version: "2"
      response_time: {warning: 800ms, critical: 3s, counts_as: down, average_over: 5m}
      certificate_days: {warning: 30, critical: 10, counts_as: down}
      failures: {window: 1h, warning: 5%, critical: 20%}
      foreign_hosts: [www.example.com]
      tls_version: {min: TLSv1.2, max: TLSv1.3}
  - name: visits
    http: https://shop.example.com/visits
    request: {auth: {token: {secret: acme/visits-token}}, proxy: corp}
    expect: {value: {regex: 'visits: (\d+)'}, follow: true, status: 2xx}
  - name: old entrance
    redirect: http://example.com/
    request: {method: HEAD, family: both}
    expect:
      hops: [{status: 301, location: "https://example.com/"}, {status: 302}]
      final_url: https://www.example.com/
      final_status: [200, 204]
      max_hops: 4
      allow_downgrade: true
      foreign_hosts: allow
  - name: mail takes letters
    tcp: mail.example.com:25
    request:
      dialogue:
        - {expect: "220 "}
        - {send: "EHLO probe.example.net\r\n"}
        - {expect_regex: "250[ -]STARTTLS"}
        - {send: "STARTTLS\r\n"}
        - {expect: "220 "}
        - {starttls: true}
      server_name: mail.example.com
      alpn: smtp
    expect:
      port: open
      connect_time: {warning: 200ms, critical: 1s, counts_as: degraded}
      issuer: Example CA
      fingerprint: 00112233445566778899AABBCCDDEEFF00112233445566778899AABBCCDDEEFF
  - name: database is not public
    tcp: db.example.com:5432
    expect: {port: closed}
  - name: queue
    tcp: queue.example.com:5671
    request: {tls: true}
  - name: mail certificate
    tls: mail.example.com:587
    request: {starttls: smtp}
  - name: edge router
    ping: edge.example.net
    request: {packets: 4, packet_interval: 100ms, size: 1400, df: true, ttl: 32}
    expect:
      loss: {warning: 20%, critical: 60, counts_as: down}
      rtt: {warning: 150ms, critical: 500ms, counts_as: degraded}
      jitter: {warning: 20ms, critical: 100ms, counts_as: degraded}
  - name: mail is delivered
    dns: example.com
    request: {server: "ns1.example.net:5353", record: MX, transport: tcp, recursion: false}
    expect:
      rcode: NOERROR
      answers: {all: ["10 mx1.example.com"], any: ["20 mx2.example.com"], none: ["/localhost/"]}
      ttl: {min: 60s, max: 1d}
      authoritative: true
      authenticated: true
  - name: address of the shop
    dns: shop.example.com
    expect: {answers: {exactly: [192.0.2.80]}}
  - name: traffic
    http: https://billing.example.com/traffic?from={{month_start}}&to={{today}}
    interval: 1h
    request:
      auth: {token_url: "https://billing.example.com/token", scope: read, user: monitor, password: {secret: acme/shop-password},
        audience: billing, resource: "https://billing.example.com/", credentials_in: body}
      client_certificate: {secret: acme/certificate}
    expect: {value: {json: /bytes, above: {critical: 20e12}}}
    alert: {forecast: {within: 14d, value: month, unit: B}}
  - name: logs
    udp: syslog.example.com:514
    request: {send: '<15>quorate\n'}
    expect: {silence: true}
  - name: the right time
    ntp: time.example.net
    expect: {clock_offset: 100ms, root_distance: 1s}
  - name: cart service
    grpc: cart.example.com:443
    request: {tls: true, grpc_service: shop.Cart}
  - name: chat
    websocket: wss://chat.example.com/socket
    request: {send: '{"type": "ping"}'}
    expect: {body_contains: pong}
  - name: domain
    registration: example.com
    interval: 1d
    request: {directory: "https://rdap.example.net/dns.json"}
    expect: {registration_days: {warning: 60, critical: 14}}
  - name: shell
    program: ssh
    request: {host: gateway.example.net, arguments: {port: "22"}}
  - name: nightly backup
    heartbeat: 30 3 * * *
    expect: {time_zone: Asia/Tokyo, grace: 2h, run_time: 1h, early: 2m}
  - name: checkout
    journey: https://shop.example.com/login
    timeout: 20s
    request: {credential_hosts: [login.example.com]}
    expect: {allow_downgrade: true}
    steps:
      - {name: log-in page, save: [{name: csrf, regex: 'value="([^"]*)"'}, {name: session, cookie: id, decode: url}]}
      - name: log in
        url: /login
        form: {user: monitor, password: {secret: acme/shop-password}, csrf: "{{csrf}}"}
        expect: {follow: 2, body_contains: Welcome, body_not_contains: error, body_regex: "Hello .+", body_not_regex: "^$"}
      - name: fill the cart
        url: /api/cart
        json: {article: 17}
        expect:
          status: 201
          headers: [{name: X-Debug, absent: true}, {name: Server, equals: nginx}, {name: Cache-Control, matches: max-age}]
        save: [{name: cart, json: /id}, {name: tag, header: ETag}]
      - name: order
        url: /api/cart/{{cart}}
        method: PUT
        headers: {If-Match: "{{tag}}", X-Session: "{{session}}"}
        body: order
        expect:
          json:
            - {pointer: /total, equals: 39.8}
            - {pointer: /error, exists: false}
            - {pointer: /mode, not_equals: test}
            - {pointer: /queue, less: 100, greater: -1}
            - {pointer: /version, matches: '^2\.'}
          response_time: {warning: 1s, critical: 3s}
  - name: every server
    http: https://shop.example.com/
    request: {addresses: all}
    expect: {working_addresses: 2}
  - name: domain without RDAP
    registration: example.net
    interval: 1d
    request: {whois: "whois.example.net:43"}
  - name: same version
    http: https://shop.example.com/version
    quorum: {second_opinion: true}
    alert: {differs_after: 30m, changed: true, unusual: {factor: 1.5, for: 20m}}
    expect: {same: {json: /version}}
  - name: same header
    http: https://shop.example.com/
    expect: {same: {header: ETag}}
  - name: same build
    http: https://shop.example.com/
    expect: {same: {regex: 'build (\d+)'}}
  - name: same body
    http: https://shop.example.com/robots.txt
    expect: {same: {body: true}}
  - name: same key
    tls: shop.example.com
    expect: {same: {certificate: key}}
  - name: same addresses
    dns: shop.example.com
    expect: {same: {answers: true}}
  - name: shop in a browser
    browser: https://shop.example.com/
    interval: 10m
    timeout: 30s
    request: {hosts: ["*.cdn.example.net"], headers: {X-Team: web}, credential_hosts: [login.example.com]}
    expect: {allow_downgrade: true, visible: ["#offers"], largest_paint: {warning: 4s, critical: 8s, counts_as: down}}
    steps:
      - name: log in
        fill: {"#user": monitor, "#password": {secret: acme/shop-password}}
        click: {text: Log in}
        expect: {visible: ["#cart"]}
      - {name: close the banner, click: "#accept", optional: true}
      - {name: open the cart, click: "#cart"}
  - name: moved site
    http: https://example.com/
    quorum: {second_opinion: false, dispute: 2m}
    request: {headers: {X-Team: web}, credential_hosts: [www.example.com]}
    expect: {follow: true, allow_downgrade: true}
  - name: without cookies
    http: https://example.com/
    request: {cookies: false, auth: {token_url: "https://example.com/token", user: "urn:acme:monitor", password: {secret: acme/shop-password}}}
    expect: {follow: true}
  - name: many redirects
    http: https://example.com/
    expect: {follow: 20}
  - name: two of three servers
    http: https://example.com/health
    request: {connect_to: "web1.example.com:443", other_hosts: [web2.example.com, web3.example.com], post_quantum: false}
    expect: {working_hosts: 2}
  - name: over HTTP/3
    http: "https://example.com/health?key={{secret:acme/shop-password}}"
    request: {http_version: 3}
