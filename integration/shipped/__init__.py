# SPDX-License-Identifier: MIT
"""What test_release.py needs: a release, hosts to install it on, and the ways to install it."""
