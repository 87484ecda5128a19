# SPDX-License-Identifier: MIT
"""The tarball and the .rpm: the files of the .deb with their own libraries and dynamic loader."""
import pathlib
import re
import tempfile

from bundle import debian, files

TEMPLATES = pathlib.Path(__file__).resolve().parents[1] / "portable"
LIBRARIES = "lib/vipgossip"
MANIFEST = "lib/vipgossip/manifest"
# glibc loads the modules that the host's nsswitch.conf names. These parts of glibc, which such
# modules may need, work only with the libc.so.6 of their own version.
GLIBC_PARTS = ("libanl.so.1", "libdl.so.2", "libm.so.6", "libnss_compat.so.2", "libpthread.so.0",
               "libresolv.so.2", "librt.so.1", "libutil.so.1")
RENAMED = {"share/zsh/vendor-completions": "share/zsh/site-functions"}
# The .rpm also owns the directories of shells that may not be installed.
OWNED_DIRECTORY = re.compile(r"vipgossip|^/usr/share/(bash-completion|fish|zsh)")
# Debian's source packages that have another name upstream and on RPM systems.
UPSTREAM_NAMES = {"cyrus-sasl2": "cyrus-sasl", "gcc-12": "gcc", "gnutls28": "gnutls",
                  "libtasn1-6": "libtasn1", "libuv1": "libuv", "libzstd": "zstd"}
RPM_MACROS = {
    "_buildhost": "vipgossip",
    "use_source_date_epoch_as_buildtime": "1",
    "clamp_mtime_to_source_date_epoch": "1",
    "_binary_payload": "w6.gzdio",
    "_build_id_links": "none",
    "__os_install_post": "%{nil}",
    "_build_name_fmt": "%%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm",
}


def copy_tree(tree: pathlib.Path, target: pathlib.Path, prefix: str) -> None:
    """Copies the unpacked .deb, and makes the units name its files below the prefix."""
    sources = {str(path.relative_to(tree)).removeprefix("usr/"): path for path in files.below(tree)}
    for name, source in sources.items():
        directory, _, base = name.rpartition("/")
        copy = target / RENAMED.get(directory, directory) / base
        files.copy(source, copy)
        if name.startswith("lib/systemd/"):
            copy.write_text(re.sub(
                r"/usr/([\w/.-]+)", lambda path: f"{prefix}/{path[1]}" if path[1] in sources
                else path[0], copy.read_text("utf-8")), "utf-8")


def add_libraries(target: pathlib.Path, system: debian.System, prefix: str) -> set[debian.Package]:
    programs = [path for path in files.below(target) if debian.is_elf(path)]
    loader = debian.loader(programs[0]).name
    libraries = {name: system.library(name) for name in (loader, *GLIBC_PARTS)}
    libraries |= system.libraries([*programs, *libraries.values()])
    for name, source in libraries.items():
        files.write(target / LIBRARIES / name, source.read_bytes(), 0o755)
    for program in programs:
        debian.output("patchelf", "--set-interpreter", f"{prefix}/{LIBRARIES}/{loader}", program)
        # DT_RPATH, unlike DT_RUNPATH, also applies to the libraries of libraries.
        debian.output("patchelf", "--force-rpath", "--set-rpath", f"{prefix}/{LIBRARIES}", program)
    return system.owners(libraries.values())


def fill_in(template: str, target: pathlib.Path, **values: str) -> None:
    """Copies a script, with these values in place of its words @NAME@."""
    text = (TEMPLATES / template).read_text("utf-8")
    for name, value in values.items():
        text = text.replace(f"@{name.upper()}@", value)
    files.write(target, text.encode(), 0o755)


def stage(tree: pathlib.Path, system: debian.System, target: pathlib.Path,
          prefix: str) -> set[debian.Package]:
    """Fills `target` with what is to be installed below the prefix. Returns what it bundles."""
    copy_tree(tree, target, prefix)
    bundled = add_libraries(target, system, prefix)
    fill_in("setup", target / "libexec/vipgossip/setup", prefix=prefix)
    files.write(target / "share/doc/vipgossip" / debian.LICENCES, debian.licences(bundled).encode())
    return bundled


def write_tarball(tree: pathlib.Path, system: debian.System, version: str,
                  folder: pathlib.Path) -> set[debian.Package]:
    name = f"vipgossip-{version}-linux-{system.architecture}"
    with tempfile.TemporaryDirectory() as work:
        top = pathlib.Path(work, name)
        target = top / "files"
        bundled = stage(tree, system, target, "/usr/local")
        fill_in("install", top / "install", architecture=system.architecture,
                machines=debian.PROCESSORS[system.architecture].machines)
        fill_in("uninstall", target / "libexec/vipgossip/uninstall")
        files.write(target / MANIFEST, b"")
        files.write(target / MANIFEST, "".join(
            f"{path.stat().st_mode & 0o777:o} {path.relative_to(target)}\n"
            for path in files.below(target)).encode())
        files.tar_gz(pathlib.Path(work), folder / f"{name}.tar.gz")
    return bundled


def rpm_provides(bundled: set[debian.Package]) -> str:
    """Declares the bundled libraries as Fedora does, by upstream version, for scanners."""
    upstream = {(UPSTREAM_NAMES.get(name, name), re.sub(r"^\d+:|(\.dfsg|[-+]).*", "", version))
                for name, version in debian.sources(bundled)}
    return ", ".join(f"bundled({name}) = {version}" for name, version in sorted(upstream))


def write_rpm(tree: pathlib.Path, system: debian.System, version: str,
              folder: pathlib.Path) -> set[debian.Package]:
    with tempfile.TemporaryDirectory() as name:
        work = pathlib.Path(name)
        root = work / "root"
        bundled = stage(tree, system, root / "usr", "/usr")
        paths = [(f"/{path.relative_to(root)}", path.is_dir()) for path in sorted(root.rglob("*"))]
        (work / "files").write_text("".join(
            f"%dir {path}\n" if is_directory else f"{path}\n" for path, is_directory in paths
            if not is_directory or OWNED_DIRECTORY.search(path)))
        macros = {**RPM_MACROS, "_topdir": name, "_dbpath": f"{name}/db", "_rpmdir": str(folder),
                  "vg_version": version, "vg_files": f"{name}/files",
                  "vg_bundled": rpm_provides(bundled)}
        machine = debian.PROCESSORS[system.architecture].rpm
        debian.output("rpmbuild", "--quiet", "-bb", "--target", f"{machine}-linux",
                      "--buildroot", root, *(f"--define={key} {macros[key]}" for key in macros),
                      TEMPLATES / "vipgossip.spec")
    return bundled
