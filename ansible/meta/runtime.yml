---
requires_ansible: ">=2.14.0"
plugin_routing:
  action:
    # Unlike action_plugin below, a redirect makes ansible-playbook itself import the plugin, which then notices the end of the run.
    maintenance:
      redirect: quorate.quorate.run_reason
  modules:
    apply:
      action_plugin: quorate.quorate.apply_documents
    monitor:
      action_plugin: quorate.quorate.job_errors
    probe:
      action_plugin: quorate.quorate.external
    quorum:
      action_plugin: quorate.quorate.external
