single_sign_on:
  issuer: https://login.example.com
  client_id: quorate
  scopes: [email, groups]
  groups:
    - {group: sre, role: operator}
    - {group: sre, role: viewer, organizations: [acme]}
