# SPDX-License-Identifier: MIT
"""The container image: the programs, a shell and curl for checks and hooks, and their libraries.

`python3 -m bundle.image TREE ROOT` makes its root directory, for the Dockerfile, of what
`DESTDIR=TREE cmake --install` has installed. write() makes the whole image without Docker.
"""
import datetime
import gzip
import hashlib
import json
import pathlib
import shlex
import sys
import tempfile
from typing import Any

from bundle import debian, files

CONTAINER = pathlib.Path(__file__).resolve().parents[1] / "container"
SWARM_NAME = "localhost:0/vipgossip"  # stack.yml says why
SIZE_MAX = 31_000_000  # catches a large library that came along unnoticed
# The notify scripts of keepalived's images are mostly written for bash.
TOOLS = ("bin/bash", "bin/busybox", "bin/curl")
TOOL_PACKAGES = ("bash", "libtinfo6", "busybox-static", "curl")
DATA_PACKAGES = ("ca-certificates", "tzdata")
NOT_IN_IMAGE = ("usr/lib/", "lib/", "usr/share/")
CERTIFICATES = pathlib.Path("/usr/share/ca-certificates/mozilla")
ZONES = pathlib.Path("/usr/share/zoneinfo")
# A swarm's hosts have no package from which to copy these.
MONITORING = ("usr/share/vipgossip/monitoring/alarms.yml",
              "usr/share/vipgossip/monitoring/grafana.json")
DIRECTORIES = {"etc": 0o755, "root": 0o700, "run": 0o755, "tmp": 0o1777, "var/lib": 0o755,
               "var/tmp": 0o1777, "usr/lib64": 0o755, "usr/local/bin": 0o755}
LINKS = {"bin": "usr/bin", "sbin": "usr/sbin", "lib": "usr/lib", "lib64": "usr/lib64",
         "var/run": "../run"}
TEXTS = {"etc/passwd": "root:x:0:0:root:/root:/bin/sh\n"
                       "nobody:x:65534:65534:nobody:/nonexistent:/bin/false\n",
         "etc/group": "root:x:0:\nnogroup:x:65534:\n"}
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def add_programs(tree: pathlib.Path, system: debian.System,
                 root: pathlib.Path) -> set[debian.Package]:
    for path in files.below(tree):
        name = str(path.relative_to(tree))
        is_script = name.startswith("usr/share/vipgossip/") and path.stat().st_mode & 0o100
        if is_script or name in MONITORING or not name.startswith(NOT_IN_IMAGE):
            files.copy(path, root / name)
    files.copy(CONTAINER / "entrypoint", root / "usr/libexec/vipgossip/entrypoint")
    system.provide(TOOL_PACKAGES)
    taken = {name: system.find(name) for name in TOOLS}
    programs = [path for path in files.below(root) if debian.is_elf(path)]
    loader = debian.loader(programs[0])
    for name, path in system.libraries([*programs, *taken.values()]).items():
        if name != loader.name:
            taken[f"lib/{system.triplet}/{name}"] = path
    taken[str(loader.relative_to("/"))] = system.library(loader.name)
    for name, path in taken.items():
        files.copy(path, root / "usr" / name)
    # This machine's busybox has the same applets as that of another processor.
    for applet in debian.output("busybox", "--list").split():
        if not (root / "usr/bin" / applet).exists():
            (root / "usr/bin" / applet).symlink_to("busybox")
    return system.owners(taken.values())


def add_data(root: pathlib.Path) -> set[debian.Package]:
    # Not this machine's own bundle, which may trust local authorities.
    files.write(root / "etc/ssl/certs/ca-certificates.crt", b"".join(
        path.read_bytes().rstrip() + b"\n" for path in files.below(CERTIFICATES)))
    for path in files.below(ZONES):
        name = path.relative_to(ZONES)
        if name.parts[0] in ("right", "posix", "localtime") or name.suffix:
            continue
        copy = root / "usr/share/zoneinfo" / name
        if path.is_symlink():
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.symlink_to(path.readlink())
        else:
            files.copy(path, copy)
    files.copy(pathlib.Path("/usr/lib/os-release"), root / "etc/os-release")
    for target, text in TEXTS.items():
        files.write(root / target, text.encode())
    return {debian.installed(name) for name in DATA_PACKAGES}


def make_root(tree: pathlib.Path, system: debian.System, root: pathlib.Path) -> set[debian.Package]:
    """Fills the root directory of the image. Returns what it bundles."""
    for name, mode in DIRECTORIES.items():
        (root / name).mkdir(parents=True)
        (root / name).chmod(mode)
    bundled = add_programs(tree, system, root) | add_data(root)
    for name, target in LINKS.items():
        (root / name).symlink_to(target)
    for package in bundled:
        files.write(root / "var/lib/dpkg/status.d" / package.name, package.control.encode())
    documents = root / "usr/share/doc/vipgossip"
    files.copy(CONTAINER.parents[1] / "LICENSE", documents / "LICENSE")
    files.write(documents / f"{debian.LICENCES}.gz",
                gzip.compress(debian.licences(bundled).encode(), mtime=0))
    return bundled


def health_check(text: str) -> dict[str, Any]:
    options, _, command = text.partition("CMD")
    check: dict[str, Any] = {"Test": ["CMD", *json.loads(command)]}
    for option in options.split():
        name, _, seconds = option.partition("=")
        check[name.title().replace("-", "")] = int(seconds.removesuffix("s")) * 10**9
    return check


def settings() -> dict[str, Any]:
    """Reads the last stage of the Dockerfile, so that both ways build the same image."""
    stage = (CONTAINER / "Dockerfile").read_text("utf-8").rpartition("\nFROM scratch\n")[2]
    config: dict[str, Any] = {"Env": [PATH]}
    for line in stage.replace("\\\n", " ").splitlines():
        instruction, _, text = line.partition(" ")
        if instruction == "LABEL":
            config["Labels"] = dict(word.split("=", 1) for word in shlex.split(text))
        elif instruction == "HEALTHCHECK":
            config["Healthcheck"] = health_check(text)
        elif instruction in ("ENTRYPOINT", "CMD"):
            config[instruction.title()] = json.loads(text)
        elif instruction not in ("", "#") and line != "COPY --from=build /image/ /":
            raise debian.Error(f"{__file__} has no counterpart for the Dockerfile's: {line}")
    return config


def write(tree: pathlib.Path, system: debian.System, version: str, folder: pathlib.Path,
          published: str | None = None) -> set[debian.Package]:
    """Writes the image in the format of `docker save`. It also has the name `published`, so that
    the release's stack.yml and compose.yml work without the registry. Returns what it bundles."""
    names = [f"{name}:{tag}" for name in ("vipgossip", SWARM_NAME) for tag in (version, "latest")]
    if published:
        names.append(published)
    with tempfile.TemporaryDirectory() as work:
        root, saved = pathlib.Path(work, "root"), pathlib.Path(work, "saved")
        bundled = make_root(tree, system, root)
        saved.mkdir()
        files.tar(root, saved / "layer.tar")
        layer = (saved / "layer.tar").read_bytes()
        if len(layer) >= SIZE_MAX:
            raise debian.Error(f"the image has {len(layer)} bytes; the limit is {SIZE_MAX}")
        created = f"{datetime.datetime.fromtimestamp(files.timestamp(), datetime.UTC):%FT%TZ}"
        config = settings()
        config["Labels"]["org.opencontainers.image.version"] = version
        description = json.dumps({
            **debian.PROCESSORS[system.architecture].platform,
            "os": "linux", "created": created, "config": config,
            "history": [{"created": created, "created_by": "scripts/release"}],
            "rootfs": {"type": "layers",
                       "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}).encode()
        name = f"{hashlib.sha256(description).hexdigest()}.json"
        files.write(saved / name, description)
        files.write(saved / "manifest.json", json.dumps([{
            "Config": name, "Layers": ["layer.tar"], "RepoTags": names}]).encode())
        files.tar_gz(saved, folder / f"vipgossip-{version}-image-{system.architecture}.tar.gz")
    return bundled


if __name__ == "__main__":
    installed, image_root = map(pathlib.Path, sys.argv[1:])
    make_root(installed, debian.System(debian.native(), installed / "downloads"), image_root)
