// SPDX-License-Identifier: MIT
#include "ipc/status.h"

const char *const ipc_waits[IPC_WAIT_COUNT] = {[IPC_WAIT_NAME] = "name",
                                               [IPC_WAIT_OTHER_ADDRESS] = "other_address",
                                               [IPC_WAIT_ADDRESS] = "address",
                                               [IPC_WAIT_BIND] = "bind"};

const char *const ipc_links[IPC_LINK_COUNT] = {
    [IPC_LINK_DOWN] = "down",       [IPC_LINK_UP] = "up",     [IPC_LINK_NO_CARRIER] = "no carrier",
    [IPC_LINK_GONE] = "missing",    [IPC_LINK_PORT] = "port", [IPC_LINK_NOWHERE] = "no network",
    [IPC_LINK_NO_IPV6] = "no IPv6",
};

const char *const ipc_mac_faults[IPC_MAC_FAULT_COUNT] = {[IPC_MAC_REFUSED] = "refused",
                                                         [IPC_MAC_INTERFACE] = "interface",
                                                         [IPC_MAC_FLOODED] = "flooded",
                                                         [IPC_MAC_UNGUARDED] = "unguarded"};

const char *const ipc_mistake_kinds[IPC_MISTAKE_KIND_COUNT] = {
#define X(kind, name) [IPC_MISTAKE_##kind] = (name),
    IPC_MISTAKE_KINDS(X)
#undef X
};
