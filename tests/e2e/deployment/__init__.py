# SPDX-License-Identifier: MIT
"""Installing quorate: setup, packages on real hosts, Ansible, containers and the static programs."""
