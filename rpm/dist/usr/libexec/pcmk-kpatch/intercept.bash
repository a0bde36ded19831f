# shellcheck shell=bash
# In a transaction with a live patch, triggers.lua makes this file the BASH_ENV. It ends the kpatch utility, which is a
# bash script, before that loads the patch or changes what is loaded at boot. Other scripts run as always.

# True if "kpatch uninstall -k KERNEL NAME-VERSION-RELEASE.ko" comes from an upgrade or a reinstallation. Then the copy
# for the next boot must stay until a run replaces it. After a removal or a downgrade, you want it to go.
pcmk_kpatch_is_upgrade()
{
    [[ $# -eq 4 && $2 == -k ]] || return
    local folder=/usr/lib/kpatch/$3 newest
    newest=$({ echo "$folder/$4"; compgen -G "$folder/${4%-*-*}-*.ko"; } | sort --version-sort | tail -n 1)
    [[ -e $newest ]]
}

pcmk_kpatch_intercept()
{
    [[ ${0##*/} == kpatch ]] || return 0
    case ${1-} in
        install) echo "pcmk-kpatch: $PCMK_KPATCH_LINE" ;;
        # A name without a path is that of a patch for which "install" has printed the line.
        load) [[ ${2-} != */* ]] || echo "pcmk-kpatch: $PCMK_KPATCH_LINE" ;;
        uninstall) pcmk_kpatch_is_upgrade "$@" || return 0 ;;
        *) return 0 ;;
    esac
    exit 0
}

# Your own BASH_ENV.
# shellcheck source=/dev/null
[[ ! -r ${PCMK_KPATCH_BASH_ENV-} ]] || . "$PCMK_KPATCH_BASH_ENV"

# RHEL 8 has bash 4.4, which sets $0 and the arguments only after this file. So wait for the script's first command.
trap 'trap - DEBUG; pcmk_kpatch_intercept "$@"' DEBUG
