# SPDX-License-Identifier: MIT
# cmake -D FROM=DIRECTORY -D SCRIPTS=a.js,b.js -D TO=page_bytes.c -P embed.cmake
# Embeds the page in a C array. It works on hex digits, because CMake strips semicolons from text.
file(READ ${FROM}/index.html PAGE HEX)
file(READ ${FROM}/style.css STYLE HEX)
string(REPLACE "," ";" SCRIPTS "${SCRIPTS}")
foreach(NAME ${SCRIPTS})
  file(READ ${FROM}/${NAME} PART HEX)
  string(APPEND SCRIPT ${PART})
endforeach()
foreach(NAME STYLE SCRIPT)
  string(HEX "@${NAME}@" PLACE)
  string(REPLACE ${PLACE} ${${NAME}} PAGE ${PAGE})
endforeach()
string(REGEX REPLACE "(..)" "0x\\1," PAGE ${PAGE})
string(REGEX REPLACE "(0x..,0x..,0x..,0x..,0x..,0x..,0x..,0x..,)" "\\1\n" PAGE ${PAGE})
file(WRITE ${TO} "#include \"server.h\"\n
const unsigned char page_bytes[] = {\n${PAGE}};
const size_t page_length = sizeof(page_bytes);\n")
