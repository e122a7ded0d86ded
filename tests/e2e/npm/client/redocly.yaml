# The rules by which the generator judges openapi.json: all that its makers recommend.
extends:
  - recommended
rules:
  # The stream answers a text, and a text cannot refer to the schema of the events in it.
  no-unused-components: off
