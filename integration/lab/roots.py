# SPDX-License-Identifier: MIT
"""Root directories with a Debian of their own, or another release, made by debootstrap once and
kept for the next run. Whoever changes one does it in an overlay."""
import fcntl
import hashlib
import os
import pathlib
import re
import shutil
import subprocess

CACHE = pathlib.Path(os.environ.get("VG_ROOTS", "/var/cache/vipgossip-test"))
SUITE = "bookworm"
SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "install-deps"
TOOLS = SCRIPT.with_name("install-tools")
TOOLS_PATH = "/opt/vipgossip-tools/bin"
BOOTSTRAP_SECONDS = 1500


def group(*names):
    """The packages that `scripts/install-deps NAME...` wants."""
    done = subprocess.run([SCRIPT, "--list", *names], capture_output=True, text=True, timeout=60,
                          check=True)
    return done.stdout.split()


def libraries(suite):
    """What the programs of this tree need there. Where a package has two names, the first is that
    of the later releases."""
    if suite == SUITE:
        return group("run")
    names = re.search(r'^run="(.*?)"', SCRIPT.read_text(), re.M | re.S).group(1).split()
    return [name.split("|")[0] for name in names]


def missing():
    """Why there can be none here, or None."""
    if shutil.which("debootstrap") is None:
        return "debootstrap is not installed"
    return None


def debian(packages, suite=SUITE):
    """The directory of a minimal Debian with these packages. Raises what debootstrap said."""
    digest = hashlib.sha256(" ".join([suite, *sorted(packages)]).encode()).hexdigest()[:12]
    CACHE.mkdir(parents=True, exist_ok=True)
    root = CACHE / digest
    with open(CACHE / f"{digest}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.is_dir():
            bootstrap(packages, root, suite)
    return root


def release(suite, *groups):
    """The directory of that release, where its own `scripts/install-deps GROUP...` has run. Raises
    what debootstrap or the script said."""
    recipe = " ".join([suite, *group(*groups), TOOLS.read_text()])
    digest = hashlib.sha256(recipe.encode()).hexdigest()[:12]
    CACHE.mkdir(parents=True, exist_ok=True)
    root = CACHE / f"{suite}-{digest}"
    with open(CACHE / f"{root.name}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not root.is_dir():
            draft = root.with_suffix(".base")
            shutil.rmtree(draft, ignore_errors=True)
            bootstrap(["systemd"], draft, suite)
            install(draft, groups)
            draft.rename(root)
    return root


def reach_mirror(root):
    """Lets the apt of the root reach the mirror as that of this machine does."""
    shutil.copy("/etc/hosts", root / "etc/hosts")
    with open(root / "etc/apt/apt.conf.d/99mirror", "wb") as settings:
        subprocess.run(["apt-config", "dump", "Acquire::Check-Valid-Until", "Acquire::http::Proxy"],
                       stdout=settings, timeout=60, check=True)


def install(root, groups):
    reach_mirror(root)
    for script in (SCRIPT, TOOLS):
        shutil.copy(script, root / "root")
    subprocess.run(["mount", "-t", "proc", "none", root / "proc"], check=True)
    try:
        done = subprocess.run(["chroot", root, "/root/install-deps", *groups],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=BOOTSTRAP_SECONDS, check=False)
    finally:
        subprocess.run(["umount", "-l", root / "proc"], check=True)
    if done.returncode != 0:
        raise RuntimeError(done.stdout)
    forget_archives(root)


def bootstrap(packages, root, suite=SUITE):
    draft = root.with_suffix(".draft")
    shutil.rmtree(draft, ignore_errors=True)
    # A failed debootstrap leaves /proc mounted in the draft; the namespace takes it away.
    done = subprocess.run(
        ["unshare", "--mount", "debootstrap", "--variant=minbase",
         f"--include={','.join(packages)}", suite, draft],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=BOOTSTRAP_SECONDS,
        check=False)
    if done.returncode != 0:
        raise RuntimeError("\n".join(done.stdout.splitlines()[-20:]))
    forget_archives(draft)
    draft.rename(root)


def forget_archives(root):
    for package in (root / "var/cache/apt/archives").glob("*.deb"):
        package.unlink()
