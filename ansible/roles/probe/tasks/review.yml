---
# Comes before any change to the host, so that a refusal leaves it as it was.
- name: Read the files that the role would replace
  quorate.quorate.service_files:
    name: quorate-probe
    paths: "{{ quorate_probe_files | map(attribute='path') | list }}"
  register: quorate_probe_found
  failed_when: false # no_log would hide the error; the next task reports it
  no_log: true

- name: Refuse to remove settings that the inventory lacks
  ansible.builtin.fail:
    msg: "{{ quorate_probe_review.errors }}"
  when: quorate_probe_review.errors | length > 0

- name: Refuse to remove the browser of an adopted probe
  when: quorate_probe_found.origin == "operator" and not quorate_probe_browser | bool
  block:
    - name: Check whether the browser is installed
      ansible.builtin.stat:
        path: /var/lib/dpkg/info/quorate-browser.md5sums
        get_checksum: false
      register: quorate_probe_browser_package

    - name: Report a browser that the inventory lacks
      ansible.builtin.fail:
        msg: >-
          The package quorate-browser is installed, and the inventory lacks it. This role has changed nothing.
          To keep it, set quorate_probe_browser to true. To remove it, run 'apt purge quorate-browser' on the host
      when: quorate_probe_browser_package.stat.exists

# Under a second name the host would join again, and its first registration would fall silent and raise an alert.
- name: Refuse to rename an adopted probe
  when: quorate_probe_found.origin == "operator"
  ansible.builtin.import_tasks: same_name.yml
