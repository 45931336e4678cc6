/** A site with a fourth host, on which a server is installed. */
import { expect } from 'vitest'
import { deploy, type Layout, type Site } from '../../bed'
import { PATIENCE_MS } from '../../bed/database'
import { MEMBERS, type Engine } from '../../bed/engine'
import { DATA } from '../../bed/host'
import { pagesOf } from '../../bed/pages'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

export const deployWithSpare = (engine: Engine, layout: Layout = {}): Promise<Site> =>
  deploy(
    { ...engine, hosts: [...(engine.hosts ?? []), 'n4'] },
    { sshUser: 'sudoer', hasRoute: false, hasPager: true, isDeclared: false, ...layout },
  )

/** n4 gets the service of n2, without starting it, and these of its files with its own name and address. */
export async function install({ bed, db }: Site, owner: string, ...files: string[]): Promise<void> {
  const [model, host] = [bed.host('n2'), bed.host('n4')]
  const service = ['sh', 'signal'].map((ending) => `/run/services/${db.engine.service}.${ending}`)
  for (const file of [...service, ...files])
    host.write(file, model.read(file).replaceAll(model.address, host.address).replaceAll('"n2"', '"n4"'))
  await host.run(`chown -R ${owner}: ${DATA}`)
}

export const addition = ({ bed }: Site, ...more: string[]): string[] => [
  ...['add', '--address', bed.host('n4').address, '--host', 'n4'],
  ...more,
]

/** Returns the output of a plan that cannot be applied. */
export async function refusalOf(site: Site, argv = addition(site)): Promise<string> {
  const { code, stdout, stderr, plan } = await site.quorate.plan(...argv)
  expect(code, stdout).not.toBe(0)
  return plan ? JSON.stringify(plan.conditions.filter(({ status }) => status !== 'met')) : stdout + stderr
}

export async function apply(site: Site, argv = addition(site)) {
  const { code, plan, stdout } = await site.quorate.plan(...argv)
  expect(code, stdout).toBe(0)
  return { id: plan?.id ?? '', ended: site.quorate.cli('apply', plan?.id ?? '', '--yes') }
}

export async function serviceCount({ quorate }: Site): Promise<number> {
  return Object.keys((await quorate.call('operations.settings', { clusterId: await quorate.clusterId() })).services)
    .length
}

export const isListed = async ({ quorate, bed }: Site): Promise<boolean> =>
  (await quorate.cli('status', 'db')).stdout.includes(bed.host('n4').address)

/** n4 restarts by its new host commands, nobody was paged, and after a restart of all four, each gets every write. */
export async function expectOrdinary(site: Site, writer: Writer): Promise<void> {
  const { db, bed } = site
  expect(await serviceCount(site)).toBe(4)
  const restart = await apply(site, ['restart', db.endpoint('n4')])
  expect((await restart.ended).run).toMatchObject({ state: 'done' })
  // A console that was killed says so.
  expect(pagesOf(bed, 0).filter(({ rule }) => rule !== 'operation-interrupted')).toEqual([])
  const hosts = [...MEMBERS, 'n4'].map((name) => bed.host(name))
  // The primary is the last to stop and the first to start, so that nothing fails over.
  for (const host of hosts.toReversed()) await host.stop(db.engine.service)
  for (const host of hosts) await host.start(db.engine.service)
  expect(await writer.finish()).toMatchObject({ lost: 0 })
  await until('equal data', PATIENCE_MS, async () => {
    const contents = await Promise.all([...MEMBERS, 'n4'].map(async (each) => (await db.keysOn(each)).sort().join()))
    return new Set(contents).size === 1
  })
}
