# SPDX-License-Identifier: MIT
vg_units(bulletin.c payload.c reply.c spool.c)
vg_units(news.c LINK vg_engine INCLUDE daemon/engine)
vg_layers(webhook.c)
