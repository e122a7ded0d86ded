# SPDX-License-Identifier: MIT
# shellcheck shell=bash
eval "$(command quorate completion bash)"
