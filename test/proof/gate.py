# SPDX-License-Identifier: MIT
"""Decides which parts are due. scripts/test --all runs these, and a release must have none."""
from proof import changes, parts, record, search


def earlier_releases() -> list[str]:
    """Lists the releases before this tree. A clone may lack the tags, so the file counts too."""
    tags = changes.git("tag", "--list", "v[0-9]*", "--merged", "HEAD", "--no-contains", "HEAD")
    return [*(tags or "").split(), *changes.entries_of(parts.EARLIER_VERSION)]


def why_due(part: parts.Part, entry: record.Entry) -> str | None:
    """Returns why the entry proves nothing about this tree, or None if it is a valid pass."""
    if part.name == "sim" and (reason := search.why_due()):
        return reason
    if not entry.has_run:
        return "has not run"
    if entry.result != "passed":
        return "has failed" if entry.result == "failed" else "was skipped"
    if entry.changes == parts.SHORT:
        return "was shortened"
    digest = part.changes_since(entry.commit)
    if digest is None:
        return f"passed on {entry.commit}, which is not in this repository"
    # Inputs name what a part is about, not all that it runs. Each release thus needs its own pass.
    if not all(changes.follows(entry.commit, release) for release in earlier_releases()):
        return "has not passed since the last release"
    if digest != entry.changes:
        return f"has inputs that changed since it passed on {entry.commit}"
    return None


def due() -> dict[parts.Part, str]:
    """Maps the parts that are due to their reasons, oldest first. A part that has just failed thus
    comes last, and a run that was cut short resumes with those that it left out."""
    entries = record.read()
    oldest_first = sorted(parts.by_name().values(),
                          key=lambda part: (entries[part.name].has_run, entries[part.name].date))
    return {part: reason for part in oldest_first if (reason := why_due(part, entries[part.name]))}
