# SPDX-License-Identifier: MIT
"""The mutants of pools, in the form of UNITS in mutations.py."""

POOLS = {
    "core_pool": {
        "a competing service is eligible": {"core/tenancy.c": [(
            "owner != ID_NONE && entry->service != owner", "owner == ID_NONE")]},
        "an incumbent counts only where it is ready": {"core/tenancy.c": [(
            "(is_incumbent(entry) || entry->ready != VIP_READY_NO)",
            "(entry->ready != VIP_READY_NO)")]},
        "an unnamed successor does not wait": {"core/tenancy.c": [(
            "is_named ? core->now", "is_named || true ? core->now")]},
        "an address that comes into use again is not probed": {"core/claim.c": [(
            "tenancy_needs_probe(core, vip)", "false")]},
        "a pool address has a sole holder": {"core/sole.c": [(
            "!core->config.vips[vip].is_pooled && !own_is_missed", "!own_is_missed")]},
    },
}
