# SPDX-License-Identifier: MIT
"""What the tests of several subjects share. No test file imports another."""
