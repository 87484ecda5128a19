# SPDX-License-Identifier: MIT
"""Copies and archives whose bytes do not depend on the time, the user or the file system."""
import gzip
import os
import pathlib
import shutil
import tarfile


def timestamp() -> int:
    return int(os.environ["SOURCE_DATE_EPOCH"])


def below(directory: pathlib.Path) -> list[pathlib.Path]:
    """Lists all files below the directory, sorted."""
    return sorted(path for path in directory.rglob("*") if path.is_file())


def write(target: pathlib.Path, content: bytes, mode: int = 0o644) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_bytes(content)
    target.chmod(mode)


def copy(source: pathlib.Path, target: pathlib.Path) -> None:
    """Copies the content, through symbolic links, and whether it is executable."""
    write(target, source.read_bytes(), 0o755 if source.stat().st_mode & 0o100 else 0o644)


def tar(directory: pathlib.Path, target: pathlib.Path) -> None:
    """Archives what is in the directory, sorted and owned by root."""
    with tarfile.open(target, "w", format=tarfile.GNU_FORMAT) as archive:
        for path in sorted(directory.rglob("*")):
            archive.add(path, str(path.relative_to(directory)), recursive=False, filter=anonymous)


def anonymous(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = "root"
    member.mtime = timestamp()
    return member


def tar_gz(directory: pathlib.Path, target: pathlib.Path) -> None:
    plain = target.with_suffix("")
    tar(directory, plain)
    with plain.open("rb") as source, gzip.GzipFile(target, "wb", 6, mtime=0) as packed:
        shutil.copyfileobj(source, packed)
    plain.unlink()
