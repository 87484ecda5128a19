# SPDX-License-Identifier: MIT
"""The usercustomize of Ansible's test hosts: it caches the bytecode of modules that are imported
from zip files. Ansible sends the same sources in a new zip file for each task, and compiling them
takes most of the task's processor time."""
import hashlib
import marshal
import os
import zipimport

CACHE = os.path.dirname(__file__)
compile_source = getattr(zipimport, "_compile_source")


def compile_once(path: str, source: bytes) -> object:
    name = os.path.join(CACHE, hashlib.sha256(source).hexdigest())
    if os.path.exists(name):
        with open(name, "rb") as cached:
            return marshal.loads(cached.read())
    code = compile_source(path, source)
    with open(f"{name}.{os.getpid()}", "wb") as draft:
        marshal.dump(code, draft)
    os.rename(draft.name, name)
    return code


setattr(zipimport, "_compile_source", compile_once)
