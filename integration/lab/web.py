# SPDX-License-Identifier: MIT
"""`vipgossip serve` on loopback, and a browser that looks at its page."""
import contextlib
import http.client
import os
import re
import selectors
import shutil
import socket
import subprocess
import tempfile
import threading
import time

from lab import paths, timing

START_SECONDS = 10
# Exceptions, console calls, and what the Content-Security-Policy blocked.
PAGE_SOURCES = {"javascript", "console-api", "security"}


class Serve:
    """`vipgossip serve` for a node of the cluster. The control socket is a file: it can be asked
    from outside the namespace of the node."""

    def __init__(self, node, *options, tool=(paths.TOOL,)):
        self.log = node.directory / "serve.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [*tool, "serve", "--listen", "127.0.0.1:0", "--socket", node.socket, *options],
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

    def close(self):
        """Its exit code."""
        if self.process.poll() is None:
            self.process.terminate()
        return self.process.wait(START_SECONDS)


class Relay:
    """A path to a server on loopback that can lose connections silently, as a firewall does."""

    def __init__(self, port):
        self.port = port
        self.drops = False  # whether new connections are lost too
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


class Browser:
    """Debian's Chromium without a window."""

    def __init__(self):
        from selenium import webdriver
        from selenium.webdriver.chrome.service import Service
        self.profile = tempfile.mkdtemp(prefix="vg-chromium-")
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium")
        for flag in ("headless=new", "disable-gpu", "disable-quic", "no-first-run",
                     "disable-background-networking", "disable-component-update", "disable-sync",
                     "disable-dev-shm-usage", f"user-data-dir={self.profile}"):
            options.add_argument(f"--{flag}")
        if os.geteuid() == 0:  # Chromium does not start as root otherwise
            options.add_argument("--no-sandbox")
        # A hidden tab is slowed down as for a user, but after a second instead of five minutes.
        options.add_experimental_option("excludeSwitches", ["disable-background-timer-throttling"])
        options.add_argument("--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/1")
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        self.driver = webdriver.Chrome(service=Service(shutil.which("chromedriver")),
                                       options=options)

    def open(self, url):
        self.driver.get(url)

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def text(self, selector="body"):
        """What a person reads there."""
        return self.run("return document.querySelector(arguments[0]).innerText", selector)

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
