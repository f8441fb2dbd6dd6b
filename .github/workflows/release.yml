name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  package:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # The test mounts /proc and /dev in a bare Debian.
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - name: Install the tools of the next steps
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install g++, CMake and Node.js
        run: cmake/dev/toolchain.sh
      - name: Make the packages, and use each in a bare Debian
        run: ./dev test release
      - name: Check that the packages have the version of the tag
        run: ls "build/package/janus_${GITHUB_REF_NAME#v}_"*.deb
      - name: Take the notes from the changelog
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" \
            '$1 == "##" { is_wanted = $2 == version; next } is_wanted' CHANGELOG.md |
            sed -E "s,\]\((docs|examples)/,](/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/\1/,g" \
              >build/package/notes.md
          test -s build/package/notes.md
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/package

  # Only this job may write, so that the build and its downloads cannot change the repository.
  publish:
    needs: package
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum janus* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Janus ${GITHUB_REF_NAME#v}" \
            --notes-file notes.md janus* SHA256SUMS
