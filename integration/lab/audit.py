# SPDX-License-Identifier: MIT
"""The audit that ends every test: no process has crashed, and no VIP had two holders.

Daemons, hosts and watches enroll themselves, so a test needs no code for it. A test that causes
one of the two on purpose declares it with the marker `crash` or `two_holders` (pytest.ini). Such a
test is still audited for everything that the marker does not declare.
"""
import collections
import dataclasses
import pathlib
import re
import time
from typing import Callable, Iterable, Iterator, Optional

from lab import safety, timing

NS_PER_MS = 1e6
# The overlap that the tests of a switchover allow in mode available.
HANDOVER_MS = 5
# The exceptions to "never two holders" in mode quorum, each with its words in docs/GUARANTEES.md.
QUORUM_CAUSES = {
    "cut off": "the holder is cut off at that moment",
    "routed": "the VIP is routed, so that there is no link to probe",
    "late standby": "the standby starts only afterwards",
    "frozen with mac": "the VIP has `mac`, the daemon is frozen",
    "no kernel lease": "`kernel_lease` is `off`",
    "one name": "no two machines run under one name",
}


@dataclasses.dataclass
class Crash:
    text: str


@dataclasses.dataclass
class Overlap:
    address: str
    start_ns: int
    end_ns: Optional[int]  # None while it lasts
    is_unhealed: bool = False  # it lasts, and so does a fault that the lab can see


@dataclasses.dataclass
class TwoHolders:
    """The arguments of the marker `two_holders`."""

    cause: str
    quorum: Optional[str] = None  # a key of QUORUM_CAUSES, for a VIP in mode quorum
    unhealed: bool = False  # the test ends with a fault that the lab cannot see


Finding = Crash | Overlap
Source = Callable[[], Iterable[Finding]]


@dataclasses.dataclass
class Audit:
    """What is known about the test that runs."""

    since_ns: int = dataclasses.field(default_factory=time.monotonic_ns)
    findings: list[Finding] = dataclasses.field(default_factory=list)
    in_mode_quorum: set[str] = dataclasses.field(default_factory=set)


# The sources of a module's fixture outlive a test. Outside pytest there is no audit.
sources: list[Source] = []
current: Optional[Audit] = None


class Log:
    """A source that reports each line about a crash once."""

    def __init__(self, host: str, read: Callable[[], str]) -> None:
        self.host, self.read = host, read
        self.reported: collections.Counter[str] = collections.Counter()

    def __call__(self) -> list[Crash]:
        lines = collections.Counter(filter(safety.CRASH_LOG.search, self.read().splitlines()))
        new = lines - self.reported
        self.reported |= lines
        return [Crash(f"{self.host}: {line}") for line in new]


def container_logs(host: str, data_root: pathlib.Path) -> Log:
    """Reads the logs of the containers that a Docker engine has not removed."""
    def texts() -> Iterator[str]:
        for path in data_root.glob("containers/*/*-json.log"):
            try:
                yield path.read_text(errors="replace")
            except FileNotFoundError:
                continue

    return Log(host, lambda: "".join(texts()))


def begin() -> None:
    global current
    current = Audit()


def enroll(source: Source) -> None:
    if current and source not in sources:
        sources.append(source)


def release(source: Source) -> None:
    """Takes a last look at a source that is about to be closed."""
    if source in sources:
        sources.remove(source)
        if current:
            current.findings += source()


def note_modes(vips: dict[str, dict]) -> None:
    """Takes the sections `vip` of a configuration."""
    for vip in vips.values():
        if current and vip.get("mode") == "quorum":
            listed = vip.get("address", [])
            for address in [listed] if isinstance(listed, str) else listed:
                current.in_mode_quorum.add(address.partition("/")[0])


def judge_overlap(overlap: Overlap, is_quorum: bool) -> Iterator[AssertionError]:
    """Mode available replaces a stalled holder, which cannot remove the VIP until it runs again.
    Mode quorum has no such excuse."""
    if overlap.end_ns is None:
        yield safety.SafetyError(f"two hosts have {overlap.address} at the end of the test")
        return
    length_ms = (overlap.end_ns - overlap.start_ns) / NS_PER_MS
    text = f"two hosts had {overlap.address} for {length_ms:.1f} ms"
    if is_quorum:
        yield safety.SafetyError(f"{text} in mode quorum")
    elif length_ms > HANDOVER_MS:
        yield timing.TimingError(text, length_ms - HANDOVER_MS, overlap.start_ns, overlap.end_ns)


def judge_declared_overlap(overlap: Overlap, is_quorum: bool,
                           declared: TwoHolders) -> Iterator[AssertionError]:
    if is_quorum and declared.quorum not in QUORUM_CAUSES:
        yield safety.SafetyError(
            f"two hosts had {overlap.address} in mode quorum, and the marker two_holders states "
            f"none of the causes in GUARANTEES.md; quorum= takes {', '.join(QUORUM_CAUSES)}")
    if overlap.end_ns is None and not overlap.is_unhealed and not declared.unhealed:
        yield safety.SafetyError(f"two hosts have {overlap.address} at the end of the test, "
                                 f"although its fault has healed ({declared.cause})")


def end(crashes: list[str], two_holders: Optional[TwoHolders]) -> list[AssertionError]:
    """Returns an error for each finding that the test has not declared. Call it before the
    fixtures are torn down, because killing the nodes in turn makes two holders."""
    global current
    audit, current = current, None
    if audit is None:
        return []
    errors: list[AssertionError] = []
    for finding in audit.findings + [one for source in sources for one in source()]:
        if isinstance(finding, Crash):
            if not any(re.search(pattern, finding.text) for pattern in crashes):
                errors.append(safety.SafetyError(f"a process crashed: {finding.text}"))
        elif finding.start_ns >= audit.since_ns:
            is_quorum = finding.address in audit.in_mode_quorum
            errors += (judge_declared_overlap(finding, is_quorum, two_holders) if two_holders
                       else judge_overlap(finding, is_quorum))
    return errors
