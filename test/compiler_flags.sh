#!/bin/sh
# SPDX-License-Identifier: MIT
# compiler_flags.sh CMAKE GENERATOR COMPILER: checks that CMake's own calls of the compiler have the
# words of CC, the flags and the sysroot. Each of the three defines a made-up system call.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat >"$work/launcher" <<'END'
#!/bin/sh
case " $* " in
*" --sysroot=/ "*) exec "$@" -DSYS_from_sysroot=1 ;;
*) exec "$@" ;;
esac
END

CC="sh $work/launcher $3 -DSYS_from_cc=2" "$1" -G "$2" -S "$(dirname "$0")/.." -B "$work/build" \
    -DVG_TESTS=OFF -DCMAKE_BUILD_TYPE=Debug -DCMAKE_SYSROOT_COMPILE=/ \
    -DCMAKE_C_FLAGS="-pipe -DSYS_from_flags=3"
for name in from_sysroot from_cc from_flags; do
    if ! grep -q "SYS_$name" "$work/build/src/lib/sandbox/syscall_names.h"; then
        echo "syscall_names.h lacks $name"
        exit 1
    fi
done
