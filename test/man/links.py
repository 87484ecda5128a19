#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Every relative link in the Markdown pages leads to a file, and to a heading if it names one.
Every C file that a page names exists, and so does every page that any file of the tree names: in
a message, a manual page, a script or a test. The packages have every page to which their manual
links.

Usage: links.py ROOT. Prints one line per broken reference; exit 1 if there is one.
"""
import pathlib
import re
import sys

PAGES = ("*.md", "docs/**/*.md", "proto/**/*.md", "scripts/**/*.md")
FOLDERS = (".github", "docs", "integration", "proto", "scripts", "src", "test")
LINK = re.compile(r"\]\(([^)\s]+)\)")
# A name that ends in .md, unless it is part of a URL, a pattern or a template.
PAGE_NAME = re.compile(r"(?<![\w/.*}$-])/?(?:\.\./)*((?:[\w-]+/)*[\w-]+\.md)\b(?:#([\w-]+))?")


def prose(page):
    return re.sub(r"^ *```.*?^ *```", "", page.read_text(encoding="utf-8"), flags=re.M | re.S)


def anchors(page):
    """The anchors that Markdown renderers derive from the page's headings."""
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
            for heading in re.findall(r"^#+ (.*)$", prose(page), re.M)}


def resolves(page, link):
    name, _, anchor = link.partition("#")
    target = page.parent / name if name else page
    return target.exists() and (not anchor or target.suffix == ".md" and anchor in anchors(target))


def missing_sources(page, files):
    names = re.findall(r"`([\w/]+\.[ch])`", prose(page))
    return [name for name in names
            if "NAME" not in name and not any(str(path).endswith("/" + name) for path in files)]


def missing_pages(path, pages):
    """A name may leave out leading folders. The links of a page are checked separately."""
    text = path.read_text(encoding="utf-8", errors="replace")
    if ".md" not in text:
        return []
    named = PAGE_NAME.findall(LINK.sub("]", text) if path in pages else text)
    return [f"{name}#{anchor}".rstrip("#") for name, anchor in named
            if not any(str(page).endswith("/" + name) and (not anchor or anchor in anchors(page))
                       for page in pages)]


def unpackaged(root, links):
    """The packages have docs/, and what scripts/deb/docs lists. The Ansible role and the stack come
    as files of their own, and the pages for developers may refer to the source."""
    packaged = [root / name for name in ("docs", *(root / "scripts/deb/docs").read_text().split())]
    return [(page, f"{link}, which the packages lack") for page, link in links
            if page.is_relative_to(root / "docs") and page.parent.name != "internals"
            and not any((page.parent / link.partition("#")[0]).resolve().is_relative_to(one)
                        for one in (*packaged, root / "scripts"))]


def files_of(root):
    found = [*root.iterdir(), *(path for top in FOLDERS for path in (root / top).rglob("*"))]
    return [path for path in sorted(found) if path.is_file()
            and not any(part == "corpus" or part.endswith(("_cache", "cache__"))
                        for part in path.relative_to(root).parts)]


def main():
    root = pathlib.Path(sys.argv[1]).resolve()
    files = files_of(root)
    pages = [page for pattern in PAGES for page in sorted(root.glob(pattern))]
    links = [(page, link) for page in pages for link in LINK.findall(prose(page))
             if "://" not in link]
    broken = [(page, link) for page, link in links if not resolves(page, link)]
    broken += [(page, name) for page in pages for name in missing_sources(page, files)]
    broken += [(path, name) for path in files for name in missing_pages(path, pages)]
    broken += unpackaged(root, links)
    for path, link in broken:
        print(f"{path.relative_to(root)}: broken reference to {link}")
    print(f"{len(links)} links, {len(broken)} broken")
    return 1 if broken or not links else 0


if __name__ == "__main__":
    sys.exit(main())
