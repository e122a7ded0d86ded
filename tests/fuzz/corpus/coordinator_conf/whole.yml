store: sqlite:/var/lib/quorate
state_dir: /var/lib/quorate
link: {report: tcp://127.0.0.1:7444, orders: ipc:///run/quorate/orders}
api: {listen: "127.0.0.1:7443", socket: /run/quorate/api.sock}
door: {listen: "0.0.0.0:443", certificate: c.pem, key: k.pem, addresses: ["c.example:443"], connections: 1000, per_address: 64}
limits: {messages: 200, bytes: 8000000, results: 5000}
url: https://monitor.example.net
log_level: warning
per_target: 1200
retention_days: 7
channels:
  - {name: ops, webhook: "https://hook.example/x", secret: "whsec_not+a+secret+invented+for+a+test", kinds: [down, probe], timeout: 10s}
  - {name: second, webhook: "http://127.0.0.1:1/"}
