# SPDX-License-Identifier: MIT
# Completion of vipgossip, vipgossipd and vipgossip-sim for bash. vipgossip --complete lists the
# candidates; the options of vipgossipd come from its help.

_vipgossip() {
    local word=${COMP_WORDS[COMP_CWORD]}

    mapfile -t COMPREPLY < <(
        vipgossip --complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f 1)
    if [ "${COMPREPLY[0]}" = :files ]; then
        mapfile -t COMPREPLY < <(compgen -f -- "$word")
    fi
}

_vipgossipd() {
    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}

    case $before in
    -c | --config) mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
    *) mapfile -t COMPREPLY < <(compgen -W "$(vipgossipd --help 2>/dev/null |
        sed -n 's/^  \(-.\), \(--[a-z]*\).*/\1 \2/p')" -- "$word") ;;
    esac
}

_vipgossip_sim() {
    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}
    local options="--seed --runs --nodes --mode --hours --open --cheap-signatures --trace --config"

    case $before in
    --mode) mapfile -t COMPREPLY < <(compgen -W "available quorum" -- "$word") ;;
    --config) mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
    *) mapfile -t COMPREPLY < <(compgen -W "$options --scenario --help" -- "$word") ;;
    esac
}

complete -o filenames -F _vipgossip_sim vipgossip-sim
complete -o filenames -F _vipgossip vipgossip
complete -o filenames -F _vipgossipd vipgossipd
