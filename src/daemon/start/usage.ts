/** The output of `ceph-mon --help`. */
export const CEPH_MON_USAGE = `usage: ceph-mon -i ID [options]

  -i, --id ID                  name of this monitor; its entity is mon.ID
  -n, --name mon.ID            the same
  -c, --conf FILE              configuration file (default: /etc/ceph/$cluster.conf)
  --cluster NAME               name of the cluster (default: ceph)
  -f, --foreground             do not go into the background
  -d                           do not go into the background, and log to stderr
  -v, --version                print the version

Creating and repairing a monitor, which must not be running:
  --mkfs                       create the data directory
  --monmap FILE                  with this monmap
  --keyring FILE                 with these keys
  --fsid UUID                    of this cluster
  --osdmap FILE                  with this first osdmap
  --extract-monmap FILE        write the monitor's monmap to FILE
  --inject-monmap FILE         replace the monitor's monmap
  --force-sync --yes-i-really-mean-it
                               start by copying everything from another monitor
  --compact                    compact the store, then start
  --use-mon-keyring            start with the key of mon. in the keyring file, not the one that \`auth rotate\` has made

A new cluster begins with auth_allow_insecure_global_id_reclaim = false in its configuration database, so that no
client can take the global id of another (CVE-2021-20288). Clients from before April 2021 cannot reconnect then; to
allow them: ceph config set mon auth_allow_insecure_global_id_reclaim true

Any configuration option can be given as --NAME VALUE, --NAME=VALUE or, if it is a boolean, --NAME and
--no-NAME; for example:
  --mon-data DIRECTORY         where the monitor keeps its store and keyring
  --public-addr ADDR           where it listens
  --debug-mon LEVEL            how much it logs
`
