# A Ceph monitor and its tools, from a checkout of Monclave:
#
#   docker build --tag monclave --build-arg MONCLAVE_COMMIT=$(git rev-parse HEAD) --file docs/deploy/Dockerfile .

FROM node:26.15.1-trixie-slim AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY . .
# For `--version`: the build does not get .git.
ARG MONCLAVE_COMMIT
RUN node tools/build/build.mjs && tools/package/build.sh /out && /out/monclave-*-linux-* --unpack /usr/lib/monclave
# Node.js needs this library, which small images lack.
RUN cp --dereference /usr/lib/*/libatomic.so.1 /out/

FROM debian:13-slim
COPY --from=build /usr/lib/monclave /usr/lib/monclave
COPY --from=build /out/libatomic.so.1 /usr/local/lib/
RUN ldconfig && ln --symbolic /usr/lib/monclave/bin/* /usr/local/bin/ && ceph-mon --version
COPY docs/deploy/monitor docs/deploy/in-quorum docs/deploy/replace-ceph-mon /usr/local/bin/
# The user has the same id as in Ceph's own images, so that data directories can be moved between the two.
RUN useradd --system --uid 167 --home-dir /var/lib/ceph ceph \
 && install --directory --owner ceph --group ceph /etc/ceph /run/ceph /var/log/ceph /var/backups/ceph/mon \
    /var/lib/ceph /var/lib/ceph/mon /var/lib/ceph/crash /var/lib/ceph/crash/posted
USER ceph
EXPOSE 3300 6789
# The first start of a cluster has no quorum until a majority of its monitors is there.
HEALTHCHECK --interval=10s --timeout=5s --start-period=1m CMD in-quorum
CMD ["monclave", "--help"]
