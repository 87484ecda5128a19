# SPDX-License-Identifier: MIT
vg_units(loop.c messages.c messages_connections.c messages_pool.c)
vg_units(channel.c LINK vg_ipc_uv)
