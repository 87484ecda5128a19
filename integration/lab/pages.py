# SPDX-License-Identifier: MIT
"""What the documents tell their readers to copy."""
import re
import textwrap

from lab import paths


def blocks(page: str) -> list[str]:
    """The code blocks of a page, whose path is relative to the project."""
    found = re.findall(r"^( *)```\w*\n(.*?)^\1```$", (paths.ROOT / page).read_text(), re.M | re.S)
    return [textwrap.dedent(text) if in_list else text for in_list, text in found]


def block(page: str, start: str) -> str:
    """The one code block that starts so."""
    [found] = [text for text in blocks(page) if text.lstrip().startswith(start)]
    return found


def daemon_lines(page: str) -> list[str]:
    """The `docker run -d` commands for the image vipgossip."""
    commands = re.findall(r"^docker run -d (?:.*\\\n)*.*$", "".join(blocks(page)), re.M)
    return [command for command in commands if command.endswith(" vipgossip")]
