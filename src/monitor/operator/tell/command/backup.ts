/**
 * `backup`: copies this monitor's data directory to a new directory in mon_backup_path, and returns its path. Monclave offers it in every
 * release.
 */
import { tellCommand } from '../tell-command.ts'

export const backup = tellCommand({
  signature: 'backup',
  help: 'make a backup of this monitor in mon_backup_path',
  audit: 'info',
  run: () => ({ after: 'backup' }),
})
