/** Faults from before the upgrade. They stand in the members' logs and in the history, and must stay in the past. */
import { untilRecovery } from '#contract/incidents'
import { MEMBERS, PATIENCE_MS, type BedConsole, type Site } from '../../bed'
import { loseWrites } from '../../bed/rejoin'
import { until } from '../../integration/support/until'

/** Brings a fault about while the previous release watches. Resolves to the rules whose pages stay open. */
export type Past = (site: Site) => Promise<readonly string[]>

export const incidentsOn = async (server: BedConsole) =>
  server.call('incidents.list', { clusterId: await server.clusterId(), fromMs: 0, toMs: null, limit: 100 })

async function untilIncident({ consoles }: Site, state: 'open' | 'ended'): Promise<void> {
  for (const server of consoles)
    await until(`an ${state} incident`, PATIENCE_MS, async () => {
      const isOpen = (await incidentsOn(server)).map(untilRecovery).some(({ untilMs }) => untilMs === null)
      return isOpen === (state === 'open')
    })
}

export const crashedReplica: Past = async (site) => {
  const { bed, db } = site
  const primary = await db.primary()
  const host = bed.host(MEMBERS.findLast((member) => member !== primary) ?? '')
  const heal = await host.kill(db.engine.service)
  // The server of Patroni is not among its descendants.
  await host.kill('postgres')
  await untilIncident(site, 'open')
  await heal()
  await until('the replica to respond', PATIENCE_MS, () =>
    db.inSession(host.name, {}, async () => true).catch(() => false),
  )
  await untilIncident(site, 'ended')
  return []
}

/** Its incident stays open, since n1 stays down with the only copy of some writes. */
export const lossyFailover: Past = async (site) => {
  const { quorate } = site
  const { writer } = await loseWrites(site, () => quorate.perform('failover', '--accept-loss'))
  await writer.stop()
  return ['data-lost', 'node-failed']
}

export async function rejoinFormerPrimary(site: Site): Promise<void> {
  await site.quorate.perform('rejoin', site.db.endpoint('n1'))
  await untilIncident(site, 'ended')
}

/** Nobody has acknowledged the loss, so its alert still fires. */
export const repairedFailover: Past = async (site) => {
  await lossyFailover(site)
  await rejoinFormerPrimary(site)
  return ['data-lost']
}
