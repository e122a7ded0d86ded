---
quorate_packages: ../build/deb
quorate_packages_also: []
quorate_packages_repository: ""
quorate_packages_key: ""
quorate_packages_dependencies: auto
quorate_packages_sources: []
quorate_packages_proxy: ""
quorate_packages_cache: ~/.cache/quorate-ansible
quorate_packages_allow_downgrade: false
