# SPDX-License-Identifier: MIT
"""The store: backups, damage, PostgreSQL, and coordinators that share it."""
