# A Ceph monitor and its tools, from a checkout of Monclave:
#
#   docker build --tag monclave --file docs/deploy/Dockerfile .

FROM node:24-bookworm-slim AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY . .
# Installs the package as it is published, with its dependencies, and downloads the library of its store.
RUN node prepare.mjs && npm pack --ignore-scripts \
 && npm install --global --prefix /out --omit=dev --ignore-scripts ./monclave-*.tgz \
 && /out/bin/monclave fetch

FROM debian:12-slim
# Node.js 25 and newer need libatomic1.
RUN apt-get update && apt-get install --yes --no-install-recommends libatomic1 && rm -rf /var/lib/apt/lists/*
COPY --from=build /usr/local/bin/node /usr/local/bin/
COPY --from=build /out /usr/local
COPY --from=build /var/cache/monclave /var/cache/monclave
COPY docs/deploy/monitor docs/deploy/in-quorum /usr/local/bin/
# The user has the same id as in Ceph's own images, so that data folders can be moved between the two.
RUN useradd --system --uid 167 --home-dir /var/lib/ceph ceph \
 && install --directory --owner ceph --group ceph /etc/ceph /run/ceph /var/lib/ceph/mon /var/log/ceph /var/backups/ceph/mon
USER ceph
EXPOSE 3300 6789
# The first start of a cluster has no quorum until a majority of its monitors is there.
HEALTHCHECK --interval=10s --timeout=5s --start-period=1m CMD in-quorum
CMD ["monclave", "--help"]
