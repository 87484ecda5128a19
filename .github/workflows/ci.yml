# SPDX-License-Identifier: MIT
# Runs the regular suite and the sanitizers for each change, and every long part each night. For a
# tag vVERSION it then publishes the release folder as a GitHub release, and one image for all
# processors in the repository's container registry. It attests both. With the secret
# APT_SIGNING_KEY (CONTRIBUTING.md), the release is also a signed apt repository.
name: ci

"on":
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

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
      volumes: ["/lib/modules:/lib/modules:ro"]
    steps:
      - name: Install kmod, and git, without which the checkout has no history
        run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates kmod
      - name: Load the module that Proxmox's firewall and Docker without its proxy need
        run: modprobe br_netfilter
        continue-on-error: true
      - uses: actions/checkout@v7
        with:
          # The tests run an earlier version beside this one.
          fetch-depth: 0
          persist-credentials: false
      - run: .ci/run

  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        working-directory: scripts/long
        run: |
          case $GITHUB_EVENT_NAME in
          schedule | workflow_dispatch) names=(*) ;;
          *) names=(sanitizers) ;;
          esac
          echo "names=$(jq -cn '$ARGS.positional' --args "${names[@]}")" >>"$GITHUB_OUTPUT"

  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    container:
      image: debian:12
      options: --privileged --init
      # Overlays and Docker engines cannot keep their files on the container's own overlay.
      volumes: [/tmp, /var/tmp, /var/cache/vipgossip-test, "/lib/modules:/lib/modules:ro"]
    steps:
      - name: Install kmod, and git, without which the checkout has no history
        run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates kmod
      - name: Load the module that Proxmox's firewall and Docker without its proxy need
        run: modprobe br_netfilter
        continue-on-error: true
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: .ci/run --long ${{ matrix.part }}

  build:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [test, long]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: debian:12
    outputs:
      image: ${{ steps.image.outputs.name }}
    steps:
      - name: Install git and Python
        run: |
          apt-get update && apt-get upgrade -y
          apt-get install -y --no-install-recommends git ca-certificates python3
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Check that the tag names the version
        run: grep -F "project(vipgossip VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - name: Name the image
        id: image
        shell: bash
        run: echo "name=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
      - run: scripts/release --image "$IMAGE" build-release
        env:
          IMAGE: ${{ steps.image.outputs.name }}
      - name: Check that the source code of the bundled packages is complete
        run: test ! -e build-release/DO-NOT-PUBLISH.txt
      - uses: actions/upload-artifact@v7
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
      id-token: write
      attestations: write
      artifact-metadata: write
    env:
      GH_TOKEN: ${{ github.token }}
      IMAGE: ${{ needs.build.outputs.image }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: build-release
      - run: sha256sum --check SHA256SUMS
        working-directory: build-release
      - name: Install the package on Ubuntu
        run: |
          sudo apt-get update
          sudo apt-get install -y apt-utils ./build-release/vipgossip_*_amd64.deb
          vipgossip --version | grep -F "${GITHUB_REF_NAME#v}"
      - name: Let its daemon hold a VIP, on a link that leads nowhere
        shell: sudo bash -e {0}
        run: |
          trap 'journalctl -u vipgossipd --no-pager' EXIT
          ip link add trial up type veth peer name trial-peer
          ip link set trial-peer up
          ip address add 192.0.2.1/24 dev trial
          vipgossip keygen /etc/vipgossip/cluster.key
          cat >/etc/vipgossip/vipgossip.conf <<END
          cluster = "trial"
          node "a" { address = "192.0.2.1" }
          vip "web" { address = "192.0.2.100" }
          END
          systemctl start vipgossipd
          timeout 30 sh -c 'until ip address show trial | grep -F 192.0.2.100/; do sleep 1; done'
          vipgossip status --json
          systemctl stop vipgossipd
      - name: Sign the apt index, if the repository has a key
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
        run: |
          [ -n "$APT_SIGNING_KEY" ] || exit 0
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
          gpg --batch --import <<<"$APT_SIGNING_KEY"
          scripts/apt-repository build-release
      - name: Begin the notes with the install commands
        run: >-
          scripts/release-notes build-release "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          "$GITHUB_REF_NAME" >"$RUNNER_TEMP/notes"
      - name: Push the image
        id: push
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          digest=$(scripts/push-image build-release)
          echo "digest=$digest" >>"$GITHUB_OUTPUT"
      - name: Attest the image
        uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ needs.build.outputs.image }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
      - name: Attest the files
        uses: actions/attest-build-provenance@v4
        with:
          subject-path: build-release/*
      # If this fails, make the package public in its settings, and run the job again.
      - name: Check that anyone can pull the image that stack.yml names
        run: docker logout ghcr.io && docker pull "$IMAGE:${GITHUB_REF_NAME#v}"
      - name: Publish the files
        run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file "$RUNNER_TEMP/notes" --generate-notes
          build-release/*
