---
argument_specs:
  main:
    short_description: Install packages from the controller
    description: Used by the other roles.
    options: &options
      quorate_packages_names:
        description: Names of the packages.
        type: list
        elements: str
        required: true
      quorate_packages_also:
        description: Packages of the host's distribution that it needs beside what they depend on.
        type: list
        elements: str
        default: []
      quorate_packages:
        description:
          - Folder on the controller with the packages, as C(make deb) leaves them. Relative to the inventory's folder.
          - If this has its default and that folder does not exist, a released collection installs the packages that it contains.
        type: path
        default: ../build/deb
      quorate_packages_repository:
        description:
          - URL of a signed package repository, as C(make release) leaves it. The controller takes quorate's packages from there,
            and not from the folder I(quorate_packages).
        type: str
        default: ""
      quorate_packages_key:
        description: File on the controller with the public key of that repository, C(quorate.asc). Relative to the inventory's folder.
        type: str
        default: ""
      quorate_packages_dependencies:
        description:
          - Who fetches what the packages depend on.
          - C(controller) downloads it with its own apt and brings it along, so that the host needs no package repository.
          - C(target) lets the host ask the repositories that it is configured for.
          - C(auto) is C(target) if the controller has another release or no apt, and I(quorate_packages_sources) is empty. Otherwise it is C(controller).
        type: str
        choices: [auto, controller, target]
        default: auto
      quorate_packages_sources:
        description:
          - With C(controller), lines for C(sources.list).
          - Without them, the controller's own; needed when the host has another release than the controller.
        type: list
        elements: str
        default: []
      quorate_packages_proxy:
        description: With C(target), the HTTP proxy on the way to the repositories.
        type: str
        default: ""
      quorate_packages_cache:
        description: Folder on the controller for downloaded dependencies.
        type: path
        default: ~/.cache/quorate-ansible
      quorate_packages_allow_downgrade:
        description: Whether a package or the static probe may be replaced by an older version.
        type: bool
        default: false
  plan:
    short_description: Only see what is to be done
    description: Leaves it in the variable C(quorate_packages_plan).
    options: *options
  remove:
    short_description: Remove packages, and what was installed for them
    options: *options
