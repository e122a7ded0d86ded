# SPDX-License-Identifier: MIT
"""The API, the command line and files: how objects are created and changed, and by whom."""
