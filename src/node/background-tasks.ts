/** Tasks that the core requests without waiting for them: backups, compactions, dumping and reopening the log, measuring disk usage. */
import * as E from 'fp-ts/lib/Either.js'
import type { BackgroundTask } from '../monitor/core/effect.ts'
import { backUp } from './backup/back-up.ts'
import { compactStore } from './compact-store.ts'
import type { UnstampedEvent } from './event-queue.ts'
import { now } from './os/clock.ts'
import { DiskMeter } from './os/disk-usage.ts'
import type { MonitorSetup } from './setup.ts'

export class BackgroundTasks {
  private readonly disk: DiskMeter
  private readonly setup: MonitorSetup
  private readonly post: (event: UnstampedEvent) => void

  constructor(setup: MonitorSetup, post: BackgroundTasks['post']) {
    this.setup = setup
    this.post = post
    this.disk = new DiskMeter(setup.options.string('mon_data'))
  }

  async run(task: BackgroundTask): Promise<void> {
    const { setup } = this
    if (typeof task === 'object')
      this.post({ _tag: 'BackupEnded', outcome: await backUp(setup, task, now()) })
    else if (task === 'CompactStore') await compactStore(setup, this.disk)
    else if (task === 'DumpLog') setup.logger.dump()
    else setup.logger.reopen()
  }

  storeChanged(): void {
    this.disk.storeChanged()
  }

  async measureDisk(): Promise<void> {
    const disk = await this.disk.measure()
    if (E.isRight(disk)) this.post({ _tag: 'DiskMeasured', disk: disk.right })
    else this.setup.logger.log('mon', 0, `cannot read the disk usage of the data directory: ${disk.left}`)
  }
}
