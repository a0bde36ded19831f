# shellcheck shell=bash
# For the scripts that check packages. Some of them run in a separate root and mount namespace. Their root is the node
# lab's tree with a layer in memory, so nothing on this machine changes.

# shellcheck disable=SC2034
failed=0

# ok WHAT COMMAND…: runs the command and prints the result. Prints the command's output only if it fails.
ok()
{
    local what=$1 said
    shift
    if said=$("$@" 2>&1 </dev/null); then
        echo "ok      $what"
    else
        echo "FAILED  $what"
        printf '%s\n' "$said" | sed 's/^/        /'
        # shellcheck disable=SC2034
        failed=1
    fi
}

# The kernel loads it at a random address, and nothing can change its relocated data later (full RELRO).
position_independent()
{
    local header
    header=$(readelf -hldW "$1") || return
    grep -q 'Type: *DYN' <<<"$header" && grep -q GNU_RELRO <<<"$header" && grep -q 'FLAGS.* NOW' <<<"$header" && return
    grep -E 'Type: |RELRO|FLAGS' <<<"$header"
    return 1
}

# Makes the root a node on which the cluster is stopped, and whose package was removed before that. On such a node,
# "keep-off --lift" only prints a message.
kept_off()
{
    mkdir -p "$root/var/lib/pacemaker/cib"
    echo '<rsc_location id="pcmk-kpatch-removed-node1"/>' >"$root/var/lib/pacemaker/cib/cib.xml"
}

# prepare node|tools: makes $scratch, a folder in memory, and the root $root in it. $scratch/repo is /repo in that root.
# It is the root of a node, or has the tools of tests/inside.
prepare()
{
    local base
    base=$(/usr/bin/python3 -B -c 'import sys; sys.path.insert(0, "tests/lab")
from nodelab.inside import TOOLS
from nodelab.rootfs import ensure_tree
tree = {"node": TOOLS.parent, "tools": TOOLS}[sys.argv[1]]
print(ensure_tree(tree, lambda text: print(text, file=sys.stderr)))' "$1") || return
    scratch=$(mktemp -d)
    mount -t tmpfs tmpfs "$scratch" || return
    root=$scratch/root
    mkdir "$scratch"/{upper,work,root,repo}
    mount -t overlay overlay -o "lowerdir=$base,upperdir=$scratch/upper,workdir=$scratch/work" "$root" || return
    mount -t proc proc "$root/proc"
    mount -t tmpfs tmpfs "$root/run"
    mount --rbind /dev "$root/dev"
    mkdir "$root/repo"
    mount --bind "$scratch/repo" "$root/repo"
}

# on_old_cpu COMMAND…: the command fails and says why, if the root's processor has the flags of QEMU's model qemu64.
on_old_cpu()
(
    sed -E '/^flags/s/ (ssse3|sse4_[12]|popcnt)\b//g' /proc/cpuinfo >"$scratch/cpuinfo"
    mount --bind "$scratch/cpuinfo" "$root/proc/cpuinfo" || exit
    trap 'umount "$root/proc/cpuinfo"' EXIT
    ! "$@" && grep -F 'It must have x86-64-v2' "$scratch/said"
)

# The first release had another unit, and the file "since".
as_after_first_release()
{
    mkdir -p "$root/etc/systemd/system/multi-user.target.wants"
    ln -s /usr/lib/systemd/system/pcmk-kpatch-resume.service "$root/etc/systemd/system/multi-user.target.wants/"
    echo 'kernel 2026-01-31T22:15:00Z 6.1.0' >"$root/var/lib/pcmk-kpatch/since"
}

first_release_is_adopted()
{
    [ ! -L "$root/etc/systemd/system/multi-user.target.wants/pcmk-kpatch-resume.service" ] \
        && cmp "$root"/var/lib/pcmk-kpatch/{first-release/since,first-seen}
}
