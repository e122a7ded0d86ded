---
# An older program may not start with the state or the configuration of a newer one.
- name: Refuse to install an older version
  ansible.builtin.fail:
    msg: >-
      This run would downgrade {{ quorate_packages_plan.diff | quorate.quorate.downgrades | join(', ') }}.
      Put the installed version or a newer one on the controller. To roll back, add -e quorate_packages_allow_downgrade=true
  when:
    - not quorate_packages_allow_downgrade | bool
    - quorate_packages_plan.diff | quorate.quorate.downgrades | length > 0
