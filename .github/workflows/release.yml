# Makes the packages of a tag from tools/release, and publishes nothing. See docs/contributing/releasing.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  packages:
    name: ${{ matrix.architecture }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container:
      image: debian:12
      # Tests kill processes, which an init must reap, and mount small disks to fill them.
      options: --init --privileged
    steps:
      - name: Prepare the container for a git clone
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # This also fetches the Go library's tag.
      - run: tools/release "$GITHUB_REF_NAME"
      - run: tools/test
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: keyledger-${{ github.ref_name }}-${{ matrix.architecture }}
          path: build/dist/
          if-no-files-found: error
