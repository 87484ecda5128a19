# SPDX-License-Identifier: MIT
"""The programs of an earlier version, built once and kept for the next run: that of the commit in
integration/earlier-version, or of the commit `which`. They are not optimized, unless a benchmark
asks for that."""
import fcntl
import os
import pathlib
import shutil
import subprocess

from lab import paths, roots

FILE = paths.ROOT / "integration" / "earlier-version"
FIRST = "ad214bd7ca22723a0a6da58eee5c3d8e26f48c68"  # the first release
OLDEST = "04a0ba4bde30f3d9effdd3dbc3513e0ebc5aef17"  # the oldest whose package is still tested
V1_0 = "b1648183c2ce189b2993d4fc75f2cc4db3a901be"
V1_1 = "4bc9ba3e9959c66e786728fdf939be94b2691d52"
V1_2 = "1670e8b307ea229cefe2a611f15dd5bcbff29382"  # the last release without pause_tolerance
V1_3 = "fb901ba5de429f2329d6806d6c905e3e851c595f"  # the last that probes only from 0.0.0.0 and ::
V1_4 = "a90644500ff88a64508f9445c44a20306af399f5"  # the last that tests connections with a reset
V1_5 = "4f915d0c489399349bb050232006aaadd8a0f4aa"  # the last without holder_only
V1_6 = "36b1db9179d1813fd9e637d2e41cdb499abe825d"  # the first that notes having held a VIP
V1_6_1 = "d5e6822c4f96180ab7400b4aac9c0695ec218c69"  # the only one with a single round of tries
V1_6_2 = "d68ccfad3a255c271ba538058ac2bdc09dda462e"  # the first that repeats the rounds of tries
V1_6_3 = "92ccd328f128d51211c8690fc49e69d53b2da0f3"
V1_6_4 = "4db9ffea4a2ce3ca2a53c919e0009c46c3ca9e43"
V1_6_5 = "7d4ed508bdaca57485074434f0903539956b11c4"
PROGRAMS = ("vipgossipd", "vipgossip", "libexec/vipgossip-engine", "libexec/vipgossip-checker")
BUILD_SECONDS = 600


def commit():
    """The hash in the file."""
    lines = FILE.read_text(encoding="ascii").splitlines()
    return next(line for line in lines if not line.startswith("#"))


def git(*arguments, **options):
    # Of whomever the tree is: what is asked of it is what the file beside this one says.
    return subprocess.run(["git", "-c", f"safe.directory={paths.ROOT}", "-C", paths.ROOT,
                           *arguments], capture_output=True, timeout=60, check=False, **options)


def directory(which=None):
    return roots.CACHE / f"earlier-{(which or commit())[:12]}"


def missing(which=None):
    """Why its programs cannot be had here, or None."""
    which = which or commit()
    if (directory(which) / "vipgossipd").exists():
        return None
    if shutil.which("git") is None:
        return "git is not installed"
    if git("cat-file", "-e", f"{which}^{{commit}}").returncode != 0:
        return (f"commit {which[:12]} is not here: this tree is no clone, or a shallow one "
                "(git fetch --unshallow)")
    return None


def programs(which=None, is_optimized=False):
    """A directory that has them where a build has them. Raises what the compiler said."""
    target = directory(which)
    if is_optimized:
        target = target.with_name(f"{target.name}-optimized")
    roots.CACHE.mkdir(parents=True, exist_ok=True)
    with open(target.with_suffix(".lock"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not target.is_dir():
            build(target, which or commit(), is_optimized)
    return target


def build(target, which, is_optimized):
    draft = target.with_suffix(".draft")
    shutil.rmtree(draft, ignore_errors=True)
    source, made, kept = draft / "source", draft / "build", draft / "kept"
    source.mkdir(parents=True)
    run("tar", "-x", "--no-same-owner", "-C", source, input=git("archive", which).stdout)
    # Programs tell versions apart by the number and by these headers; two commits may share both.
    with open(next(source.glob("src/**/ipc/ipc.h")), "a", encoding="ascii") as header:
        header.write(f"/* {which} */\n")
    run("cmake", "-S", source, "-B", made, *(["-G", "Ninja"] if shutil.which("ninja") else []),
        f"-DCMAKE_BUILD_TYPE={'RelWithDebInfo' if is_optimized else 'Debug'}",
        "-DCMAKE_C_FLAGS_DEBUG=-O0 -DNDEBUG", "-DVG_TESTS=OFF")
    has_webhook = (source / "src/daemon/webhook").exists()
    wanted = (*PROGRAMS, "libexec/vipgossip-webhook") if has_webhook else PROGRAMS
    run("cmake", "--build", made, "--target", *(pathlib.Path(name).name for name in wanted))
    for name in wanted:
        (kept / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(made / name, kept / name)
    # The laboratory's daemons give up their rights; they have to reach their programs.
    kept.chmod(0o755)
    os.rename(kept, target)
    shutil.rmtree(draft)


def run(*command, **options):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=BUILD_SECONDS, check=False, **options)
    if done.returncode != 0:
        text = done.stdout.decode(errors="replace").splitlines()
        raise RuntimeError("\n".join([f"{command[0]} failed:", *text[-20:]]))
