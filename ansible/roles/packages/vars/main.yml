---
quorate_packages_path: >-
  {{ quorate_packages if quorate_packages is abs or quorate_packages.startswith('~')
     else inventory_dir | default('.', true) ~ '/' ~ quorate_packages }}
# Only a released collection has packages. They never replace a source that the user has chosen, even if that is missing.
quorate_packages_bundled: "{{ role_path }}/files"
quorate_packages_uses_bundled: >-
  {{ quorate_packages == '../build/deb' and quorate_packages_path is not link_exists and quorate_packages_bundled is directory }}
quorate_packages_folder: >-
  {{ quorate_packages_cache ~ '/repository' if quorate_packages_repository
     else quorate_packages_bundled if quorate_packages_uses_bundled | bool
     else quorate_packages_path }}
