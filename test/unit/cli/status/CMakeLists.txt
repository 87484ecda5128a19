# SPDX-License-Identifier: MIT
vg_units(advice.c problems_seeds.c problems_sentences.c status_notes.c)
vg_units(pool.c problems.c problems_outage.c problems_redundancy.c LINK tool_support)
vg_layers(status.c)
