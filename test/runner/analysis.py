# SPDX-License-Identifier: MIT
"""Tells test/lint.sh which C files are new to the static analyzers."""
import pathlib

from runner import tree

FOLDERS = ("src", "test")


def released() -> set[str]:
    """Returns the blob ids that were analyzed for a release. The newest tag counts too, because
    a release's own tree names the release before it in integration/earlier-version."""
    tag = tree.git("describe", "--tags", "--abbrev=0", "--match=v[0-9]*") or ""
    analyzed: set[str] = set()
    for release in (tree.previous_release(), *tag.split()):
        if tree.files_of(release, ".clang-tidy") == tree.files_now(".clang-tidy"):
            exempt = (tree.git("show", f"{release}:test/c-exempt.txt") or "").splitlines()
            analyzed |= {blob for name, blob in tree.files_of(release, *FOLDERS).items()
                         if name not in exempt}
    return analyzed


def unanalyzed(cache: pathlib.Path) -> list[str]:
    """Goes by content: a moved file stays analyzed, and one that was exempt never was. `cache`
    lists the blob ids that have passed on this machine."""
    analyzed = released() | set(cache.read_text("ascii").split() if cache.exists() else ())
    return [name for name, blob in sorted(tree.files_now(*FOLDERS).items())
            if name.endswith((".c", ".h")) and blob not in analyzed]
