#!/usr/bin/env bash
# tools/package/build.sh DIRECTORY: makes the executable and the .deb for this machine's architecture, from a built checkout.
set -euo pipefail
NODE_VERSION=26.15.1

if ! getconf GNU_LIBC_VERSION >/dev/null 2>&1; then
  echo 'No executable and no .deb: they are built on Linux with glibc'
  exit
fi
out=$(realpath -m "${1:?usage: tools/package/build.sh DIRECTORY}")
cd "$(dirname "$0")/../.."
version=$(node -p 'require("./package.json").version')
arch=$(node -p process.arch)
node=$(tools/ci/fetch-node $NODE_VERSION)
bin/monclave fetch
rocksdb=$(node --input-type=module -e "
  import { cachedPath, cacheDirectories } from './src/io/download/cache-directory.ts'
  import { FILES, cacheNameOf, platformName } from './src/io/download/rocksdb-file.ts'
  import { sha256Of } from './src/io/download/download.ts'
  import { readFileSync } from 'node:fs'
  const file = FILES[platformName()]
  const path = cachedPath(cacheDirectories('rocksdb'), cacheNameOf(file))
  if (sha256Of(readFileSync(path)) !== file.sha256) throw new Error(path + ' has not the pinned hash: remove it')
  console.log(path)")

umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
tree=$root/usr/lib/monclave
mkdir -p "$out" "$tree"/{bin,.cache/rocksdb} "$root"/{DEBIAN,usr/bin}
tar -c --exclude='*.cjs.[0-9]*' --exclude=monclave.cjs.map --exclude='musl_*' package.json LICENSE NOTICE dist/{cli,report,watch,commit,licenses.txt} \
  docs/{,reference/}*.md docs/deploy/{*.service,*.target,alerts.yml,rehearse-restore} node_modules/koffi/LICENSE.txt \
  node_modules/koffi/vendor/*/LICENSE* "node_modules/@koromix/koffi-linux-$arch" | tar -x -C "$tree"
cp "$node" "$tree"
cp "${node%/bin/node}/LICENSE" "$tree/LICENSE.node"
cp "$rocksdb" "$tree/.cache/rocksdb"
cp tools/package/licenses/rocksdb "$tree/LICENSE.rocksdb"
cp tools/package/licenses/Apache-2.0 "$tree/LICENSE.Apache-2.0"
cp tools/package/start-node.sh "$tree/start-node"
# shellcheck disable=SC2016
sed 's|${MONCLAVE_NODE:-node}|${MONCLAVE_NODE:-${program%/dist/*}/start-node}|' bin/ceph-mon >"$tree/bin/ceph-mon"
# Both a shell script and a module: `run --detach` gives this file to Node.js.
cat - <(tail -n +2 bin/monclave) >"$tree/bin/monclave" <<'END'
#!/bin/sh
':' //; monclave_self=$(readlink -f "$0"); exec "${monclave_self%/bin/*}/start-node" "$0" "$@"
// The command of `monclave run` gets the user's NODE_OPTIONS back. Further processes of Monclave go through start-node again.
if (process.env.MONCLAVE_USER_NODE_OPTIONS !== undefined) {
  process.env.NODE_OPTIONS = process.env.MONCLAVE_USER_NODE_OPTIONS
  delete process.env.MONCLAVE_USER_NODE_OPTIONS
  process.execPath = process.execPath.replace(/node$/, 'start-node')
}
END
chmod +x "$tree"/bin/* "$tree/start-node"
chmod -R a+rX,go-w "$tree"

tar -cz --owner=0 --group=0 -f "$work/archive" -C "$tree" .
executable=$out/monclave-$version-linux-$arch
sed -e "s/@ID@/$version-$(sha256sum <"$work/archive" | cut -c-12)/; s/@LINE@/$(($(wc -l <tools/package/header.sh) + 1))/" \
  -e "s/@SYSTEM@/$(uname -sm)/g; s/@MEGABYTES@/$(du -sm "$tree" | cut -f1)/" tools/package/header.sh | cat - "$work/archive" >"$executable"
chmod +x "$executable"
echo "For a machine without Node.js: $executable"

if ! command -v dpkg-deb >/dev/null; then
  echo 'No .deb: dpkg-deb is not installed'
  exit
fi
# Unpacked, so that services need no writable cache. /usr/bin/ceph-mon and the units belong to Ceph's packages.
ln -s ../lib/monclave/bin/monclave "$root/usr/bin/monclave"
# The variables are those of Debian's own tools. `.invalid` is reserved for addresses that do not exist (RFC 2606).
maintainer="${DEBFULLNAME:-The Monclave authors} <${DEBEMAIL:-monclave@monclave.invalid}>"
doc=$root/usr/share/doc/monclave
mkdir -p "$doc"
for file in LICENSE NOTICE; do cat "$file" && echo; done >"$doc/copyright"
cat - tools/package/licenses/rocksdb >>"$doc/copyright" <<'END'
These files are in /usr/lib/monclave. On Debian, /usr/share/common-licenses also has Apache-2.0, LGPL-2.1 and LGPL-3.

END
gzip -9n >"$doc/changelog.gz" <<END
monclave ($version) unstable; urgency=medium

  * Built from commit $(cat dist/commit).
  * The upgrade steps are in /usr/lib/monclave/docs/upgrading.md.

 -- $maintainer  $(date -Ru -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")
END
cat >"$root/DEBIAN/control" <<END
Package: monclave
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: $maintainer
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Depends: libc6 (>= 2.28), libstdc++6, libatomic1
Suggests: ceph-osd, ceph-mgr, ceph-mds, radosgw
Section: admin
Priority: optional
Description: Ceph monitor, and Ceph clusters for tests
 Monclave is a monitor for Ceph clusters, written in TypeScript and checked
 against a specification in TLA+. The program monclave starts local clusters
 for tests, and restores and recovers monitors.
 .
 The package contains Node.js and RocksDB. It changes no file of Ceph's
 packages and starts no service.
END
install tools/package/debian/{postinst,prerm,postrm} "$root/DEBIAN"
deb=$out/monclave_${version}_$(dpkg --print-architecture).deb
dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$deb" >/dev/null
echo "For Debian and Ubuntu: $deb"
