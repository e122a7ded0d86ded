---
defaults: {interval: 60s, timeout: 10s}
monitors:
  - name: example
    http: https://example.com/
    expect:
      body_contains: Example Domain
      certificate_days: {warning: 21, critical: 7}
  - name: no telnet
    tcp: example.com:23
    expect: {port: closed}
