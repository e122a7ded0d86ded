# SPDX-License-Identifier: MIT
"""What a probe finds: each check type against real servers, and beside other tools."""
