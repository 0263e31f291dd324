/** `backup_cleanup`: removes old backups of this monitor according to the options mon_backup_keep_*. Available in every release. */
import { tellCommand } from '../tell-command.ts'

export const backupCleanup = tellCommand({
  signature: 'backup_cleanup',
  help: 'remove the backups of this monitor that mon_backup_keep_* do not keep',
  audit: 'info',
  run: () => ({ after: 'cleanup' }),
})
