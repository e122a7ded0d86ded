# SPDX-License-Identifier: MIT
"""Monitors from other systems: import and service discovery."""
