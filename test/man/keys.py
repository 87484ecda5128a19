#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Compares the manual with the table in keywords.c: the keys of each section, their defaults
and ranges, which are required, need a restart or are hashed, and the environment variables.

Usage: keys.py ROOT. Prints one line per difference, and exits with 1 if there is any.
"""
import math
import pathlib
import re
import sys

HEADINGS = {
    "TOP": "Top level",
    "NODE": "Section node",
    "VIP": "Section vip",
    "VIP_NODE": "Section node within a vip",
    "NOTIFY": "Section notify within a vip",
    "POOL": "Section pool",
    "CHECK": "Section check",
}
UNITS = {"": 1, "ms": 10**6, "s": 10**9, "m": 60 * 10**9, "h": 3600 * 10**9}
# The manual shows the default of the node's priority, which applies while this key is not set.
INHERITED = {("TOP", "priority"): ("NODE", "priority")}


def rows_of(text):
    """Returns the text of each row, by section and name."""
    table = re.search(r"conf_keywords\[\] = \{\n(.*?)^\};", text, re.M | re.S)[1]
    rows = [re.match(r'"(\w+)", (?:\.section = CONF_SECTION_)?(\w+)(.*)', row, re.S)
            for row in re.split(r'^    \{(?=")', table, flags=re.M)[1:]]
    return {(row[2], row[1]): row[3] for row in rows}


def sections_of(page):
    parts = re.split(r"^\.S[hs] (.*)\n", page, flags=re.M)
    return dict(zip(parts[1::2], parts[2::2]))


def entries_of(sections):
    """Returns the default and the description of each key, by section and name."""
    entries = {}
    for section, heading in HEADINGS.items():
        for item in sections[heading].split("\n.It Ic ")[1:]:
            head, _, body = item.partition("\n")
            entries[section, head.split()[0]] = head.partition(" Bq ")[2], " ".join(body.split())
    return entries


def constants_of(headers):
    found = re.findall(r"^#define (\w+) +(?:UINT64_C\()?(\d+|\".*?\")", headers, re.M)
    aliases = re.findall(r"^#define (\w+) +([A-Z_]+)\b", headers, re.M)
    found += [(name, dict(found)[other]) for name, other in aliases if other in dict(found)]
    return dict(found) | {"NS_PER_" + unit.upper(): str(ns) for unit, ns in UNITS.items()}


def preset_of(row, constants):
    match = re.search(r'\.preset = ("[^"]*"|\w+)', row)
    return constants.get(match[1], match[1]).strip('"') if match else None


def range_of(row, constants):
    match = re.search(r"\.range = \{(.*?), (.*?)\}", row)
    return match and tuple(math.prod(int(constants.get(factor, factor))
                                     for factor in bound.split(" * ")) for bound in match.groups())


def documents_range(body, row, bounds, constants):
    if "CONF_TYPE_PATH" in row:
        return bounds[1] == int(constants["CONF_PATH_MAX"]) or f"at most {bounds[1]} bytes" in body
    return any((int(low) * UNITS[low_unit], int(high) * UNITS[high_unit]) == bounds
               for low, low_unit, high, high_unit
               in re.findall(r"\b(\d+)(ms|s|m|h|) to (\d+)(ms|s|m|h|)\b", body))


def key_differences(row, preset, entry, constants):
    default, body = entry
    if preset is not None:
        if default != preset:
            yield f"the default is {preset}, but the manual says [{default}]"
    # Several words describe a computed default.
    elif default not in ("", "none", "false", "0s") and " " not in default:
        yield f"there is no default, but the manual says [{default}]"
    bounds = range_of(row, constants)
    if bounds and not documents_range(body, row, bounds, constants):
        yield f"the manual does not give the range {bounds[0]} to {bounds[1]}"
    for mark, phrase in ((".required", "Required."), ("CONF_RESTART", "requires a restart")):
        if (mark in row) != (phrase in body):
            yield f'{mark} in the table and "{phrase}" in the manual disagree'


def set_differences(what, code, manual):
    for name in sorted(code - manual):
        yield f"{what}: {name} is not in the manual"
    for name in sorted(manual - code):
        yield f"{what}: {name} is in the manual, but not in the code"


def listed(text):
    """Returns the keys that each item of the first list in `text` names."""
    return [{name for line in re.findall(r"^\.Ic (.*)", item, re.M)
             for name in re.findall(r"\w+", line)}
            for item in text.split("\n.El\n")[0].split("\n.It\n")[1:]]


def list_differences(what, rows, mark, text, in_prose):
    """Compares the keys that have `mark` with a list: top level, node, vip and pool."""
    items = zip(("TOP", "NODE", "VIP", "POOL"), listed(text))
    manual = {(section, name) for section, names in items for name in names}
    return set_differences(what, {key for key in rows if mark in rows[key]}, manual | {in_prose})


def differences(read):
    rows = rows_of(read("lib/conf/model/keywords.c"))
    constants = constants_of(read("lib/common/include/common/cluster.h")
                             + read("lib/conf/include/conf/model.h")
                             + read("lib/conf/include/conf/query.h")
                             + read("lib/conf/include/conf/keywords.h"))
    page = read("man/vipgossip.conf.5")
    sections = sections_of(page)
    entries = entries_of(sections)
    yield from set_differences("keys", rows.keys(), entries.keys())
    for key in sorted(rows.keys() & entries.keys()):
        preset = preset_of(rows[INHERITED.get(key, key)], constants)
        for text in key_differences(rows[key], preset, entries[key], constants):
            yield f"{HEADINGS[key[0]]}: {key[1]}: {text}"
    yield from list_differences("hashed keys", rows, ".hash",
                                sections["Settings that must match on all nodes"],
                                ("TOP", "cluster"))
    yield from list_differences("RELOAD in vipgossipd(8)", rows, "CONF_RESTART",
                                sections_of(read("man/vipgossipd.8"))["RELOAD"],
                                ("NODE", "address"))
    names = re.findall(r'\{(?:\.name = )?PREFIX "(\w+)"[,}]',
                       read("lib/conf/environment/environment.c"))
    names += re.findall(r'\.variable = "VIPGOSSIP_(\w+)"', "".join(rows.values()))
    yield from set_differences("environment", {"VIPGOSSIP_" + name for name in names},
                               set(re.findall(r"^\.It Ev (\w+)", page, re.M)))


def main():
    source = pathlib.Path(sys.argv[1]) / "src"
    found = list(differences(lambda path: (source / path).read_text(encoding="utf-8")))
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
