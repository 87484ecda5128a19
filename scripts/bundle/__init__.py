# SPDX-License-Identifier: MIT
"""Turns an installed tree into the artifacts that bring their own libraries (scripts/release)."""
