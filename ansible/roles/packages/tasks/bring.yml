---
# The host's list of what is installed tells the controller's apt what is missing; the copies go when they are installed.
- name: Make a place for the packages
  ansible.builtin.tempfile:
    state: directory
    prefix: quorate-
  register: quorate_packages_there
  changed_when: false

- name: Make a place for the host's package status
  ansible.builtin.tempfile:
    state: directory
    prefix: quorate-
  delegate_to: localhost
  vars: &unprivileged
    ansible_become: false # the keyword become would lose against this variable in the inventory
  register: quorate_packages_here
  changed_when: false

- name: Bring the packages and install them
  block:
    - name: Fetch the host's package status
      ansible.builtin.fetch:
        src: /var/lib/dpkg/status
        dest: "{{ quorate_packages_here.path }}/status"
        flat: true
      changed_when: false
      when: quorate_packages_dependencies != "target"

    - name: Download what the host lacks to the controller
      quorate.quorate.package_offer:
        folder: "{{ quorate_packages_folder }}"
        names: "{{ quorate_packages_names }}"
        also: "{{ quorate_packages_also }}"
        architecture: "{{ quorate_packages_architecture.stdout }}"
        status: "{{ (quorate_packages_here.path ~ '/status') if quorate_packages_dependencies != 'target' else omit }}"
        optional: "{{ quorate_packages_dependencies == 'auto' }}"
        distribution: "{{ ansible_facts.distribution }}"
        release: "{{ ansible_facts.distribution_release }}"
        sources: "{{ quorate_packages_sources }}"
        cache: "{{ quorate_packages_cache }}"
        bundle: "{{ quorate_packages_here.path }}/bundle.tar"
      delegate_to: localhost
      vars: *unprivileged
      register: quorate_packages_bundle

    - name: Copy the packages to the host
      ansible.builtin.copy:
        src: "{{ quorate_packages_here.path }}/bundle.tar"
        dest: "{{ quorate_packages_there.path }}/bundle.tar"
        mode: "0600"
      changed_when: false

    - name: Install the packages
      quorate.quorate.package:
        packages: "{{ quorate_packages_offer.packages }}"
        also: "{{ quorate_packages_also }}"
        bundle: "{{ quorate_packages_there.path }}/bundle.tar"
        offline: "{{ quorate_packages_bundle.complete }}"
        proxy: "{{ quorate_packages_proxy | default(omit, true) }}"

  always:
    - name: Remove the copies
      ansible.builtin.file:
        path: "{{ quorate_packages_there.path }}"
        state: absent
      changed_when: false

    - name: Remove the copy of the status
      ansible.builtin.file:
        path: "{{ quorate_packages_here.path }}"
        state: absent
      delegate_to: localhost
      vars: *unprivileged
      changed_when: false
