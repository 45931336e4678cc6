/** The verbs that stop and start members, on Debian's units, under a writer. */
import { expect } from 'vitest'
import { MEMBERS, PATIENCE_MS } from '../../bed'
import type { DebianSite, Package } from '../../bed/systemd'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

export const LONG = { timeout: 900_000 }

/** The global `expect.poll` throws once any of the concurrent tests has ended. */
export const untilActive = (debian: DebianSite, name: string, unit: string): Promise<unknown> =>
  until(`${unit} on ${name}`, 20_000, async () => (await debian.machine(name).property(unit)) === 'active')

export async function stopStartRestart(debian: DebianSite, { units: [unit] }: Package): Promise<void> {
  const { quorate } = debian
  const n3 = debian.site.db.endpoint('n3')
  const invocations = (): Promise<string[]> =>
    Promise.all(MEMBERS.map((name) => debian.machine(name).property(unit, 'InvocationID')))

  await quorate.perform('stop', n3)
  expect(await debian.machine('n3').property(unit)).toBe('inactive')
  await quorate.perform('start', n3)
  await untilActive(debian, 'n3', unit)

  const before = await invocations()
  await quorate.perform('restart', '--all')
  expect((await invocations()).filter((id) => before.includes(id))).toEqual([])
}

export async function rebuildReplica(debian: DebianSite, { units: [unit] }: Package): Promise<void> {
  const { db } = debian.site
  const replica = (await db.primary()) === 'n3' ? 'n2' : 'n3'
  await debian.quorate.perform('rejoin', db.endpoint(replica), '--rebuild')
  await untilActive(debian, replica, unit)
}

/** The maintenance is ended while the host still boots. */
export async function rebootPrimary(debian: DebianSite, ...flags: readonly string[]): Promise<void> {
  const { quorate } = debian
  const name = await debian.site.db.primary()
  await quorate.succeed('maintenance', 'start', name, ...flags, '--wait', '--yes')
  await debian.machine(name).reboot()
  await quorate.succeed('maintenance', 'end', name)
  await debian.machine(name).untilBooted()
  expect(await debian.site.db.claimants()).not.toContain(name)
}

export async function expectNothingLost(debian: DebianSite, writer: Writer): Promise<void> {
  await debian.untilHealthy()
  expect(await writer.finish()).toMatchObject({ lost: 0 })
  await until('equal data', PATIENCE_MS, async () => {
    const contents = await Promise.all(MEMBERS.map(async (name) => (await debian.site.db.keysOn(name)).sort().join()))
    return new Set(contents).size === 1
  })
}
