#!/bin/sh
# SPDX-License-Identifier: MIT
# report_addresses.sh CONFIGURATION: prints this host's report for find_addresses.py, or nothing
# without iproute2. It prints no line of the configuration that could hold a secret.
links=$(ip -j address show) || exit 0
printf '%s\n' "$links" "$(ip -j -4 route show default)" "$(ip -j -6 route show default)"
grep -sE '^(node|vip|pool) "|^ *address *=' "$1"
# Ansible strips empty lines at the end.
echo end
