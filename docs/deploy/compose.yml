# Three monitors, each in its own container:
#
#   docker compose --file docs/deploy/compose.yml up
#   docker compose --file docs/deploy/compose.yml exec a monclave ceph -s
name: monclave

x-monitor: &monitor
  image: monclave
  # The service `new` builds it: several services that build one image do so in parallel, and all but one fail.
  pull_policy: never
  # No `depends_on`: podman does not restart a container whose dependency has exited. The script `monitor` waits for the files of `new`.
  restart: unless-stopped

services:
  # Creates the cluster's keys and its monmap at the first start.
  new:
    image: monclave
    build:
      context: ../..
      dockerfile: docs/deploy/Dockerfile
      args: [MONCLAVE_COMMIT]
    command:
      - sh
      - -c
      - >-
        test -e /etc/ceph/monmap ||
        monclave new --dir /etc/ceph a=172.31.33.11 b=172.31.33.12 c=172.31.33.13
    volumes: ['conf:/etc/ceph']
    network_mode: none
  a:
    <<: *monitor
    command: monitor a
    volumes:
      [
        'conf:/etc/ceph:ro',
        'a:/var/lib/ceph/mon',
        'backups:/var/backups/ceph/mon',
        'crash:/var/lib/ceph/crash',
      ]
    networks: { ceph: { ipv4_address: 172.31.33.11 } }
  b:
    <<: *monitor
    command: monitor b
    volumes:
      [
        'conf:/etc/ceph:ro',
        'b:/var/lib/ceph/mon',
        'backups:/var/backups/ceph/mon',
        'crash:/var/lib/ceph/crash',
      ]
    networks: { ceph: { ipv4_address: 172.31.33.12 } }
  c:
    <<: *monitor
    command: monitor c
    volumes:
      [
        'conf:/etc/ceph:ro',
        'c:/var/lib/ceph/mon',
        'backups:/var/backups/ceph/mon',
        'crash:/var/lib/ceph/crash',
      ]
    networks: { ceph: { ipv4_address: 172.31.33.13 } }

volumes: { conf, a, b, c, backups, crash }

# The monmap contains the monitors' addresses, so they must stay the same.
networks:
  ceph:
    ipam:
      config: [{ subnet: 172.31.33.0/24 }]
