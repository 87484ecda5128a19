# SPDX-License-Identifier: MIT
# The collection vipgossip.vipgossip. Its playbooks/ holds links, because a checkout runs the
# playbooks from this folder, and because their names in a collection cannot have a hyphen.
# Keep each value on one line and in JSON: scripts/release reads this file without a YAML parser.
---
namespace: "vipgossip"
name: "vipgossip"
version: "1.9.1"
description: "Deploys and operates vipgossip, which keeps virtual IP addresses on a live node"
readme: "README.md"
authors: ["the vipgossip authors"]
license: ["MIT"]
dependencies: {}
tags: ["linux", "networking", "cluster", "failover", "keepalived"]
