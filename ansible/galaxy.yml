# SPDX-License-Identifier: MIT
namespace: quorate
name: quorate
version: 0.11.0+0.dev
readme: README.md
authors:
  - the quorate authors
description: Deploys quorate, a distributed blackbox probe network, and registers its monitors.
license:
  - MIT
tags:
  - monitoring
  - infrastructure
  - linux
dependencies: {}
repository: ""  # `make release` sets it
build_ignore:
  - .ansible-lint
