# SPDX-License-Identifier: MIT
"""The programs and the files of the previous release, which integration/earlier-version names. They
are built once and kept for the next run. The programs are optimized only for a benchmark."""
import fcntl
import os
import pathlib
import shutil
import subprocess

from lab import paths, roots

FILE = paths.ROOT / "integration" / "earlier-version"
PROGRAMS = ("vipgossipd", "vipgossip", "libexec/vipgossip-engine", "libexec/vipgossip-checker",
            "libexec/vipgossip-webhook")
BUILD_SECONDS = 1200
# Runs in that release's tree. Its scripts/release would also download the libraries' sources.
BUNDLE = """
import pathlib, sys
from bundle import collection, compose, debian, image
folder, tree = pathlib.Path(sys.argv[1]), pathlib.Path("tree").resolve()
[package] = folder.glob("*.deb")
debian.output("dpkg-deb", "--extract", package, tree)
image.write(tree, debian.System(debian.native(), tree), package.name.split("_")[1], folder)
collection.write(folder)
compose.write(folder, None)
"""


def commit():
    """The hash in the file."""
    lines = FILE.read_text(encoding="ascii").splitlines()
    return next(line for line in lines if not line.startswith("#"))


def git(*arguments, **options):
    # Of whomever the tree is: what is asked of it is what the file beside this one says.
    return subprocess.run(["git", "-c", f"safe.directory={paths.ROOT}", "-C", paths.ROOT,
                           *arguments], capture_output=True, timeout=60, check=False, **options)


def directory():
    return roots.CACHE / f"earlier-{commit()[:12]}"


def missing():
    """Why its programs cannot be had here, or None."""
    which = commit()
    if (directory() / "vipgossipd").exists():
        return None
    if shutil.which("git") is None:
        return "git is not installed"
    if git("cat-file", "-e", f"{which}^{{commit}}").returncode != 0:
        return (f"commit {which[:12]} is not here: this tree is no clone, or a shallow one "
                "(git fetch --unshallow)")
    return None


def programs(is_optimized=False):
    """A directory that has them where a build has them. Raises what the compiler said."""
    return cached("-optimized" if is_optimized else "",
                  lambda source, kept: build(source, kept, is_optimized))


def release():
    """A directory with its .deb, image, collection and stack.yml, made by its own scripts."""
    def bundle(source, kept):
        run(source / "scripts/package", kept)
        run("/usr/bin/python3", "-c", BUNDLE, kept, cwd=source / "scripts",
            env={**os.environ, "SOURCE_DATE_EPOCH": "1000000000"})
    return cached("-release", bundle)


def cached(suffix, make):
    """A directory of the cache. The first call has `make` fill it from the release's source."""
    target = directory().with_name(directory().name + suffix)
    roots.CACHE.mkdir(parents=True, exist_ok=True)
    with open(target.with_suffix(".lock"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not target.is_dir():
            draft = target.with_suffix(".draft")
            shutil.rmtree(draft, ignore_errors=True)
            source, kept = draft / "source", draft / "kept"
            source.mkdir(parents=True)
            run("tar", "-x", "--no-same-owner", "-C", source, input=git("archive", commit()).stdout)
            make(source, kept)
            # The laboratory's daemons give up their rights; they have to reach their programs.
            kept.chmod(0o755)
            os.rename(kept, target)
            shutil.rmtree(draft)
    return target


def build(source, kept, is_optimized):
    made = source.with_name("build")
    # Programs tell versions apart by the number and by these headers; two commits may share both.
    with open(next(source.glob("src/**/ipc/ipc.h")), "a", encoding="ascii") as header:
        header.write(f"/* {commit()} */\n")
    run("cmake", "-S", source, "-B", made, *(["-G", "Ninja"] if shutil.which("ninja") else []),
        f"-DCMAKE_BUILD_TYPE={'RelWithDebInfo' if is_optimized else 'Debug'}",
        "-DCMAKE_C_FLAGS_DEBUG=-O0 -DNDEBUG", "-DVG_TESTS=OFF")
    run("cmake", "--build", made, "--target", *(pathlib.Path(name).name for name in PROGRAMS))
    for name in PROGRAMS:
        (kept / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(made / name, kept / name)


def run(*command, **options):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=BUILD_SECONDS, check=False, **options)
    if done.returncode != 0:
        text = done.stdout.decode(errors="replace").splitlines()
        raise RuntimeError("\n".join([f"{command[0]} failed:", *text[-20:]]))
