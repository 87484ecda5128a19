# SPDX-License-Identifier: MIT
"""The working tree, and how it differs from a release. Root runs this, so .git is only read."""
import hashlib
import os
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
EARLIER_VERSION = "integration/earlier-version"
# Holds the progress of the long runs. Git ignores it.
PROGRESS = "build-long"


def entries_of(name: str) -> list[str]:
    """Returns the lines of a file, without comments. A missing file has none."""
    path = ROOT / name
    lines = path.read_text("utf-8").splitlines() if path.exists() else []
    return [line for line in map(str.strip, lines) if line and not line.startswith("#")]


def give_to_owner(path: pathlib.Path) -> None:
    """Root runs the tests, but the owner of the tree commits or deletes what they write."""
    owner = ROOT.stat()
    os.chown(path, owner.st_uid, owner.st_gid)


def progress_directory() -> pathlib.Path:
    (ROOT / PROGRESS).mkdir(exist_ok=True)
    give_to_owner(ROOT / PROGRESS)
    return ROOT / PROGRESS


def replace(path: pathlib.Path, text: str) -> None:
    """Writes a file atomically."""
    draft = path.with_suffix(".draft")
    draft.write_text(text, "utf-8")
    give_to_owner(draft)
    draft.replace(path)


def git(*arguments: str) -> str | None:
    """Returns the output, or None where git, the repository or the commit is missing."""
    try:
        done = subprocess.run(["git", "-c", f"safe.directory={ROOT}", "-C", ROOT, *arguments],
                              capture_output=True, timeout=60, check=False)
    except FileNotFoundError:
        return None
    return os.fsdecode(done.stdout) if done.returncode == 0 else None


def head() -> str:
    return (git("rev-parse", "--short=8", "HEAD") or "-").strip()


def has_history() -> bool:
    """False in a shallow clone, and in an archive, even below another repository."""
    return (ROOT / ".git").exists() and git("rev-parse", "--is-shallow-repository") == "false\n"


def previous_release() -> str:
    """Returns the commit of the release that precedes this tree, or "-" if none is named."""
    return next(iter(entries_of(EARLIER_VERSION)), "-")


def blob_id(path: pathlib.Path) -> str:
    content = os.fsencode(os.readlink(path)) if path.is_symlink() else path.read_bytes()
    return hashlib.sha1(b"blob %d\0%s" % (len(content), content)).hexdigest()


def files_of(commit: str, *paths: str) -> dict[str, str]:
    """Maps a commit's files below `paths` to their blob ids. A missing commit has no files."""
    listed = git("ls-tree", "-rz", f"{commit}^{{commit}}", "--", *paths) or ""
    entries = (entry.partition("\t") for entry in listed.split("\0") if entry)
    return {name: fields.split()[2] for fields, _, name in entries}


def files_now(*paths: str) -> dict[str, str]:
    """Maps the working tree's files below `paths` to their blob ids, committed or not."""
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *paths) or ""
    return {name: blob_id(ROOT / name) for name in listed.split("\0")
            if (ROOT / name).is_file() or (ROOT / name).is_symlink()}


def has_changed_since(commit: str, *paths: str) -> bool:
    """Also true if git cannot tell."""
    then = files_of(commit, *paths)
    return not then or then != files_now(*paths)
