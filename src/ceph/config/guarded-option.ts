/**
 * Security-sensitive options: write access to the cluster's configuration database is not enough to change them for other daemons.
 * Enforced by monitor/operator/option/own-options.ts and monitor/operator/tell/tell-refusal.ts for paths, and by service/config/login-option.ts for
 * authentication options.
 */

/**
 * Options that specify a file or directory, a program to run or code to load, for a Monclave or Ceph monitor. A monitor reads
 * them only from its own `ceph.conf`, command line or admin socket: otherwise a client with write access to the database
 * could write, read and run files with the permissions of the monitor's user.
 */
export const MONITOR_PATH_OPTIONS: ReadonlySet<string> = new Set([
  'admin_socket',
  'chdir',
  'crash_dir',
  'gss_ktab_client_file',
  'heartbeat_file',
  'keyfile',
  'keyring',
  'leveldb_log',
  'log_file',
  'monclave_recorder',
  'monclave_trace',
  'mon_backup_path',
  'mon_cluster_log_file',
  'mon_data',
  'mon_debug_dump_location',
  'monmap',
  'pid_file',
  'run_dir',
  'setuser_match_path',
  'tmp_dir',
  'tmp_file_template',
  // mon_rocksdb_options can set `wal_dir` and `db_log_dir`.
  'mon_rocksdb_options',
  // Programs and code. The names of plugins become part of a path.
  'crush_location_hook',
  'erasure_code_dir',
  'openssl_engine_opts',
  'osd_erasure_code_plugins',
  'plugin_crypto_accelerator',
  'plugin_dir',
])

/** The explanation shown wherever the value of one of MONITOR_PATH_OPTIONS is ignored or refused. */
export const PATH_OPTION_HINT = "Monclave's monitors read it only from ceph.conf or the command line"

/** Options that decide who may log in, how long a login outlasts its key, and whether others can impersonate a client. */
export const LOGIN_OPTIONS: ReadonlySet<string> = new Set([
  'auth_allow_insecure_global_id_reclaim',
  'auth_client_required',
  'auth_cluster_required',
  'auth_expose_insecure_global_id_reclaim',
  'auth_mon_ticket_ttl',
  'auth_service_required',
  'auth_service_ticket_ttl',
  'auth_supported',
  'gss_ktab_client_file',
  'gss_target_name',
  // Versions and signatures of msgr v1.
  'cephx_cluster_require_signatures',
  'cephx_cluster_require_version',
  'cephx_require_signatures',
  'cephx_require_version',
  'cephx_service_require_signatures',
  'cephx_service_require_version',
  'cephx_sign_messages',
  // In mode crc, an attacker on the network path can change the messages of a client that has logged in. A mode that the
  // other side does not support locks that side out.
  'ms_client_mode',
  'ms_cluster_mode',
  'ms_mon_client_mode',
  'ms_mon_cluster_mode',
  'ms_mon_service_mode',
  'ms_service_mode',
])
