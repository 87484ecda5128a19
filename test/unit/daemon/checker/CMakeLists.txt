# SPDX-License-Identifier: MIT
vg_unit_helper(checker_support checker_support.c LINK vg_checker)
vg_unit_helper(fake_docker fake_docker.c LINK vg_checker)
vg_unit_helper(tenants_support pools/tenants_support.c LINK vg_checker)

vg_units(programs/hook.c programs/unit_state.c)
vg_units(checker.c LINK checker_support)
vg_units(checks/check_docker.c LINK checker_support fake_docker)
vg_units(pools/survey.c pools/tenants.c pools/tenants_egress.c LINK tenants_support)
vg_units(base/fetch.c LINK fake_docker)
vg_layers(checker.c)
