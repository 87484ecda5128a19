# SPDX-License-Identifier: MIT
"""scripts/demo, behind its packages and its build: the story of one address, told as it happens."""
import concurrent.futures
import functools
import os
import pathlib
import signal
import subprocess
import sys
import time

from lab import cluster as lab_cluster
from lab import config, moves, netns, network, paths, web
from lab.cluster import VIP

NS_PER_MS = 1e6
NODES = ("n1", "n2", "n3")
STAY_SECONDS = 15
# One more in quick succession would count as flapping.
CUTS_IN_A_ROW = 2
# Works even after kill -9.
END_WITH_DEMO = ("setpriv", "--pdeathsig", "TERM")
STARTED = time.monotonic()


def step(text):
    print(f"\n== {time.monotonic() - STARTED:4.1f} s  {text}", flush=True)


def say(text):
    print("   " + text.replace("\n", "\n   "), flush=True)


def open_cluster(cluster):
    """Takes the addresses out of the file. The hosts share one host name, so each gets -n."""
    cluster.config["node"] = {name: {"priority": node["priority"]}
                              for name, node in cluster.config["node"].items()}
    for name, node in cluster.nodes.items():
        node.write_config(cluster.config)
        node.command = functools.partial(list, [*END_WITH_DEMO, *node.command(), "-n", name])


def show_file(cluster):
    step("The same configuration and the same key on every node (vipgossip keygen)")
    say(config.text(cluster.config).rstrip())


def show_status(node, why):
    step(why)
    done = node.tool("status")
    say("$ vipgossip status")
    say((done.stdout + done.stderr).rstrip())
    say(f"$ echo $?\n{done.returncode}")


def taken_after_ms(cluster, name, since_ns):
    start = next(start for start, _ in cluster.watch.intervals(VIP)[name] if start > since_ns)
    return (start - since_ns) / NS_PER_MS


def show_loss(report, since_ns):
    lost = report.lost_in(since_ns)
    say(f"A client sending one packet per millisecond lost {lost} of {report.sent}; its "
        f"longest outage lasted {report.outage_ms_in(since_ns):.0f} ms. Answered by: "
        + ", then ".join(report.answered_by()) + ".")


def plain_move(cluster: lab_cluster.Cluster, error: str) -> None:
    step("Switchover: n1 is drained")
    say(f"Left out: keeping a TCP connection through it, which the kernel denies here ({error}).")
    for order, holder in ("drain", "n2"), ("undrain", "n1"):
        cluster["n1"].tool(order)
        cluster.wait_holder(holder)
        say(f"$ vipgossip {order}\nThe VIP is on {holder}.")


def planned_move(cluster):
    """One download runs through a drain and the way back."""
    client = cluster.net.hosts[network.CLIENT].ns
    servers = [moves.Server(cluster.net.hosts[name].ns, name, moves.PORT) for name in NODES]
    step("Switchover: a client downloads from n1 over one TCP connection, and n1 is drained")
    say("The VIP has keep_connections, which suits a web server or a proxy.")
    download = moves.Download(moves.Talk(client, VIP))
    assert download.goes_on(), "the download does not start"
    for order, holder in ("drain", "n2"), ("undrain", "n1"):
        before = download.received
        cluster["n1"].tool(order)
        cluster.wait_holder(holder)
        assert download.goes_on(), f"the download broke at {order}"
        new = moves.Talk(client, VIP)
        say(f"$ vipgossip {order}\nThe VIP is on {holder}, and a new connection reaches {new.at}. "
            f"The download from {download.talk.at} continues: {before / 1e6:.0f} MB before, "
            f"{download.received / 1e6:.0f} MB now, all verified.")
        new.close()
    download.close()
    for server in servers:
        server.close()


def power_cut(cluster):
    one = cluster.client()
    time.sleep(0.5)  # the client is to know the holder well
    step("Power cut on n1: its daemon gets kill -9, and its switch port goes silent")
    since_ns = time.monotonic_ns()
    cluster.net.isolate("n1")
    cluster["n1"].kill()
    cluster.wait_until(lambda: "n2" in cluster.holders(), "n2 holds")
    say(f"n2 holds {VIP} {taken_after_ms(cluster, 'n2', since_ns):.0f} ms later, "
        "after n1 did not reply to probes from n2 and n3.")
    time.sleep(0.7)  # the client is to notice
    show_loss(one.stop(), since_ns)
    step("No daemon is left on n1 to remove the VIP, so the kernel lets it expire")
    cluster.wait_holder("n2")
    say(f"{VIP} is gone from n1 after {(time.monotonic_ns() - since_ns) / 1e9:.1f} s.")
    cluster.wait_alive("n2", "n1", state="dead")


def come_back(cluster):
    one = cluster.client()
    time.sleep(0.3)  # the client is to know the holder well
    step("n1 returns and takes the VIP back, because it has the higher priority")
    since_ns = time.monotonic_ns()
    cluster.net.heal()
    cluster.start("n1")
    cluster.settle("n1")
    say(f"n1 holds the VIP {taken_after_ms(cluster, 'n1', since_ns):.0f} ms after starting; "
        f"time with two holders: {cluster.dual_ms(since_ns=since_ns):.1f} ms.")
    time.sleep(0.3)  # the client is to notice
    show_loss(one.stop(), since_ns)


def ordered_stop(cluster):
    one = cluster.client()
    time.sleep(0.3)  # the client is to know the holder well
    step("Clean shutdown of n1 (SIGTERM, as sent by systemctl stop)")
    since_ns = time.monotonic_ns()
    code = cluster["n1"].stop()
    cluster.wait_holder("n2")
    say(f"vipgossipd on n1 exits with {code}; n2 holds the VIP "
        f"{taken_after_ms(cluster, 'n2', since_ns):.1f} ms after the signal.")
    time.sleep(0.3)  # the client is to notice
    show_loss(one.stop(), since_ns)
    step("Clean shutdown of the other nodes")
    for name in ("n3", "n2"):
        say(f"vipgossipd on {name} exits with {cluster[name].stop()}")
    cluster.wait_holder(None)
    say(f"No host has {VIP} any more.")


def stay(cluster, outside):
    """Until somebody has seen enough."""
    page = outside.submit(web.Serve, cluster["n3"], tool=(*END_WITH_DEMO, paths.TOOL)).result()
    cluster.closers.append(page.close)
    step(f"Until Ctrl-C, n1 keeps losing power for {STAY_SECONDS} s and coming back")
    say(f"Watch it in a browser (vipgossip serve): {page.url}")
    say(f"Real nodes would soon report n1 as flapping. To reset their counts, n2 and n3 restart\n"
        f"after every {CUTS_IN_A_ROW} power cuts, and the page loses its daemon for a moment.")
    while True:
        for _ in range(CUTS_IN_A_ROW):
            time.sleep(STAY_SECONDS)
            cluster.net.isolate("n1")
            cluster["n1"].kill()
            time.sleep(STAY_SECONDS)
            cluster.net.heal()
            cluster.start("n1")
            cluster.settle("n1")
        time.sleep(STAY_SECONDS)
        for name in ("n2", "n3"):
            cluster[name].stop_cleanly()
            cluster.start(name)
            cluster.settle("n1")


def begin(cluster):
    open_cluster(cluster)
    show_file(cluster)
    step("Three daemons start and find each other")
    since_ns = time.monotonic_ns()
    cluster.start()
    cluster.settle("n1")
    say(f"n1 holds {VIP} {taken_after_ms(cluster, 'n1', since_ns):.0f} ms after startup, and all "
        "three nodes agree.")
    show_status(cluster["n3"], "Any node shows the status of the whole cluster; this is n3")


def story(cluster):
    if error := cluster["n1"].vip()["kept_connections"]["error"]:
        plain_move(cluster, error)
    else:
        planned_move(cluster)
    power_cut(cluster)
    show_status(cluster["n3"], "Status on n3 after the failover")
    come_back(cluster)
    step("The event log on n3 gives the reason for each change")
    say("$ vipgossip events\n" + cluster["n3"].tool("events").stdout.rstrip())
    ordered_stop(cluster)


def left_behind(prefix, directory):
    """What should not be there any more."""
    names = [path.name for path in netns.RUN.glob(f"{prefix}*")]
    return names + ([str(directory)] if pathlib.Path(directory).exists() else [])


def leave_host_network() -> concurrent.futures.Executor:
    """Returns a thread that stays behind, where a browser can reach the status page."""
    outside = concurrent.futures.ThreadPoolExecutor(max_workers=1)
    outside.submit(lambda: None).result()  # starts the thread
    netns.leave_host_network()
    return outside


def interrupt(_number, _frame):
    raise KeyboardInterrupt


def main():
    signal.signal(signal.SIGTERM, interrupt)
    signal.signal(signal.SIGHUP, interrupt)
    cluster = None
    code = 0
    try:
        outside = leave_host_network()
        step("Three hosts (n1, n2, n3) and a client, as network namespaces on one bridge")
        cluster = lab_cluster.Cluster(3, services=True, vip={"web": {"keep_connections": "10m"}})
        say(f"n1 10.77.0.1   n2 10.77.0.2   n3 10.77.0.3   client 10.77.0.200   VIP {VIP}")
        begin(cluster)
        if "--stay" in sys.argv[1:]:
            stay(cluster, outside)
        story(cluster)
    except KeyboardInterrupt:
        print("\ndemo: interrupted; cleaning up", flush=True)
        code = 130
    except (AssertionError, OSError, RuntimeError, subprocess.SubprocessError) as error:
        print(f"\ndemo: {error}", flush=True)
        code = 1
    finally:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.SIG_IGN)
        if cluster is not None:
            cluster.close()
    rest = left_behind(f"vg-{os.getpid()}-", cluster.directory if cluster else "/nonexistent")
    step("Left behind on this machine: " + (", ".join(rest) or "nothing"))
    return code or (1 if rest else 0)


if __name__ == "__main__":
    sys.exit(main())
