# Stands in for Ceph's own image, with Debian's packages. Their module for cephadm does not load without these changes.
ARG ROOT
FROM $ROOT
COPY load-cryptography.py /tmp/
WORKDIR /usr/share/ceph/mgr
# Debian 13: only one module of a manager can load a library that is written in Rust. All import bcrypt, but only the dashboard calls it.
# Debian 14: the module does not work with Python's default start method, "forkserver".
RUN if python3 --version | grep -q ' 3\.13\.'; then \
      rm -r restful /usr/lib/python3/dist-packages/bcrypt && touch /usr/lib/python3/dist-packages/bcrypt.py \
      && cat cephadm/__init__.py >>/tmp/load-cryptography.py && mv /tmp/load-cryptography.py cephadm/__init__.py; \
    else \
      sed -i 's/^import multiprocessing.pool$/&\nmultiprocessing.set_start_method("fork", force=True)/' cephadm/module.py; \
    fi \
 && python3 -m compileall -q . >/dev/null
WORKDIR /
RUN mv /usr/bin/ceph /usr/libexec/ceph-cli
COPY ceph /usr/bin/
ENV CEPH_VOLUME_ALLOW_LOOP_DEVICES=true
