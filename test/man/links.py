#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Every relative link in the Markdown pages leads to a file, and to a heading if it names one.
Every C file that a page names exists in the tree.

Usage: links.py ROOT. Prints one line per broken link; exit 1 if there is one.
"""
import pathlib
import re
import sys

PAGES = ("*.md", "docs/**/*.md", "proto/**/*.md", "scripts/**/*.md")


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


def missing_sources(page, sources):
    names = re.findall(r"`([\w/]+\.[ch])`", prose(page))
    return [name for name in names if not any(path.endswith("/" + name) for path in sources)]


def main():
    root = pathlib.Path(sys.argv[1])
    links = [(page, link) for pattern in PAGES for page in sorted(root.glob(pattern))
             for link in re.findall(r"\]\(([^)\s]+)\)", prose(page)) if "://" not in link]
    broken = [(page, link) for page, link in links if not resolves(page, link)]
    sources = [f"/{path}" for top in ("src", "test") for path in (root / top).rglob("*.[ch]")]
    broken += [(page, name) for pattern in PAGES for page in sorted(root.glob(pattern))
               for name in missing_sources(page, sources) if "NAME" not in name]
    for page, link in broken:
        print(f"{page.relative_to(root)}: broken link {link}")
    print(f"{len(links)} links, {len(broken)} broken")
    return 1 if broken or not links else 0


if __name__ == "__main__":
    sys.exit(main())
