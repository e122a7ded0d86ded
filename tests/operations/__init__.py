# SPDX-License-Identifier: MIT
"""Random operations: no sequence of valid requests and ordinary faults may crash the coordinator. See README.md here."""
