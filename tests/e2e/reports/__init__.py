# SPDX-License-Identifier: MIT
"""History, reports, SLOs and status pages."""
