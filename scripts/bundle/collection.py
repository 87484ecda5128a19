# SPDX-License-Identifier: MIT
"""The Ansible collection of a release. `ansible-galaxy collection build` is not used, because its
archive depends on the time and on the order in which the file system lists a folder."""
import hashlib
import json
import pathlib
import re
import tempfile

from bundle import files

SOURCE = pathlib.Path(__file__).resolve().parents[1] / "ansible"
# A clone may have its user's inventory and cluster key beside these.
CONTENTS = ("README.md", "inventory.example/hosts.yml", "meta/*.yml", "playbooks/*.yml",
            "roles/vipgossip/**/*")
FORMAT = 1


def read_galaxy() -> dict[str, object]:
    text = (SOURCE / "galaxy.yml").read_text("utf-8")
    return {key: json.loads(value) for key, value in re.findall(r"^(\w+): (.*)$", text, re.M)}


def describe(tree: pathlib.Path, path: pathlib.Path) -> dict[str, object]:
    """Returns the entry of a file or folder in the collection's lists."""
    digest = hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else None
    return {"name": str(path.relative_to(tree)), "ftype": "file" if digest else "dir",
            "chksum_type": "sha256" if digest else None, "chksum_sha256": digest, "format": FORMAT}


def write_json(target: pathlib.Path, content: dict[str, object]) -> None:
    files.write(target, json.dumps({**content, "format": FORMAT}, indent=1).encode())


def fill(tree: pathlib.Path, galaxy: dict[str, object]) -> None:
    for path in (path for pattern in CONTENTS for path in SOURCE.glob(pattern) if path.is_file()):
        files.copy(path, tree / path.relative_to(SOURCE))
    entries = [describe(tree, path) for path in (tree, *sorted(tree.rglob("*")))]
    write_json(tree / "FILES.json", {"files": entries})
    write_json(tree / "MANIFEST.json", {"collection_info": galaxy,
                                        "file_manifest_file": describe(tree, tree / "FILES.json")})


def write(folder: pathlib.Path) -> pathlib.Path:
    galaxy = read_galaxy()
    target = folder / f"{galaxy['namespace']}-{galaxy['name']}-{galaxy['version']}.tar.gz"
    with tempfile.TemporaryDirectory() as name:
        fill(pathlib.Path(name), galaxy)
        files.tar_gz(pathlib.Path(name), target)
    return target
