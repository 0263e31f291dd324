/** `backup`: copies this monitor's data directory to a new directory in mon_backup_path, and says which. All releases have it here. */
import { tellCommand } from '../tell-command.ts'

export const backup = tellCommand({
  signature: 'backup',
  help: 'make a backup of this monitor in mon_backup_path',
  audit: 'info',
  answer: () => ({ after: 'backup' }),
})
