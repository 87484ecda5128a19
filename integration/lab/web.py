# SPDX-License-Identifier: MIT
"""`vipgossip serve` on loopback, and a browser that looks at its page."""
import http.client
import os
import re
import shutil
import subprocess
import tempfile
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
