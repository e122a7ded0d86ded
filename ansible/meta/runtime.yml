---
requires_ansible: ">=2.14.0"
plugin_routing:
  modules:
    apply:
      action_plugin: quorate.quorate.apply_documents
    maintenance:
      action_plugin: quorate.quorate.run_reason
    probe:
      action_plugin: quorate.quorate.external
    quorum:
      action_plugin: quorate.quorate.external
