# SPDX-License-Identifier: MIT
vg_units(boot.c children.c notify.c options.c run_dir.c run_dir_abstain.c run_dir_duplicate.c
  run_dir_held.c seeds.c)
vg_layers(start.c)
