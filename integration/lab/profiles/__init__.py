# SPDX-License-Identifier: MIT
"""Networks that filter, count or answer frames. Profiles can be combined.

    make_cluster(2, profiles=[port_security.PortSecurity(ports=["n1"]), cache.Cache()])
    pytest --network port-security+cache failover      # for each cluster that names none

names.py lists the profiles, and base.py has their interface.
"""
