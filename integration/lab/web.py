# SPDX-License-Identifier: MIT
"""`vipgossip serve` on loopback, and a browser that looks at its page."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import selectors
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import urllib.parse
import urllib.request

from lab import paths, timing

START_SECONDS = 10
# Exceptions, console calls, and what the Content-Security-Policy blocked.
PAGE_SOURCES = {"javascript", "console-api", "security"}
# Its title is the time when its timer last ran.
# Shows the time of its last timer in its URL. A tab that changed its title would not be throttled.
TIMER_PAGE = ("data:text/html,<script>setInterval(() => history.replaceState(null, '', "
              "location.href.split('%23')[0] + '%23' + Date.now()), 200)</script>")


class Serve:
    """`vipgossip serve` for a node of the cluster. The control socket is a file: it can be asked
    from outside the namespace of the node."""

    def __init__(self, node, *options, tool=(paths.TOOL,), port=0):
        self.log = node.directory / "serve.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [*tool, "serve", "--listen", f"127.0.0.1:{port}", "--socket", node.socket,
                 *options],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.port = self.wait_port()
        self.url = f"http://127.0.0.1:{self.port}/"

    def log_text(self):
        return self.log.read_text(errors="replace")

    def wait_port(self):
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline:
            found = re.search(r"http://127\.0\.0\.1:(\d+)/", self.log_text())
            if found:
                return int(found.group(1))
            time.sleep(0.02)
        self.close()
        raise AssertionError(f"vipgossip serve does not start: {self.log_text()}")

    def ask(self, path, method="GET", body=None, **headers):
        """(code, headers, text). An underscore in the name of a header is a hyphen."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=15)
        try:
            connection.request(method, path, body,
                               {name.replace("_", "-"): value for name, value in headers.items()})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read().decode()
        finally:
            connection.close()

    @contextlib.contextmanager
    def frozen(self):
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def close(self):
        """Its exit code."""
        if self.process.poll() is None:
            self.process.terminate()
        return self.process.wait(START_SECONDS)


class Relay:
    """A path to a server on loopback that can lose connections silently, as a firewall does, or
    be slow."""

    def __init__(self, port):
        self.port = port
        self.drops = False  # whether new connections are lost too
        self.delay_seconds = 0  # of each reply with a status
        self.peers = {}  # socket to socket, or to None once the connection is lost
        self.lock = threading.Lock()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}/"
        self.selector = selectors.DefaultSelector()
        self.selector.register(self.listener, selectors.EVENT_READ)
        self.is_open = True
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def lose_connections(self):
        with self.lock:
            self.peers = dict.fromkeys(self.peers)

    def accept(self):
        client, _ = self.listener.accept()
        self.peers[client] = None
        if self.drops:
            return
        server = socket.create_connection(("127.0.0.1", self.port))
        for one, other in (client, server), (server, client):
            self.peers[one] = other
            self.selector.register(one, selectors.EVENT_READ)

    def forward(self, source):
        target = self.peers[source]
        with contextlib.suppress(OSError):
            if target and (data := source.recv(65536)):
                if b"Content-Type: application/json" in data:
                    time.sleep(self.delay_seconds)
                target.sendall(data)
                return
        self.selector.unregister(source)
        if target:
            with contextlib.suppress(OSError):
                target.shutdown(socket.SHUT_WR)

    def run(self):
        while self.is_open:
            for key, _ in self.selector.select(0.1):
                with self.lock:
                    if key.fileobj is self.listener:
                        self.accept()
                    else:
                        self.forward(key.fileobj)

    def close(self):
        self.is_open = False
        self.thread.join()
        for one in (self.selector, self.listener, *self.peers):
            one.close()


def chromium_flags(profile):
    flags = ["headless=new", "disable-gpu", "disable-quic", "no-first-run",
             "disable-background-networking", "disable-component-update", "disable-sync",
             "disable-dev-shm-usage", f"user-data-dir={profile}"]
    if os.geteuid() == 0:  # Chromium does not start as root otherwise
        flags.append("no-sandbox")
    return [f"--{flag}" for flag in flags]


class UndrivenBrowser:
    """Chromium without a driver, under which it would never throttle a hidden tab. It begins to do
    so after a second instead of five minutes. Only the tabs' titles and URLs can be read."""

    def __init__(self):
        self.profile = pathlib.Path(tempfile.mkdtemp(prefix="vg-chromium-"))
        self.process = subprocess.Popen(
            ["chromium", *chromium_flags(self.profile), "--remote-debugging-port=0",
             "--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/1", "about:blank"],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def ask(self, path, method="GET"):
        file = self.profile / "DevToolsActivePort"
        port, _ = timing.wait(lambda: file.exists() and file.read_text().split(), 60,
                              lambda: time.sleep(0.05), lambda: "Chromium does not start")
        request = urllib.request.Request(f"http://127.0.0.1:{port}/json/{path}", method=method)
        with urllib.request.urlopen(request, timeout=30) as reply:
            return json.load(reply)

    def open(self, url, field="title"):
        """Opens a tab, which hides the others. Returns a function that reads that field of it."""
        tab = self.ask(f"new?{urllib.parse.quote(url)}", "PUT")["id"]
        return lambda: next(one[field] for one in self.ask("list") if one["id"] == tab)

    def hide_until_throttled(self):
        """Hides all tabs, until the timer of one that was hidden last has not run for 5 s. Returns
        a function that tells for how many seconds it has not run."""
        url = self.open(TIMER_PAGE, "url")
        timing.wait(lambda: url()[-1:].isdigit(), 30, lambda: time.sleep(0.05), url)
        self.open("about:blank")

        def idle_seconds():
            return time.time() - int(url().rpartition("#")[2]) / 1000

        timing.wait(lambda: idle_seconds() > 5, 90, lambda: time.sleep(0.2),
                    lambda: "Chromium does not throttle a hidden tab")
        return idle_seconds

    def close(self):
        self.process.terminate()
        self.process.wait(30)
        shutil.rmtree(self.profile, ignore_errors=True)


class Browser:
    """Debian's Chromium without a window."""

    def __init__(self):
        from selenium import webdriver
        from selenium.webdriver.chrome.service import Service
        self.profile = tempfile.mkdtemp(prefix="vg-chromium-")
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in chromium_flags(self.profile):
            options.add_argument(flag)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")),
                                       options=options)

    def open(self, url):
        self.driver.get(url)

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def text(self, selector="body"):
        """What a person reads there."""
        return self.run("return document.querySelector(arguments[0])?.innerText ?? ''", selector)

    def wait_text(self, selector, pattern, seconds=20):
        timing.wait(lambda: re.search(pattern, self.text(selector)), seconds,
                    lambda: time.sleep(0.05),
                    lambda: f"{selector} says no '{pattern}':\n{self.text()}")

    @contextlib.contextmanager
    def hidden(self):
        """Switches to another tab. Yields a function that reads the title of the hidden one."""
        tab = self.driver.current_window_handle
        self.driver.switch_to.new_window("tab")
        try:
            yield lambda: self.driver.execute_cdp_cmd(
                "Target.getTargetInfo", {"targetId": tab})["targetInfo"]["title"]
        finally:
            self.driver.close()
            self.driver.switch_to.window(tab)

    def tap(self, element):
        x, y = self.run("""arguments[0].scrollIntoView({ block: 'center' });
            const { x, y, width, height } = arguments[0].getBoundingClientRect();
            return [x + width / 2, y + height / 2]""", element)
        for kind, points in ("touchStart", [{"x": x, "y": y}]), ("touchEnd", []):
            self.driver.execute_cdp_cmd("Input.dispatchTouchEvent",
                                        {"type": kind, "touchPoints": points})

    def scheme(self, name):
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {
            "features": [{"name": "prefers-color-scheme", "value": name}]})

    def width(self, pixels):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": pixels, "height": 800, "deviceScaleFactor": 1, "mobile": pixels < 600})

    def complaints(self):
        """What the page did wrong: not what its server said, nor Chromium's own remarks."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["source"] in PAGE_SOURCES]

    def close(self):
        self.driver.quit()
        shutil.rmtree(self.profile, ignore_errors=True)
