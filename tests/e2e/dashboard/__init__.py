# SPDX-License-Identifier: MIT
"""The dashboard in Chromium, and logins."""
