/** Fails an engine over again and again, with a route before it. */
import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { waitUntil } from '#console/platform/time/wait'
import type { OperatedConsole } from '#test/integration/engines/support/operations'
import type { Store } from '#test/integration/engines/support/operations-writer'
import { PATIENCE_MS, type Servers } from '#test/integration/engines/support/servers'
import { value } from '#test/integration/support/console'
import { untilRoute } from '#test/integration/support/proxies'
import { addRoute, clientOf, writeOnce } from '#test/nightly/routing/clients'

const ROUNDS = Number(process.env['ROUTING_ROUNDS'] ?? 3)
const POLL_INTERVAL_MS = 5_000
/** Between two questions to the authority, or two attempts to write. */
const PACE_MS = 20

export interface Setup {
  readonly engine: string
  readonly quorate: OperatedConsole
  readonly servers: Servers
  /** Whether the authority names another primary than this one. */
  readonly hasReplaced: (leader: string) => Promise<boolean>
  /** Shortens the wait for the authority to notice the fault. */
  readonly hasten?: () => unknown
  readonly storeAt: (address: string) => Store
  /** Resolves to the primary's name once all members replicate from it, and a failover is possible. */
  readonly untilWhole: () => Promise<string>
}

/** Each attempt has a new connection, and none waits for another: one that hangs delays nothing. */
async function firstWriteAt(store: Store): Promise<number> {
  let atMs = Infinity
  for (const endMs = performance.now() + PATIENCE_MS; atMs === Infinity; await delay(PACE_MS)) {
    if (performance.now() > endMs) throw new Error('No write succeeded.')
    void writeOnce(store, 'port').then(
      () => (atMs = Math.min(atMs, performance.now())),
      () => undefined,
    )
  }
  return atMs
}

export async function measureFailovers(setup: Setup): Promise<void> {
  const { engine, quorate, servers, storeAt, untilWhole, hasReplaced } = setup
  const [client, { listen }] = [await clientOf(quorate), await addRoute(quorate, 'primary')]
  await untilRoute(client, 'primary', ({ failover }) => failover === 'lock' || failover === 'watchers')
  value(await client.call('system.setSettings', { pollIntervalMs: POLL_INTERVAL_MS }))

  for (const mode of ['with', 'without']) {
    if (mode === 'without') await quorate.stop('SIGKILL')
    for (let round = 0; round < ROUNDS; round++) {
      const [leader, fault] = [await untilWhole(), round % 2 === 0 ? 'killed' : 'paused']
      await firstWriteAt(storeAt(listen))
      if (fault === 'killed') await servers.kill(leader)
      else servers.pause(leader)
      await setup.hasten?.()
      // The announcement came after the last question that it did not answer, so the time is an upper bound.
      let announcedAtMs = performance.now()
      const isAnnounced = async (): Promise<boolean> => {
        const askedAtMs = performance.now()
        if (await hasReplaced(leader)) return true
        announcedAtMs = askedAtMs
        return false
      }
      if (!(await waitUntil(isAnnounced, { timeoutMs: PATIENCE_MS, intervalMs: PACE_MS })))
        throw new Error('No failover was announced.')
      const routeMs = Math.round((await firstWriteAt(storeAt(listen))) - announcedAtMs)
      const line = JSON.stringify({ engine, mode, fault, routeMs })
      console.error(line)
      if (process.env['ROUTING_REPORT']) appendFileSync(process.env['ROUTING_REPORT'], `${line}\n`)
      // A paused member is killed too, so that the writes that wait in its sockets do not make it diverge.
      if (fault === 'paused') await servers.kill(leader)
      servers.restart(leader)
    }
  }
}
