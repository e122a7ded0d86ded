# SPDX-License-Identifier: MIT
"""Channels, routes, people, and the messages that they get."""
