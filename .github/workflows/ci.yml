# SPDX-License-Identifier: MIT
# Runs the tests. For a tag vVERSION it then publishes the release folder as a GitHub release, and
# one image for all processors in the repository's container registry.
name: ci

"on":
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      # The tests make network namespaces, mount file systems and boot systemd.
      options: --privileged --init
    steps:
      - name: Install git, without which the checkout has no history
        run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          # The tests run an earlier version beside this one.
          fetch-depth: 0
          persist-credentials: false
      - run: .ci/run

  build:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: debian:12
    steps:
      - name: Install git and Python
        run: |
          apt-get update && apt-get upgrade -y
          apt-get install -y --no-install-recommends git ca-certificates python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check that the tag names the version
        run: grep -F "project(vipgossip VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - run: scripts/release build-release
      - name: Check that the source code of the bundled packages is complete
        run: test ! -e build-release/DO-NOT-PUBLISH.txt
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: build-release
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          parts=()
          for processor in amd64 arm64 armhf; do
              docker load --input "vipgossip-$version-image-$processor.tar.gz"
              docker tag "vipgossip:$version" "$image:$version-$processor"
              docker push "$image:$version-$processor"
              parts+=("$image:$version-$processor")
          done
          docker buildx imagetools create --tag "$image:$version" --tag "$image:latest" "${parts[@]}"
      - name: Publish the packages
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes ./*
