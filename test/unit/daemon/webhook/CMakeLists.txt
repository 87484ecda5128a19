# SPDX-License-Identifier: MIT
vg_units(bulletin.c news.c payload.c reply.c spool.c)
vg_layers(webhook.c)
