# Runs each check of `tools/test --full` as a job. See docs/contributing/releasing.md.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      checks: ${{ steps.list.outputs.checks }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      # Some tests of the full suite assume amd64, so arm64 runs the quick one.
      - id: list
        shell: bash
        run: |
          steps=$(tools/test --full --list)
          checks=$(jq <<<"$steps" --raw-input --null-input --compact-output '
            [inputs | [splits(" +")] | select(.[1] == "check")
              | {step: .[0], suite: "full", architecture: "amd64", runner: "ubuntu-24.04"}]
            + [{step: "black-box", suite: "quick", architecture: "arm64", runner: "ubuntu-24.04-arm"}]')
          echo "checks=$checks" >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.step }} (${{ matrix.architecture }})
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.checks) }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 75
    container:
      image: debian:12
      # Tests kill processes, which an init must reap, and mount small disks to fill them.
      options: --init --privileged
    env:
      # The results of compilers and clang-tidy, and downloads.
      CACHES: |
        ~/.cache
        ~/.npm
        ~/go/pkg/mod
        build/go
        build/gocache
      # Each container installs the compilers again, so their files' times say nothing.
      CCACHE_COMPILERCHECK: content
      # Outside the caches: a copy of GCC for each step would crowd out the rest.
      RATTLER_CACHE_DIR: /tmp/rattler
    steps:
      - name: Prepare the container for a git clone
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates ccache git python3 zstd
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # The libraries are compared with those of the last release.
      # A cache can't be changed, so each run saves its own, and begins with its step's newest.
      - id: cache
        uses: actions/cache/restore@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: ${{ env.CACHES }}
          key: ${{ matrix.architecture }}/${{ matrix.step }}/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ matrix.architecture }}/${{ matrix.step }}/
      - run: tools/test --${{ matrix.suite }} --step ${{ matrix.step }}
      # Only after a success, since a job that failed early has used few of them.
      - name: Remove the objects that this job didn't use
        run: ccache --evict-older-than 7200s
      - uses: actions/cache/save@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        if: ${{ !cancelled() && steps.cache.outcome == 'success' }}
        with:
          path: ${{ env.CACHES }}
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: test-logs-${{ matrix.step }}-${{ matrix.architecture }}
          path: build/test-logs/

  # Branch protection can require this one job. A skipped job would count as passed, so it always runs.
  all:
    needs: check
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: test "${{ needs.check.result }}" = success
