# Makes and tests the packages of a tag, and publishes them as its release. See docs/contributing/releasing.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

# Two runs for one tag would each create a draft.
concurrency:
  group: release-${{ github.ref }}

jobs:
  packages:
    name: Debian ${{ matrix.debian }} (${{ matrix.architecture }})
    strategy:
      fail-fast: false
      matrix:
        # The tar and the image come from Debian 12, since that tar also runs on older systems.
        include:
          - { debian: 12, architecture: amd64, runner: ubuntu-24.04, options: "" }
          - { debian: 12, architecture: arm64, runner: ubuntu-24.04-arm, options: "" }
          - { debian: 13, architecture: amd64, runner: ubuntu-24.04, options: --only-deb }
          - { debian: 13, architecture: arm64, runner: ubuntu-24.04-arm, options: --only-deb }
    runs-on: ${{ matrix.runner }}
    # A release uses no cache, and a private repository's runners have two cores.
    timeout-minutes: 120
    container:
      image: debian:${{ matrix.debian }}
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
      - run: tools/release ${{ matrix.options }} "$GITHUB_REF_NAME"
      - run: tools/test
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages-deb${{ matrix.debian }}-${{ matrix.architecture }}
          path: build/dist/
          if-no-files-found: error
          overwrite: true

  # The only job that can write. It runs nothing that a build has fetched or made.
  publish:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      # Each job's files get their own folder, so that none replaces another's.
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: packages-*
          path: build/downloads
      - run: tools/release --publish build/downloads "$GITHUB_REF_NAME"
        env:
          GITHUB_TOKEN: ${{ github.token }}
