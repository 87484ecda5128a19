# SPDX-License-Identifier: MIT
"""The working tree, and how it differs from a commit. Root runs this, so .git is only read."""
import hashlib
import os
import pathlib
import subprocess
from typing import Callable, Iterable

ROOT = pathlib.Path(__file__).resolve().parents[2]
NO_COMMIT = "00000000"


def entries_of(name: str) -> list[str]:
    """Returns the lines of a file, without comments. A missing file has none."""
    path = ROOT / name
    lines = path.read_text("utf-8").splitlines() if path.exists() else []
    return [line for line in map(str.strip, lines) if line and not line.startswith("#")]


def replace(name: str, text: str) -> None:
    """Writes a file atomically. Root runs the tests, but the owner of the tree commits the file."""
    draft = (ROOT / name).with_suffix(".draft")
    draft.write_text(text, "utf-8")
    owner = draft.parent.stat()
    os.chown(draft, owner.st_uid, owner.st_gid)
    draft.replace(ROOT / name)


def git(*arguments: str) -> str | None:
    """Returns the output, or None where git, the repository or the commit is missing."""
    try:
        done = subprocess.run(["git", "-c", f"safe.directory={ROOT}", "-C", ROOT, *arguments],
                              capture_output=True, timeout=60, check=False)
    except FileNotFoundError:
        return None
    return os.fsdecode(done.stdout) if done.returncode == 0 else None


def head() -> str:
    return (git("rev-parse", "--short=8", "HEAD") or NO_COMMIT).strip()


def has_history() -> bool:
    """False in a shallow clone, and in an archive, even below another repository."""
    return (ROOT / ".git").exists() and git("rev-parse", "--is-shallow-repository") == "false\n"


def follows(commit: str, earlier: str) -> bool:
    """Returns whether `commit` is a descendant of `earlier`, and not that commit itself."""
    return bool(git("rev-list", "-1", "--ancestry-path", f"{earlier}..{commit}", "--"))


def blob_id(path: pathlib.Path) -> str:
    content = os.fsencode(os.readlink(path)) if path.is_symlink() else path.read_bytes()
    return hashlib.sha1(b"blob %d\0%s" % (len(content), content)).hexdigest()


def blob_ids(commit: str, paths: Iterable[str]) -> dict[str, str] | None:
    """Maps the commit's files below `paths` to their ids. Returns None if it is not here."""
    listed = git("ls-tree", "-rz", f"{commit}^{{commit}}", "--", *paths)
    if listed is None:
        return None
    entries = (entry.partition("\t") for entry in listed.split("\0") if entry)
    return {name: fields.split()[2] for fields, _, name in entries}


def since(commit: str, is_wanted: Callable[[str], bool]) -> dict[str, str] | None:
    """Maps each wanted file that was added, changed or removed to its blob id, or to "".
    Returns None if the commit is not here."""
    then = blob_ids(commit, ["."])
    present = git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    if then is None or present is None:
        return None
    now = {name: blob_id(ROOT / name) for name in present.split("\0")
           if is_wanted(name) and ((ROOT / name).is_file() or (ROOT / name).is_symlink())}
    return {name: now.get(name, "") for name in sorted(then.keys() | now.keys())
            if is_wanted(name) and then.get(name) != now.get(name)}
