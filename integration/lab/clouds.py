# SPDX-License-Identifier: MIT
"""Mocks of the APIs and metadata services of Hetzner Cloud, DigitalOcean and AWS, built from the
providers' published descriptions. They listen on the loopback interface of namespaces that have no
route out, so a hook that ignored its --api or --metadata could reach nothing."""
import dataclasses
import email.utils
import hashlib
import hmac
import http.server
import json
import re
import threading
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

from lab import answering, netns

PORT = 9100
URL = f"http://127.0.0.1:{PORT}"
TOKEN = "s3cr3t-t0ken"
Reply = tuple[int, dict[str, str], Any]


@dataclasses.dataclass
class Request:
    server: int  # the instance that sent it
    method: str
    path: str
    headers: dict[str, str]  # with names in lower case
    body: str
    time: float = dataclasses.field(default_factory=time.monotonic)


@dataclasses.dataclass
class Action:
    address: str
    server: int | None
    due: float
    fails: bool
    is_done: bool = False


class Cloud:
    """One project. `owners` says which instance has each address."""

    name = ""

    def __init__(self, owners: dict[str, int | None]) -> None:
        self.owners = owners
        self.action_seconds = 0.2
        self.actions_fail = False
        self.actions: list[Action] = []
        self.requests: list[Request] = []  # to the API
        # Called before the API handles a request. It may block, or reply in the API's place.
        self.intercept: Callable[[Request], Reply | None] = lambda request: None
        self.lock = threading.RLock()
        self.listeners: list[answering.Server] = []

    def listen(self, ns: netns.Netns, server: int) -> None:
        assert not any(route["dst"] == "default" for family in ("-4", "-6")
                       for route in ns.json(family, "route"))
        cloud = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
                status, headers, content = cloud.handle(Request(
                    server, self.command, self.path,
                    {name.lower(): value for name, value in self.headers.items()}, body))
                data = (content if isinstance(content, str) else json.dumps(content)).encode()
                self.send_response_only(status)
                for name, value in {"Content-Length": str(len(data)), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(data)

            do_POST = do_PUT = do_GET

        with ns.inside():
            self.listeners.append(answering.Server(("127.0.0.1", PORT), Handler))
        threading.Thread(target=self.listeners[-1].serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        for listener in self.listeners:
            listener.shutdown()
            listener.server_close()

    def handle(self, request: Request) -> Reply:
        if request.path.startswith("/metadata/"):
            assert "authorization" not in request.headers
            return self.metadata(request, request.path.removeprefix("/metadata/"))
        self.requests.append(request)
        reply = self.intercept(request)
        with self.lock:
            self.finish_actions()
            return reply or self.api(request, request.path.removeprefix("/api"))

    def finish_actions(self) -> None:
        with self.lock:
            for action in self.actions:
                if not action.is_done and action.due <= time.monotonic():
                    action.is_done = True
                    if not action.fails:
                        self.owners[action.address] = action.server

    def owner(self, address: str) -> int | None:
        self.finish_actions()
        return self.owners[address]

    def is_locked(self, address: str) -> bool:
        return any(one.address == address and not one.is_done for one in self.actions)

    def start_action(self, address: str, server: int | None) -> int:
        self.actions.append(Action(address, server, time.monotonic() + self.action_seconds,
                                   self.actions_fail))
        return len(self.actions)

    def is_change(self, request: Request) -> bool:
        return request.method == "POST"

    def instance(self, server: int) -> str:
        """The value of --instance."""
        return str(server)

    def error(self, status: int, code: str, message: str) -> Reply:
        raise NotImplementedError

    def rate_limit(self) -> Reply:
        raise NotImplementedError

    def metadata(self, request: Request, path: str) -> Reply:
        raise NotImplementedError

    def api(self, request: Request, path: str) -> Reply:
        raise NotImplementedError


class Hetzner(Cloud):
    """The API documents the error floating_ip_assigned, but not when it occurs. The provider's own
    clients reassign an address directly, so that is the default."""

    name = "hetzner"
    wants_unassign = False  # refuses an address that another server has

    def error(self, status: int, code: str, message: str) -> Reply:
        return status, {}, {"error": {"code": code, "message": message, "details": None}}

    def rate_limit(self) -> Reply:
        headers = {"RateLimit-Remaining": "0", "RateLimit-Reset": str(int(time.time()) + 3600)}
        return 429, headers, self.error(429, "rate_limit_exceeded", "limit reached")[2]

    def metadata(self, request: Request, path: str) -> Reply:
        return (200, {}, str(request.server)) if path == "instance-id" else (404, {}, "")

    def action(self, number: int) -> dict[str, Any]:
        action = self.actions[number - 1]
        status = "running" if not action.is_done else "error" if action.fails else "success"
        error = {"code": "action_failed", "message": "Action failed"} if status == "error" else None
        return {"action": {"id": number, "status": status, "error": error}}

    def page(self, query: dict[str, str]) -> Reply:
        """The project has 60 other floating IPs, so those of the test are on the second page."""
        page, size = int(query.get("page", 1)), min(int(query.get("per_page", 25)), 50)
        ips = [{"id": 1000 + i, "ip": f"198.51.100.{i}", "server": None} for i in range(60)]
        ips += [{"id": i, "ip": ip.rpartition(":")[0] + ":/64" if ":" in ip else ip,
                 "server": server} for i, (ip, server) in enumerate(self.owners.items(), 1)]
        following = page + 1 if page * size < len(ips) else None
        return 200, {}, {"floating_ips": ips[(page - 1) * size:page * size],
                         "meta": {"pagination": {"page": page, "next_page": following}}}

    def api(self, request: Request, path: str) -> Reply:
        if request.headers.get("authorization") != f"Bearer {TOKEN}":
            return self.error(401, "unauthorized", "unable to authenticate")
        if match := re.fullmatch(r"/floating_ips\?(.*)", path):
            return self.page(dict(urllib.parse.parse_qsl(match[1])))
        if match := re.fullmatch(r"/actions/(\d+)", path):
            return 200, {}, self.action(int(match[1]))
        match = re.fullmatch(r"/floating_ips/(\d+)/actions/(assign|unassign)", path)
        if not match or request.method != "POST":
            return self.error(404, "not_found", "not found")
        address = list(self.owners)[int(match[1]) - 1]
        server = json.loads(request.body)["server"] if match[2] == "assign" else None
        if self.is_locked(address):
            return self.error(423, "locked", "another action is running")
        if server and self.owners[address] and (self.wants_unassign
                                                or self.owners[address] == server):
            return self.error(422, "floating_ip_assigned", "The Floating IP is already assigned")
        return 201, {}, self.action(self.start_action(address, server))


class DigitalOcean(Cloud):
    """An address is reassigned directly, but a droplet can have only one of each family."""

    name = "digitalocean"
    shows_actions = True  # not those of an address from a customer's own prefix

    def error(self, status: int, code: str, message: str) -> Reply:
        return status, {}, {"id": code, "message": message}

    def rate_limit(self, seconds: int = 1) -> Reply:
        """The hourly limit, from an API whose clock differs from this host's."""
        now = 1_500_000_000
        headers = {"ratelimit-remaining": "0", "ratelimit-reset": str(now + seconds),
                   "date": email.utils.formatdate(now, usegmt=True)}
        return 429, headers, self.error(429, "too_many_requests", "API rate limit exceeded.")[2]

    def metadata(self, request: Request, path: str) -> Reply:
        return (200, {}, str(request.server)) if path == "id" else (404, {}, "")

    def action(self, number: int) -> dict[str, Any]:
        action = self.actions[number - 1]
        status = "in-progress" if not action.is_done else "errored" if action.fails else "completed"
        return {"action": {"id": number, "status": status}}

    def api(self, request: Request, path: str) -> Reply:
        if request.headers.get("authorization") != f"Bearer {TOKEN}":
            return self.error(401, "unauthorized", "Unable to authenticate you.")
        match = re.fullmatch(r"(?:/reserved_ips/[0-9.]+)?/actions/(\d+)", path)
        if match and self.shows_actions:
            return 200, {}, self.action(int(match[1]))
        match = re.fullmatch(r"/reserved_ip(?:s/([0-9.]+)|v6/(.*:[^/]*))(/actions)?", path)
        if not match or (address := match[1] or match[2]) not in self.owners:
            return self.error(404, "not_found", "The resource you requested could not be found.")
        owner = self.owners[address]
        if not match[3]:
            ip: dict[str, Any] = {"ip": address, "droplet": owner and {"id": owner}}
            return 200, {}, ({"reserved_ip": {**ip, "locked": self.is_locked(address)}}
                             if match[1] else {"reserved_ipv6": ip})
        order = json.loads(request.body)
        server = order["droplet_id"] if order["type"] == "assign" else None
        if self.is_locked(address):
            return self.error(422, "unprocessable_entity", "The IP already has a pending event.")
        if server and any(one == server and (":" in other) == (":" in address)
                          for other, one in self.owners.items()):
            return self.error(422, "unprocessable_entity",
                              "Droplet is already assigned to another reserved IP.")
        return 201, {}, self.action(self.start_action(address, server))


class Aws(Cloud):
    """Each instance has two interfaces, and the second is in the subnet 203.0.113.0/24. The API
    shows a reassignment at once; the metadata service does when it is complete."""

    name = "aws"
    KEY_ID, SECRET, SESSION, REGION = "ASIAEXAMPLE", "the/secret+key", "session==", "eu-west-1"
    secondary_max = 5  # addresses of one interface; it depends on the instance type
    MACS = ("02:00:00:00:00:01", "02:00:00:00:00:02")

    def is_change(self, request: Request) -> bool:
        return "Action=Assign" in request.body

    def instance(self, server: int) -> str:
        return f"eni-{server}"

    def error(self, status: int, code: str, message: str) -> Reply:
        return status, {}, (f"<Response><Errors><Error><Code>{code}</Code><Message>{message}"
                            "</Message></Error></Errors><RequestID>1</RequestID></Response>")

    def rate_limit(self) -> Reply:
        return self.error(503, "RequestLimitExceeded", "Request limit exceeded.")

    def metadata(self, request: Request, path: str) -> Reply:
        if (request.method, path) == ("PUT", "api/token"):
            has_ttl = "x-aws-ec2-metadata-token-ttl-seconds" in request.headers
            return (200, {}, self.SESSION) if has_ttl else (400, {}, "")
        if request.headers.get("x-aws-ec2-metadata-token") != self.SESSION:
            return 401, {}, ""
        first, second = (f"network/interfaces/macs/{mac}/" for mac in self.MACS)
        here = [address for address in self.owners if self.owner(address) == request.server]
        text = {
            "iam/security-credentials/": "mover",
            "iam/security-credentials/mover": json.dumps({
                "Code": "Success", "AccessKeyId": self.KEY_ID, "SecretAccessKey": self.SECRET,
                "Token": TOKEN}),
            "placement/region": self.REGION,
            "mac": self.MACS[0],
            "network/interfaces/macs/": "\n".join(f"{mac}/" for mac in self.MACS),
            first + "interface-id": "eni-0",
            first + "subnet-ipv4-cidr-block": "203.0.112.0/24",
            second + "interface-id": self.instance(request.server),
            second + "subnet-ipv4-cidr-block": "203.0.113.0/24",
            second + "local-ipv4s": "\n".join(["203.0.113.70", *here]),
        }.get(path.removeprefix("meta-data/"))
        return (404, {}, "") if text is None else (200, {}, text)

    def is_signed(self, request: Request) -> bool:
        """Checks Signature Version 4."""
        match = re.fullmatch(r"AWS4-HMAC-SHA256 Credential=(\w+)/(\S+), SignedHeaders=(\S+), "
                             r"Signature=(\w+)", request.headers.get("authorization", ""))
        date = request.headers.get("x-amz-date", "")
        if not match or match[2] != f"{date[:8]}/{self.REGION}/ec2/aws4_request":
            return False
        headers = "".join(f"{name}:{request.headers[name]}\n" for name in match[3].split(";"))
        canonical = "\n".join([request.method, request.path, "", headers, match[3],
                               hashlib.sha256(request.body.encode()).hexdigest()])
        text = "\n".join(["AWS4-HMAC-SHA256", date, match[2],
                          hashlib.sha256(canonical.encode()).hexdigest()])
        key = f"AWS4{self.SECRET}".encode()
        for part in [*match[2].split("/"), text]:
            key = hmac.digest(key, part.encode(), "sha256")
        return (match[1], match[4], request.headers.get("x-amz-security-token")) == (
            self.KEY_ID, key.hex(), TOKEN)

    def api(self, request: Request, path: str) -> Reply:
        form = dict(urllib.parse.parse_qsl(request.body))
        if not self.is_signed(request) or form["Version"] != "2016-11-15":
            return self.error(401, "AuthFailure", "AWS was not able to validate the credentials")
        if form["Action"] == "DescribeNetworkInterfaces":
            owners = self.owners | {one.address: one.server for one in self.actions
                                    if not one.is_done}
            items = "".join(f"<item><privateIpAddress>{address}</privateIpAddress></item>"
                            for address, server in owners.items()
                            if f"eni-{server}" == form["NetworkInterfaceId.1"])
            return 200, {}, ("<DescribeNetworkInterfacesResponse><networkInterfaceSet><item>"
                             f"<privateIpAddressesSet>{items}</privateIpAddressesSet></item>"
                             "</networkInterfaceSet></DescribeNetworkInterfacesResponse>")
        assert form["Action"] == "AssignPrivateIpAddresses"
        address = form["PrivateIpAddress.1"]
        if self.owners[address] and form.get("AllowReassignment") != "true":
            return self.error(400, "InvalidParameterValue", "assigned, but move is not allowed")
        server = int(form["NetworkInterfaceId"].removeprefix("eni-"))
        if list(self.owners.values()).count(server) >= self.secondary_max:
            return self.error(400, "PrivateIpAddressLimitExceeded",
                              "Number of private addresses will exceed limit.")
        self.start_action(address, server)
        return 200, {}, "<AssignPrivateIpAddressesResponse/>"
