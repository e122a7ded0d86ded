#compdef quorate
# SPDX-License-Identifier: MIT
eval "$(command quorate completion zsh)"
_quorate "$@"
