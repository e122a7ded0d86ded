# SPDX-License-Identifier: MIT
"""The data and the programs of earlier releases."""
