# A tag such as v0.3.0 is built and published. With the secret SIGNING_KEY, it is also signed and added to a package repository; see CONTRIBUTING.md.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

# Each release must find the previous one.
concurrency: release

env:
  REGISTRY: ghcr.io/${{ github.repository }}

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged # buildah and mmdebstrap mount file systems
    defaults:
      run:
        shell: bash
    outputs:
      signed: ${{ steps.key.outputs.signed }}
    steps:
      - run: apt-get update && apt-get dist-upgrade -y && apt-get install -y --no-install-recommends ca-certificates gh git gpg gpg-agent make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      # npm runs before the key is on this machine.
      - run: make build/web/files.c
      - id: key
        run: |
          [ -n "$SIGNING_KEY" ] || exit 0
          gpg --batch --import <<<"$SIGNING_KEY"
          [ -n "$(gpg --batch --list-secret-keys)" ] || { echo "SIGNING_KEY has no secret key; accepted: the output of gpg --armor --export-secret-keys"; exit 1; }
          echo signed=true >>"$GITHUB_OUTPUT"
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
      - run: sh packaging/release/earlier.sh build/earlier
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
      - run: make release HOMEPAGE="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" EARLIER=build/earlier
      # A repository has one site on GitHub Pages, so a deployment of its own would erase the packages.
      - if: steps.key.outputs.signed == 'true'
        run: make manual HOMEPAGE="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" && cp -r build/manual build/release/apt/manual
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: build/release
          if-no-files-found: error

  attach:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: |
          mapfile -t files < <(awk '{ print $2 }' SHA256SUMS)
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "quorate ${GITHUB_REF_NAME#v}" --notes-file NOTES.md \
            SHA256SUMS* "${files[@]}"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

  # This follows `attach`, which fails for a version that exists, so published images are never replaced.
  images:
    needs: attach
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      packages: write
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends buildah ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: build/release
      - run: printenv PASSWORD | sh packaging/release/push.sh build/release "$REGISTRY"
        env:
          REGISTRY_USER: ${{ github.actor }}
          PASSWORD: ${{ github.token }}

  repository:
    needs: [build, attach]
    if: needs.build.outputs.signed == 'true'
    runs-on: ubuntu-24.04
    permissions:
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - uses: actions/upload-pages-artifact@v5
        with:
          path: apt
      - uses: actions/deploy-pages@v5
