# SPDX-License-Identifier: MIT
# Variables in this file override those in hosts.yml, so it sets none. It suits a vaulted key.
---
