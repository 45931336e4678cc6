/** What healthy clusters go through, in one recording: a false alarm is likeliest where one load follows another. */
import { setTimeout as delay } from 'node:timers/promises'
import { PATIENCE_MS } from '#core/progress'
import { deploy } from '../site'
import { PACE, Recorder } from './recorder'
import type { Recording } from './recording'
import type { Setup } from './setups'

const MARGIN_MS = 4_000
const POOL = { ...PACE, clients: 4, reconnectMs: Infinity }

export async function recordHarmless({ engine, settings = [] }: Setup): Promise<Recording> {
  await using site = await deploy(engine, { consoles: 0, settings: () => settings })
  await using recorder = new Recorder(site, 'harmless')
  await recorder.start()
  const [{ db }, { lock, longWrite, backUp, delayReplica }] = [site, engine]
  const leader = await db.primary()

  /** Repeats `work` for longer than the tracker's patience. */
  async function phase(
    name: string,
    pauseMs: number,
    work?: () => Promise<unknown>,
    forMs: number = PATIENCE_MS.member,
  ) {
    const endMs = Date.now() + forMs + MARGIN_MS
    recorder.beginPhase(name)
    while (Date.now() < endMs) await Promise.all([work?.(), delay(pauseMs)])
  }
  async function burst(): Promise<void> {
    recorder.startWriter({ ...POOL, writeMs: 5 })
    await recorder.untilWriting()
    await delay(700)
    await recorder.stopWriters()
  }

  await burst()
  await phase('idle', 1_000)
  await phase('bursts', 5_000, burst, PATIENCE_MS.writes)
  recorder.startWriter({ ...POOL, writeMs: 400 })
  if (lock !== undefined) {
    const holdLock = () =>
      db.inSession(leader, {}, (query) =>
        query(lock[0])
          .then(() => delay(1_200))
          .then(() => query(lock[1])),
      )
    await phase('lock-waits', 1_500, holdLock, PATIENCE_MS.writes)
  }
  if (backUp !== undefined) await phase('backup', 10_000, () => backUp(db))
  await recorder.stopWriters()
  if (longWrite !== undefined) await phase('long-write', 0, () => db.query(leader, longWrite), 0)
  await phase('bulk-load', 500, () => recorder.writeBulk(leader, 4))
  if (delayReplica !== undefined) {
    await delayReplica(db)
    recorder.startWriter()
    await phase('delayed-replica', 1_000)
  }
  return recorder.read()
}
