/** Tasks that the core requests without waiting for them: backups, compactions, dumping and reopening the log, measuring and freeing disk space. */
import * as E from 'fp-ts/lib/Either.js'
import type { Options } from '#ceph/config/options.ts'
import { now } from '#io/os/clock.ts'
import { DiskMeter } from '#io/os/disk-usage.ts'
import type { BackgroundTask } from '#monitor/core/effect.ts'
import { backUp } from './backup/back-up.ts'
import type { UnstampedEvent } from './event-queue.ts'
import type { MonitorSetup } from './setup.ts'
import { Reclaimer } from './space/reclaimer.ts'
import { compactStore } from './store/compact-store.ts'
import { releaseMemory } from './watch-memory.ts'

export class BackgroundTasks {
  private readonly disk: DiskMeter
  private readonly reclaimer: Reclaimer
  private readonly setup: MonitorSetup
  private readonly post: (event: UnstampedEvent) => void
  /** The options at the last tick. */
  private options: Options
  private isBackingUp = false

  constructor(setup: MonitorSetup, post: BackgroundTasks['post']) {
    this.setup = setup
    this.post = post
    this.disk = new DiskMeter(setup.options.string('mon_data'))
    this.options = setup.options
    this.reclaimer = new Reclaimer({
      kv: setup.kv,
      fsid: setup.monmap.fsid,
      reclaimed: setup.reclaimed,
      isBackingUp: () => this.isBackingUp,
      log: (text) => setup.logger.log('mon', 0, text),
      onChange: () => void this.measureDisk(this.options),
    })
  }

  async run(task: BackgroundTask): Promise<void> {
    const { setup } = this
    if (typeof task === 'object' || task === 'CompactStore') await this.reclaimer.makeRoom(this.options)
    if (typeof task === 'object') {
      this.isBackingUp = true
      const outcome = await backUp(setup, task, now())
      this.isBackingUp = false
      this.post({ _tag: 'BackupEnded', outcome })
      await this.measureDisk(this.options)
    } else if (task === 'CompactStore') await compactStore(setup, this.disk)
    else if (task === 'ReleaseMemory') await releaseMemory(setup)
    else if (task === 'DumpLog') setup.logger.dump()
    else setup.logger.reopen()
  }

  storeChanged(): void {
    this.disk.storeChanged()
  }

  async measureDisk(options: Options): Promise<void> {
    this.options = options
    const disk = await this.disk.measure()
    if (E.isLeft(disk)) {
      this.setup.logger.log('mon', 0, `cannot read the disk usage of the data directory: ${disk.left}`)
      return
    }
    const { reclaimed } = this.reclaimer
    this.post({ _tag: 'DiskMeasured', disk: { ...disk.right, ...(reclaimed && { reclaimed }) } })
    await this.reclaimer.follow(disk.right, options)
  }
}
