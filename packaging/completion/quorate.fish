# SPDX-License-Identifier: MIT
command quorate completion fish | source
