#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""The rules of CONTRIBUTING.md that a machine can check, over every source of the tree.

Usage: tidy.py ROOT. One line per breach, FILE:LINE: what is wrong; exit 1 if there is one.
"""
import ast
import graphlib
import pathlib
import re
import sys

COLUMNS_MAX = 100
FUNCTION_LINES_MAX = 70
FILE_LINES_SOFT = 500
FILE_LINES_MAX = 700
LICENCE_WITHIN_LINES = 3
# Spelt apart, or this file would break its own rule.
BANNED = re.compile(r"\b(" + "|".join(("TO" + "DO", "X" + "XX", "FIX" + "ME")) + r")\b")
GUARD = re.compile(r"^#(pragma once|ifndef )", re.MULTILINE)
# A definition that is not static: its first line, up to the name, and a brace in column 0.
GLOBAL_FUNCTION = re.compile(r"^(?!static)\w[^;={}(\n]*\b(\w+)\([^;{}]*\)\n\{$", re.MULTILINE)
TEST_MODULE = re.compile(r"test_\w+|\w+_test|conftest")
# Linked in place of the other files of its folder.
STUBS = pathlib.Path("src/lib/sandbox/none.c")
# The sources of the problems and remedies that the status page shows.
MARKED = ("src/cli/status/*/**/*.[ch]", "src/cli/serve/upstream.c")
C_TEXT = re.compile(r"""/\*.*?\*/|//[^\n]*|'(?:\\.|[^'\\])+'|"(?:\\.|[^"\\])*\"""", re.DOTALL)
QUOTE = re.compile(r"`|(?<!\w)'(?!s\b)")
SKIPPED = {".git", "__pycache__", ".pytest_cache", ".hypothesis", "corpus"}
SUFFIXES = {".c", ".h", ".py", ".sh", ".cmake", ".pml", ".lua"}


def is_source(path):
    if path.suffix in SUFFIXES or path.name == "CMakeLists.txt":
        return True
    with path.open("rb") as file:
        return file.read(2) == b"#!"


def sources(root):
    for path in sorted(root.rglob("*")):
        parts = path.relative_to(root).parts
        if any(part in SKIPPED or part.startswith("build") for part in parts):
            continue
        if path.is_file() and not path.is_symlink() and is_source(path):
            yield path


def c_functions(lines):
    """(line, length) of each function: from a brace in column 0 to the next closing one."""
    start = None
    for number, line in enumerate(lines, 1):
        if line == "{":
            start = number
        elif line == "}" and start is not None:
            yield start, number - start + 1
            start = None


def python_functions(text):
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
            yield node.lineno, node.end_lineno - node.lineno + 1


def functions(path, text, lines):
    if path.suffix in (".c", ".h"):
        return c_functions(lines)
    first = lines[0] if lines else ""
    if path.suffix == ".py" or (first.startswith("#!") and "python" in first):
        return python_functions(text)
    return ()


def breaches(path):
    text = path.read_text(encoding="utf-8")
    lines = text.splitlines()
    if not any("SPDX-License-Identifier: MIT" in line for line in lines[:LICENCE_WITHIN_LINES]):
        yield 1, "no SPDX-License-Identifier line at the top"
    # Users install the dissector by copying one file, so it cannot be split.
    if len(lines) > FILE_LINES_MAX and path.name != "vipgossip.lua":
        yield len(lines), f"file of {len(lines)} lines, at most {FILE_LINES_MAX}"
    for number, line in enumerate(lines, 1):
        if len(line) > COLUMNS_MAX:
            yield number, f"{len(line)} columns, at most {COLUMNS_MAX}"
        if BANNED.search(line):
            yield number, "a note to self; do it, or write down in docs/ why not"
        if "\t" in line and path.suffix in (".c", ".h", ".py"):
            yield number, "a tab"
        if line != line.rstrip():
            yield number, "blanks at the end of the line"
    for number, length in functions(path, text, lines):
        if length > FUNCTION_LINES_MAX:
            yield number, f"function of {length} lines, at most {FUNCTION_LINES_MAX}"
    if path.suffix == ".h" and path.name != "config.h" and not GUARD.search(text):
        yield 1, "header without an include guard"


def imports(path):
    """The line and the dotted name of everything that a module imports, anywhere in it."""
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            origin = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            yield from ((node.lineno, origin + alias.name) for alias in node.names)


def imported(path):
    """The names of the modules of its own package that a module imports."""
    prefix = path.parent.name + "."
    return (name.split(".")[1] for _, name in imports(path) if name.startswith(prefix))


def import_cycles(root):
    for package in (path.parent for path in root.glob("integration/*/__init__.py")):
        graph = {path.stem: set(imported(path)) for path in package.glob("*.py")}
        try:
            graphlib.TopologicalSorter(graph).prepare()
        except graphlib.CycleError as error:
            yield f"{package.relative_to(root)}: import cycle: {' <- '.join(error.args[1])}"


def imports_of_tests(root):
    """What tests share belongs in a helper, such as integration/lab."""
    for path in sorted([*root.glob("integration/**/*.py"), *root.glob("test/**/*.py")]):
        for number, name in imports(path):
            if any(TEST_MODULE.fullmatch(part) for part in name.split(".")):
                yield f"{path.relative_to(root)}:{number}: imports from a test: {name}"


def misplaced_tests(root):
    for path in sorted(root.glob("integration/test_*.py")):
        yield f"{path.relative_to(root)}: belongs in the folder of its feature"
    units = root / "test/unit"
    for path in sorted(units.rglob("*.c")):
        if path.with_suffix(".h").exists() or path.parent.name == "support":
            continue
        folder = "src" / path.parent.relative_to(units)
        modules = [folder.name, *(source.stem for source in (root / folder).glob("*.c"))]
        if not ((root / folder).is_dir()
                and any(f"{path.stem}_".startswith(f"{module}_") for module in modules)):
            yield f"{path.relative_to(root)}: is not named after a module of {folder}"


def duplicate_functions(root):
    """Separate programs could share a name, but it would mislead code navigation."""
    homes = {}
    for path in sorted((root / "src").rglob("*.c")):
        name = path.relative_to(root)
        text = path.read_text(encoding="utf-8")
        for match in GLOBAL_FUNCTION.finditer(text):
            function = match.group(1)
            if function != "main" and name != STUBS and homes.setdefault(function, name) != name:
                number = text.count("\n", 0, match.start()) + 1
                yield f"{name}:{number}: {function}() is defined in {homes[function]} too"


def unmarked_quotes(root):
    """The status page would show such a command without its Copy button."""
    for path in sorted(path for pattern in MARKED for path in root.glob(pattern)):
        text = path.read_text(encoding="utf-8")
        for match in C_TEXT.finditer(text):
            if match.group().startswith('"') and QUOTE.search(match.group()):
                number = text.count("\n", 0, match.start()) + 1
                yield (f"{path.relative_to(root)}:{number}: write COMMAND(\"...\") for '...', and "
                       'SETTING("...") for `...` (shared/marks.h)')


def main():
    root = pathlib.Path(sys.argv[1]).resolve()
    count = 0
    files = 0
    for path in sources(root):
        files += 1
        name = path.relative_to(root)
        for number, what in breaches(path):
            print(f"{name}:{number}: {what}")
            count += 1
        length = len(path.read_text(encoding="utf-8").splitlines())
        if FILE_LINES_SOFT < length <= FILE_LINES_MAX:
            print(f"{name}: note: {length} lines; better at most {FILE_LINES_SOFT}")
    for rule in (import_cycles, imports_of_tests, misplaced_tests, duplicate_functions,
                 unmarked_quotes):
        for breach in rule(root):
            print(breach)
            count += 1
    print(f"{files} files, {count} breaches")
    return 1 if count > 0 or files == 0 else 0


if __name__ == "__main__":
    sys.exit(main())
