# SPDX-License-Identifier: MIT
"""docs/POOLS.md on real Docker engines, with Traefik. dnsmasq stands in for
Pi-hole. Run by `scripts/test --long howto`."""
import json
import shutil

import pytest

from lab import artifacts, http_client, pages, paths, pool
from lab.pool import until
from lab.howto import DEPLOY_SITE, SITE

pytestmark = pytest.mark.long
PAGE = "docs/POOLS.md"
TRAEFIK, PIHOLE, SHOP = "192.168.4.101", "192.168.4.102", "192.168.4.103"
# In place of Docker Hub's images.
IMAGES = {"traefik:v3": "localhost:0/traefik", "pihole/pihole:latest": "localhost:0/pihole"}
# Pi-hole's default listening mode is dnsmasq's --local-service.
PIHOLE_START = json.dumps(["busybox", "sh", "-c", """
[ "$FTLCONF_dns_listeningMode" = ALL ] || mode=--local-service
echo nobody:x:65534:65534::/: >/etc/passwd
vg-answer pihole 80 443 &
exec dnsmasq -d -R -q -C /dev/null --host-record=pi.hole,192.0.2.1 $mode"""])
PIHOLE_IMAGE = f"""docker import -c 'ENTRYPOINT {PIHOLE_START}' \
    -c 'HEALTHCHECK CMD ["busybox", "nslookup", "-type=a", "pi.hole", "127.0.0.1"]' \
    - localhost:0/pihole"""
QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\2pi\4hole\0\0\1\0\1"


@pytest.fixture(scope="module", params=pool.SUITES)
def site(request):
    programs = {name: shutil.which(name) for name in ("traefik", "dnsmasq")}
    if missing := [name for name, path in programs.items() if path is None]:
        pytest.skip(f"{missing[0]} is not installed")
    with pool.site(2, request.param) as one:
        one.boot()
        for host in one.all:
            host.sh("""docker import -c 'ENTRYPOINT ["traefik"]' - localhost:0/traefik""",
                    pool.archive(programs["traefik"]))
            host.sh(PIHOLE_IMAGE, pool.archive(programs["dnsmasq"], paths.tool("vg-answer"),
                                               "/bin/busybox"))
            host.sh(SITE)
            one.hosts.join(host)
        deploy(one.all[0])
        yield one


def deploy(manager):
    home = pages.block(PAGE, "# home.yml")
    for name, local in IMAGES.items():
        home = home.replace(name, local)
    manager.sh("cat >home.yml", home.encode())
    manager.sh("cat >stack.yml", artifacts.stack().read_bytes())
    manager.sh(pages.block(PAGE, "head -c"))
    command, status = pages.block(PAGE, "docker stack deploy -c home.yml").splitlines()
    manager.sh(command)
    manager.sh(DEPLOY_SITE.replace("proxy_default", "home_default"))

    def has_standbys():
        view = json.loads(manager.sh(f"{status} --json", check=False) or "null")
        return view and view["status"] == "ok" and \
            [vip["standbys"] for vip in view["vips"] if vip["service"]] == [1, 1]

    try:
        until(has_standbys, "both addresses have a holder and a standby")
    finally:
        print(manager.sh(f"docker stack ps --no-trunc home; {status}", check=False))


def fetch(site, url):
    return site.client.run("curl", "-sk", "-m", "2", "--noproxy", "*", "-H",
                           "Host: www.example.org", url, check=False)


def resolves(site, port):
    with pool.connect(site.client, PIHOLE, port) as connection:
        connection.send(QUERY if "udp" in port else len(QUERY).to_bytes(2, "big") + QUERY)
        return connection.recv(512).endswith(bytes([192, 0, 2, 1]))


def test_both_services_have_ports_80_and_443_and_see_the_client(site):
    assert until(lambda: fetch(site, f"http://{TRAEFIK}/") == pool.CLIENT, "the site is served")
    assert fetch(site, f"https://{TRAEFIK}/").startswith("404 page not found")  # no TLS router
    for port in ("80", "443"):
        assert site.ask(PIHOLE, port)[::2] == ("pihole", pool.CLIENT)
    assert resolves(site, "53") and resolves(site, "53/udp")
    log = site.holder(PIHOLE).sh("docker logs $(docker ps -qf name=home_pihole) 2>&1")
    assert log.count(f"pi.hole from {pool.CLIENT}") == 2


def test_the_recipe_does_not_set_keep_connections(site):
    assert "keep_connections" not in site.all[0].sh(
        "docker exec $(docker ps -q -f name=vipgossip_vipgossip | head -n 1) env").lower()


def test_the_docker_run_line_works_beside_the_stack(site):
    site.all[1].sh(pages.block(PAGE, "docker run -d").replace("nginx", f"{pool.IMAGE} shop 80"))
    assert site.wait_served(SHOP, "shop", "80").client == pool.CLIENT


def test_traefik_is_updated_unnoticed(site, capsys):
    seconds = http_client.longest_outage(site.hosts.client, TRAEFIK, lambda: site.all[0].sh(
        "docker service update -q --no-resolve-image --force home_traefik"))
    with capsys.disabled():
        print(f"\nrolling update of Traefik: longest outage {seconds * 1000:.0f} ms")
    assert seconds <= 0.1


@pytest.mark.two_holders("the kernel of a host without power")
def test_pihole_fails_over(site):
    site.holder(PIHOLE).power_off()
    site.wait_served(PIHOLE, "pihole")
    assert resolves(site, "53/udp")
