/** The CPU time of `quorate serve` with 20 viewers. Each build has members of its own. */
import { setTimeout as pause } from 'node:timers/promises'
import { inTurn, ratioOf, sideBySide, type Build } from '../compare/builds'
import { cleanUp, type Figure } from '../fleet/stage'
import type { Plan, RoundsSeen } from './members-process'
import { ask, startServe, temporaryFolder, usedBy } from './serve-process'
import { startMembers, startViewers, type FleetOptions } from './server'

/** With more clusters, two servers and their members would saturate two cores, and both would miss polls. */
const SIDE_BY_SIDE_MAX = 150

export async function withViewers(
  recording: Plan['recording'],
  count: number,
  { intervalMs, warmUpMs, forMs, isProfiled }: FleetOptions,
): Promise<Figure[]> {
  async function prepare(build: Build) {
    const { members, addresses } = await startMembers(recording, count)
    const serve = await startServe(temporaryFolder(), addresses, intervalMs, { build, isProfiled })
    const viewers = startViewers(serve)
    return async () => {
      await ask(members, { intervalMs })
      const used = await serve.profiled(`viewers-${count}`, () => usedBy([serve.child.pid ?? 0], forMs))
      const { missed } = await ask<RoundsSeen>(members, { intervalMs })
      const interrupted = viewers.filter(({ interruptions }) => interruptions > 0).length
      return { ...used, missed, interrupted, unwell: count - (await serve.countWell()) }
    }
  }
  async function alone(build: Build) {
    const measure = await prepare(build)
    return pause(warmUpMs).then(measure).finally(cleanUp)
  }
  const measured = await (count > SIDE_BY_SIDE_MAX ? inTurn(alone) : sideBySide(prepare, () => pause(warmUpMs)))
  const { current, baseline } = measured
  // A build that skips work would seem cheap.
  const inBoth = (key: 'missed' | 'interrupted' | 'unwell') => ({
    value: current[key] + (baseline?.[key] ?? 0),
    atMost: 0,
    from: { current: current[key] },
  })
  return [
    { what: 'clusters that are not well', ...inBoth('unwell') },
    { what: 'missed polls', ...inBoth('missed') },
    { what: 'viewers that lost an item or their connection', ...inBoth('interrupted') },
    { what: 'processor time, % of a core', value: current.corePercent },
    ...ratioOf('processor time', measured, ({ corePercent }) => corePercent, 1.05),
    ...ratioOf('anonymous memory', measured, ({ anonymousMb }) => anonymousMb, 1.05),
  ]
}
