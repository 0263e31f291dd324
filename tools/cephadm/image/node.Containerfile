# Stands in for the image of Node.js that docs/deploy/Dockerfile names. The certificates are those of the machine, for npm.
FROM debian:13-slim
COPY node ca.crt /usr/local/bin/
COPY libatomic.so.1 /usr/lib/node/
COPY npm /usr/local/lib/node_modules/npm
ENV NODE_EXTRA_CA_CERTS=/usr/local/bin/ca.crt
RUN ldconfig /usr/lib/node && ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm
