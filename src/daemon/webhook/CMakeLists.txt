# SPDX-License-Identifier: MIT
vg_library(webhook
  SOURCES bulletin.c feed.c ledger.c news.c payload.c post.c reply.c reporter.c schedule.c spool.c
          topic.c webhook.c
  LINK vg_conf vg_ipc vg_log vg_text vg_tls PkgConfig::CURL PkgConfig::JANSSON)

# vipgossipd starts this program only if a webhook is configured.
vg_helper(webhook SOURCES main.c LINK vg_webhook vg_sandbox)
