# SPDX-License-Identifier: MIT
"""From votes and jobs to alerts, and what silences or explains them."""
