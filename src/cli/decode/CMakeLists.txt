# SPDX-License-Identifier: MIT
vg_library(decode
  SOURCES capture.c capture_packet.c capture_pcap.c capture_text.c decode.c decode_text.c
  LINK vg_conf vg_ipc vg_shared vg_wire PkgConfig::SODIUM)
