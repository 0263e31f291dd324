# A host for cephadm: systemd, sshd and podman. The units that would touch the machine's kernel or devices are masked.
ARG CEPH
FROM $CEPH
COPY host/init /host-init
COPY host/containers.conf host/storage.conf /etc/containers/
COPY host/crun /usr/local/bin/
COPY host/chrony.service /etc/systemd/system/
# For an OSD, cephadm sets kernel.pid_max and fs.aio-max-nr, which belong to the machine.
RUN : >/etc/machine-id && ln -sf /bin/true /usr/sbin/sysctl && systemctl enable chrony ssh \
 && systemctl mask systemd-udevd systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger systemd-sysctl \
    systemd-modules-load modprobe@.service systemd-binfmt proc-sys-fs-binfmt_misc.automount systemd-timesyncd getty.target \
    getty@.service console-getty systemd-remount-fs systemd-pstore systemd-random-seed sys-kernel-debug.mount \
    sys-kernel-tracing.mount sys-kernel-config.mount dev-hugepages.mount lvm2-monitor blk-availability fstrim.timer \
    apt-daily.timer apt-daily-upgrade.timer podman-auto-update.timer podman-auto-update ceph-crash rbdmap nvmf-autoconnect \
    nvmefc-boot-connections
CMD ["/host-init"]
