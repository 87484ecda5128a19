# SPDX-License-Identifier: MIT
vg_library(decode
  SOURCES capture.c capture_dump.c capture_hex.c capture_packet.c capture_pcap.c decode.c
          decode_beacon.c decode_text.c unpack.c
  LINK vg_conf vg_conns vg_shared vg_wire PkgConfig::SODIUM)
