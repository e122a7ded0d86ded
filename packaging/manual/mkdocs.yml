# The manual as a site: `make manual`. hooks.py takes the navigation from docs/README.md.
site_name: quorate
docs_dir: ../../docs
site_dir: ../../build/manual
use_directory_urls: false
theme: {name: mkdocs, highlightjs: false, navigation_depth: 3}
hooks: [hooks.py]
