# SPDX-License-Identifier: MIT
"""The commands and files in the manual, run as they are written."""
