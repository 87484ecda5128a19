# SPDX-License-Identifier: MIT
vg_units(import.c import_images.c plan/stops.c)
vg_units(survey.c LINK doctor_fixture INCLUDE cli/doctor)
# This test has its own copy of document.c, compiled without libyaml.
vg_units(container/document_absent.c)
target_sources(test_import_document_absent
  PRIVATE ${PROJECT_SOURCE_DIR}/src/cli/import/container/document.c)
vg_layers(command.c --own-headers steps)
