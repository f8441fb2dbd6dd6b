name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The job `ci` gives the first result. The others together are `./dev test --all`.
  test:
    name: ${{ matrix.build }} ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        build: [ci, dev, address, thread, gcc, clang, newest, arm, macos, editors]
        # Each program of `full` contains a sanitized runtime. Together they would not fit on the
        # 14 GB of a runner, so the build is divided by its folders of tests.
        include:
          - {build: full, part: runtime}
          - {build: full, part: language}
          - {build: full, part: simulations}
          - {build: full, part: cmake}
          - {build: full, part: others}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The fault lab creates network namespaces, and killed servers need a process that reaps them.
      options: --privileged --init
    timeout-minutes: 240
    env:
      BUILD: ${{ matrix.build }}
      CCACHE_DIR: /var/cache/ccache
      CCACHE_MAXSIZE: 800M
      CCACHE_COMPILERCHECK: content
    steps:
      - name: Install the tools of the next steps
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git make zstd
      - uses: actions/checkout@v7
        with:
          # The linters and the tests of upgrades read the commits of earlier releases.
          fetch-depth: 0
      - name: Let git use the checkout, which belongs to a user outside the container
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v6
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ matrix.build }}${{ matrix.part }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.build }}${{ matrix.part }}-
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install g++, CMake and Node.js
        run: cmake/dev/toolchain.sh
      - name: Run the steps of .ci/run with the compiler cache
        if: matrix.build == 'ci'
        run: ./dev test --ci
      - name: Run all tests of one build
        if: matrix.build != 'ci' && matrix.build != 'full'
        run: ./dev -DJANUS_WERROR=ON test --all "$BUILD"
      - name: Run one part of the tests of the build `full`
        if: matrix.build == 'full'
        shell: bash
        env:
          PART: ${{ matrix.part }}
        run: |
          declare -A folders=([runtime]="runtime" [language]="run;conformance" [cmake]="cmake"
            [simulations]="simulations;soak;scenarios;oracle;fuzz;mixed;golden;unit")
          # The last part takes all other default folders, so that a new folder is not forgotten.
          folders[others]="$(tr '\n' ' ' <tests/CMakeLists.txt |
            grep -oP 'if\(NOT folders\) +set\(folders \K[^)]+' | xargs -n 1 |
            grep -vxF "$(tr '; ' '\n' <<<"${folders[*]}")" | paste -s -d ';')"
          examples=OFF
          [[ "$PART" != others ]] || examples=ON
          ./dev -DJANUS_WERROR=ON -DJANUS_TEST_FOLDERS="${folders[$PART]}" \
            -DJANUS_BUILD_EXAMPLES="$examples" test --all full
