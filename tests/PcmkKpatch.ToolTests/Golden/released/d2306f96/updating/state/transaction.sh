# Written by pcmk-kpatch for pcmk-kpatch-update.service. It only runs once.
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
set -o noclobber
exec >/var/lib/pcmk-kpatch/updates/82bb0d0590a4-0.log 2>&1 </dev/null
sync --file-system /var/lib/pcmk-kpatch/updates/82bb0d0590a4-0.log || exit
dnf \
    install \
    -y \
    '--disablerepo=*' \
    --disableexcludes=all \
    --disableplugin=kpatch \
    --color=never \
    --setopt=assumeno=False \
    --setopt=debuglevel=2 \
    --setopt=errorlevel=3 \
    --setopt=keepcache=True \
    --setopt=install_weak_deps=False \
    --setopt=localpkg_gpgcheck=False \
    --setopt=exit_on_lock=False \
    /var/cache/pcmk-kpatch-update/app-2-1.x86_64.rpm
code=$?
sync --file-system / /boot /etc /usr /var /var/lib/rpm
echo $code >/var/lib/pcmk-kpatch/updates/82bb0d0590a4-0.exit
sync --file-system /var/lib/pcmk-kpatch/updates/82bb0d0590a4-0.exit
