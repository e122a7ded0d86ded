# The keys that exclude some of coordinator.yml.
door:
  listen: 127.0.0.1:17446
  certificate: /etc/quorate/door.crt
  key: /etc/quorate/door.key
single_sign_on: {socket: /var/lib/quorate-coordinator/sign-on, header: X-User, log_out: /oauth2/sign_out}
