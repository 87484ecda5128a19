# SPDX-License-Identifier: MIT
"""Runs the long parts for scripts/test."""
