# SPDX-License-Identifier: MIT
vg_units(status_notes.c problems/problems_seeds.c problems/problems_sentences.c base/advice.c
  base/strays.c)
vg_units(problems/problems.c problems/problems_outage.c problems/problems_redundancy.c base/pool.c
  LINK tool_support)
vg_layers(command.c --own-headers rules)
