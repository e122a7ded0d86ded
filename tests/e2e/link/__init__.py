# SPDX-License-Identifier: MIT
"""Probes and the coordinator: joining, the door and its certificates, bad lines, and the spool."""
