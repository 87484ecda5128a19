# SPDX-License-Identifier: MIT
# wire is tested beside a double of the core; an object library, so that the double wins over
# vg_core.
add_library(wire_fixture OBJECT core_double.c wire_fixture.c)
target_include_directories(wire_fixture PUBLIC
  ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/src/lib/wire)
target_link_libraries(wire_fixture PUBLIC vg_wire)
vg_units(datagram.c egress.c ingress.c item.c keyring.c record.c record_renewal.c replay.c
  wire_keyprobe.c wire_parcel.c wire_reload.c LINK wire_fixture)
vg_units(datagram_path.c)

# The golden vectors of proto/, by the real wire. The judge is shared with test/wire.
add_library(vector_judge OBJECT vector_judge.c vector_json.c)
target_link_libraries(vector_judge PUBLIC wire_fixture PkgConfig::JANSSON)
target_compile_definitions(vector_judge PRIVATE _GNU_SOURCE)
vg_units(wire_vectors.c LINK vector_judge wire_fixture)
