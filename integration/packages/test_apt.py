# SPDX-License-Identifier: MIT
"""A release as an apt repository, on a stock Debian 12 and a stock Debian 13. Each host has a
stand-in for GitHub on its loopback address. Run by `scripts/test --long deb`."""
import contextlib
import os
import re
import shutil
import subprocess

import pytest

from lab import answering, artifacts, client, pages, paths, stock, tls

pytestmark = pytest.mark.long
NAMES = ("github.test", "assets.github.test")
REPOSITORY = "/Some-One/vipgossip"
# GitHub's last redirect leads to another host, with a signed query that must arrive unchanged.
QUERY = "sig=a%2Bb%2F%3D&rscd=attachment%3B+filename%3Dfile&disposition=attachment%3B%20filename"
SWITCHOVER_MS = 1000


class GitHub:
    """Serves the files of releases under their exact paths, and the last release as the latest."""

    def __init__(self, directory):
        self.directory, self.answers = directory, {}

    def gpg(self, signer, *command):
        home = self.directory / signer
        home.mkdir(mode=0o700, exist_ok=True)
        environment = {**os.environ, "GNUPGHOME": str(home)}
        try:
            subprocess.run(command, env=environment, cwd=home, check=True, timeout=120)
        finally:
            subprocess.run(["gpgconf", "--kill", "gpg-agent"], env=environment, check=True)

    def release(self, tag, package, signer="owner"):
        """Publishes the package, and returns the first block of the notes."""
        if not (self.directory / signer).exists():
            generate = pages.block("CONTRIBUTING.md", "gpg ").splitlines()[0]
            self.gpg(signer, "sh", "-ec", generate)
        folder = self.directory / tag
        folder.mkdir()
        shutil.copy(package, folder / f"vipgossip_{tag}_amd64.deb")
        for name in stock.OTHER_RELEASE_FILES:
            (folder / name).touch()
        self.gpg(signer, paths.ROOT / "scripts/apt-repository", folder)
        self.answers.clear()
        for file in folder.iterdir():
            self.serve(tag, file.name, file.read_bytes())
        notes = subprocess.check_output([paths.ROOT / "scripts/release-notes", folder,
                                         f"https://{NAMES[0]}{REPOSITORY}", tag], text=True)
        return re.search(r"```sh\n(.*?)```", notes, re.S)[1]

    def serve(self, tag, name, content):
        tagged = f"{REPOSITORY}/releases/download/{tag}/{name}"
        asset = f"/asset/{abs(hash(content))}?{QUERY}"
        self.answers.update({
            f"{REPOSITORY}/releases/latest/download/{name}":
                (302, {"Location": f"https://{NAMES[0]}{tagged}"}, b""),
            tagged: (302, {"Location": f"https://{NAMES[1]}{asset}"}, b""),
            asset: (200, {"Content-Type": "application/octet-stream"}, content)})


@pytest.fixture
def github(tmp_path_factory):
    """The folder's path is short, because gpg's sockets are in it."""
    return GitHub(tmp_path_factory.mktemp("gh"))


@pytest.fixture
def site(github):
    if reason := stock.missing():
        pytest.skip(reason)
    files = tls.certificate(github.directory, "github", ",".join(f"DNS:{one}" for one in NAMES))
    with stock.site(["wget"]) as one, contextlib.ExitStack() as running:
        running.enter_context(contextlib.closing(client.Services(one.net)))
        for host in one.hosts:
            server = answering.Answering(443, github.answers, ns=host.host.ns)
            tls.serve_tls(running.enter_context(contextlib.closing(server)), files)
            host.paste("apt-get update && apt-get install -y wget\n")
            shutil.copy(files[0], host.root / "usr/local/share/ca-certificates")
            host.paste(f"update-ca-certificates\necho 127.0.0.1 {' '.join(NAMES)} >>/etc/hosts\n")
        yield one


def version(host):
    return host.call("dpkg-query", "-W", "-f", "${Version}", "vipgossip").stdout


def assert_no_complaint(output):
    assert not re.search(r"^(W|E|Warning|Error):|^(Err|Ign):\d+ https:", output, re.M), output


def test_the_notes_install_it_and_apt_upgrades_one_node_after_the_other(site, github, tmp_path):
    package = artifacts.deb(tmp_path)
    install, configure = github.release("1", package), site.make_block()
    for host in site.hosts:
        # A strict umask must not hide the key from apt's own user.
        assert_no_complaint(host.paste(f"umask 077\n{install}"))
        host.paste(configure)
    holder, standby = site.roles(stock.VIP)
    before = [(version(host), host.show("MainPID")) for host in site.hosts]

    github.release("2", artifacts.repack(package, "+1"))
    upgrade = pages.block("docs/INSTALL.md", "apt update")
    with contextlib.closing(client.Client(site.net, stock.VIP)) as one:
        for host in (standby, holder):
            assert_no_complaint(host.paste(upgrade.replace("upgrade", "upgrade -y")))
            site.roles(stock.VIP)
        report = one.stop()
    print(f"apt upgrade: {report.lost} of {report.sent} lost, outage {report.outage_ms:.0f} ms")
    assert report.outage_ms < SWITCHOVER_MS + report.stall_ms_max, report.data
    for host, (old, pid) in zip(site.hosts, before):
        assert version(host) == f"{old}+1" and host.show("MainPID") != pid
        host.paste("apt-get purge -y vipgossip\n" + pages.block("docs/INSTALL.md", "rm /etc/apt/"))
        assert not list(host.root.glob("etc/apt/**/*vipgossip*"))


def test_apt_refuses_what_the_owner_has_not_signed(site, github, tmp_path):
    package = artifacts.deb(tmp_path)
    install = github.release("1", package)
    for host in site.hosts:
        host.paste(install)
    installed = version(site.hosts[0])

    def assert_refused(why):
        for host in site.hosts:
            output = host.paste("apt-get update || :\napt-get upgrade -y || :\n")
            assert re.search(why, output) and version(host) == installed, output

    newer = artifacts.repack(package, "+1")
    github.release("2", newer, signer="other")
    assert_refused("NO_PUBKEY|Missing key")

    github.release("3", newer)
    index = (github.directory / "3/Packages").read_bytes()
    github.serve("3", "Packages", index.replace(b"+1\n", b"+2\n"))
    assert_refused("Hash Sum mismatch")

    tampered = bytearray(newer.read_bytes())
    tampered[len(tampered) // 2] ^= 1
    github.serve("3", "Packages", index)
    github.serve("3", "vipgossip_3_amd64.deb", bytes(tampered))
    assert_refused("Hash Sum mismatch")

    github.serve("3", "vipgossip_3_amd64.deb", newer.read_bytes())
    for host in site.hosts:
        host.paste("apt-get upgrade -y\n")
        assert version(host) == f"{installed}+1"
