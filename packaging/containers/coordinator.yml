# The coordinator's configuration in compose.yml. quorate-coordinator(8) explains each key. After a change:
# docker compose restart coordinator
door:
  listen: "[::]:7443"
  addresses: [coordinator:7443]     # as the probes reach it
url: https://localhost:7443         # what the links to the dashboard begin with

# Where alerts are sent.
# channels:
#   - name: chat
#     slack: https://hooks.slack.com/services/TOKEN
