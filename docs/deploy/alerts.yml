# Prometheus's rules for vaults and backups. See docs/protecting.md.
groups:
  - name: monclave
    rules:
      - alert: MonclaveVaultLate
        expr: time() - monclave_vault_current_timestamp_seconds > 150
        for: 2m
        annotations:
          summary: The vault {{ $labels.vault }} may lack the changes of the last {{ $value | humanizeDuration }}.
      - alert: MonclaveVaultMissing
        expr: absent(monclave_vault_current_timestamp_seconds)
        for: 15m
        annotations:
          summary: No vault has reported that it is up to date.
      # Only Monclave's monitors have this metric. The limit is twice an hourly mon_backup_interval.
      - alert: MonclaveBackupLate
        expr: time() - monclave_backup_timestamp_seconds > 7200
        annotations:
          summary: The newest backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old.
