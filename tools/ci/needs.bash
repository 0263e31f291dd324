# Sourced by the other scripts in this directory: what the tests need besides Node.js, and whether it is installed.
# shellcheck disable=SC2034

CEPH_RELEASE=16.2
CEPH_PROGRAMS=(ceph ceph-mon ceph-osd ceph-mgr ceph-mds ceph-fuse radosgw ceph-authtool ceph-kvstore-tool)
CEPH_PACKAGES=(ceph-mon ceph-common ceph-osd ceph-mgr ceph-mds ceph-fuse radosgw ceph-base python3-rados python3-pytest python3-pytest-xdist python3-boto3 python3-venv)
# Debian suites with newer releases of Ceph, 18.2 and 20.2, which are tested too if available.
NEWER_SUITES=(trixie forky)
JAVA_MAJOR_MIN=25
JAVA_PACKAGE=openjdk-$JAVA_MAJOR_MIN-jre-headless
# A browser for the status page, promtool for the metrics, systemd-analyze for the units of services, which name /bin/kill.
WATCH_PROGRAMS=(chromium-headless-shell promtool systemd-analyze /bin/kill)
WATCH_PACKAGES=(chromium-headless-shell prometheus systemd procps)
# For `make thrash`: a virtual machine with Linux's rbd client, and packet loss.
THRASH_PACKAGES=(qemu-system-x86 cpio kmod xz-utils nftables)
# For `make check-cephadm`; and for a container with systemd and the kernel's clients, in the tests with the tag @nightly.
CONTAINER_PROGRAMS=(podman runc mmdebstrap systemd-nspawn jq)
CONTAINER_PACKAGES=(podman runc mmdebstrap systemd-container jq)

have_ceph() {
  local program
  for program in "${CEPH_PROGRAMS[@]}"; do command -v "$program" >/dev/null || return 1; done
  /usr/bin/python3 -c 'import boto3, ensurepip, pytest, rados, xdist' 2>/dev/null || return 1
  [[ $(ceph-mon --version 2>/dev/null) == "ceph version $CEPH_RELEASE."* ]]
}

have_watch_programs() {
  local program
  for program in "${WATCH_PROGRAMS[@]}"; do command -v "$program" >/dev/null || return 1; done
}

have_container_programs() { type "${CONTAINER_PROGRAMS[@]}" >/dev/null 2>&1; }

have_thrash_programs() { type qemu-system-x86_64 cpio depmod xz nft >/dev/null 2>&1; }

# Fetches the programs of each newer release, and prints a line for each release that is not available.
make_newer_ceph() {
  local suite said
  # tools/harness/real/ceph-release.ts
  unshare --mount true 2>/dev/null || { echo 'not tested: newer releases of Ceph, whose tests need root and CAP_SYS_ADMIN'; return; }
  for suite in "${NEWER_SUITES[@]}"; do
    said=$(tools/ci/ceph-root ".cache/ceph-root/$suite" "$suite" 2>&1) || echo "not tested: ${said##*$'\n'}"
  done
}

# For tests in which the network between monitors fails.
have_ip() { command -v ip >/dev/null; }

# Records and delays the fsyncs of a store.
have_strace() { command -v strace >/dev/null; }

# Signs the archive in the tests of `monclave fetch`.
have_gpg() { command -v gpg >/dev/null && command -v gpg-agent >/dev/null; }

# Deploys monitors, as in production.
have_cephadm() { command -v cephadm >/dev/null; }

# Compiles the stepped clock under which Ceph's monitor serves NVMe-oF gateways.
have_cc() { command -v "${CC:-cc}" >/dev/null; }
have_c23() { "${CC:-cc}" -std=c23 -E - </dev/null >/dev/null 2>&1; }

# The Node.js in the executable and the .deb links to it.
have_libatomic() { ! is_debian || compgen -G '/usr/lib/*/libatomic.so.1' >/dev/null; }

have_java() {
  local major
  major=$(java -version 2>&1 | sed -nE 's/.* version "([0-9]+).*/\1/p' | head -1)
  [ "${major:-0}" -ge $JAVA_MAJOR_MIN ]
}

is_debian() { command -v apt-get >/dev/null && grep -qx 'ID=debian' /etc/os-release 2>/dev/null; }

is_ci() { [ -n "${CI:-}" ] && [ "$CI" != false ]; }
