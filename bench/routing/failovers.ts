/** Fails an engine over again and again, with a route and a plain HAProxy before it. */
import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterView } from '../../src/contract/clusters'
import { applyPatch } from '../../src/core/base'
import { withTimeoutOr } from '../../src/main/console/time/with-timeout'
import type { OperatedConsole } from '../../test/integration/engines/support/operations'
import type { Store, WriteConnection } from '../../test/integration/engines/support/operations-writer'
import { PATIENCE_MS, type Servers } from '../../test/integration/engines/support/servers'
import { value } from '../../test/integration/support/console'
import { freeAddress, untilRoute, usedAddresses } from '../../test/integration/support/proxies'
import { until } from '../../test/integration/support/until'
import { addRoute, clientOf, writeOnce } from '../../test/nightly/routing/clients'

const ROUNDS = Number(process.env['ROUTING_ROUNDS'] ?? 5)
const POLL_INTERVAL_MS = 5_000
const CHECK_INTERVAL_MS = 3_000
/** Between two attempts to write: directly, and through a port. */
const PACE_MS = { direct: 10, port: 25 }
const ATTEMPT_TIMEOUT_MS = 1_000

export interface Setup {
  readonly engine: string
  readonly quorate: OperatedConsole
  readonly servers: Servers
  /** The data members: the name of each one's server, its client address, and its options in a `server` line. */
  readonly members: readonly { readonly name: string; readonly address: string; readonly options?: string }[]
  /** The usual check of the primary, as lines of a backend. */
  readonly check: readonly string[]
  readonly storeAt: (address: string) => Store
  /** Resolves to the primary's name once all members replicate from it, and a failover is possible. */
  readonly untilWhole: () => Promise<string>
}

async function startPlainProxy({ servers, members, check }: Setup): Promise<string> {
  const listen = await freeAddress()
  const lines = [
    'defaults\n mode tcp\n retries 2\n timeout connect 4s\n timeout check 5s\n timeout client 30m\n timeout server 30m',
    `listen primary\n bind ${listen}`,
    ...check,
    'default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions',
    ...members.map(({ address, options = '' }, i) => `server m${i} ${address} check ${options}`),
  ]
  servers.start('haproxy', [
    'env',
    `PATH=${process.env['PATH'] ?? ''}:/usr/sbin`,
    'haproxy',
    '-f',
    servers.file('haproxy.cfg', `${lines.join('\n')}\n`),
  ])
  return listen
}

/** Each attempt has a new connection, and none waits for another: one that hangs delays nothing. */
async function firstWriteAt(store: Store): Promise<number> {
  let atMs = Infinity
  for (const endMs = performance.now() + PATIENCE_MS; atMs === Infinity; await delay(PACE_MS.port)) {
    if (performance.now() > endMs) throw new Error('No write succeeded.')
    void writeOnce(store, 'port').then(
      () => (atMs = Math.min(atMs, performance.now())),
      () => undefined,
    )
  }
  return atMs
}

/** Resolves once a replica accepts a write. It keeps its connection, unless the promotion closes that. */
async function promotionOf(store: Store, signal: AbortSignal): Promise<number> {
  for (let connection: WriteConnection | null = null; ; await delay(PACE_MS.direct)) {
    let isReadOnly = false
    try {
      await (connection ??= await store.connect()).write('direct')
      return performance.now()
    } catch (error) {
      isReadOnly = /read.?only/i.test(String(error))
      signal.throwIfAborted()
    } finally {
      if (!isReadOnly || signal.aborted) {
        void connection?.close()
        connection = null
      }
    }
  }
}

export async function measureFailovers(setup: Setup): Promise<void> {
  const { engine, quorate, servers, members, storeAt, untilWhole } = setup
  const [client, alone, { listen }] = [
    await clientOf(quorate),
    await startPlainProxy(setup),
    await addRoute(quorate, 'primary'),
  ]
  value(await client.call('system.setSettings', { pollIntervalMs: POLL_INTERVAL_MS }))
  let view: ClusterView | undefined
  /** By client address: since when the window has shown it as the leader. */
  const shownSinceMs = new Map<string | undefined, number>()
  client.open('clusters.views', {}, ({ patch }) => {
    const { derivation, moment } = (view = applyPatch(view, patch) as ClusterView)
    const leaderId = 'value' in derivation.leader ? derivation.leader.value : null
    const address = moment.observations.find(({ nodeId }) => nodeId === leaderId)?.clientAddress
    if (!shownSinceMs.has(address)) shownSinceMs.set(address, performance.now())
  })

  for (const fault of ['killed', 'paused'])
    for (let round = 0; round < ROUNDS; round++) {
      const leader = await untilWhole()
      const replicas = members.filter(({ name }) => name !== leader)
      await untilRoute(
        client,
        'primary',
        (route) => usedAddresses(route)[0] === members.find(({ name }) => name === leader)?.address,
      )
      await until('the console to see all members', PATIENCE_MS, () => view?.derivation.state === 'quorate')
      await until('HAProxy alone to settle', PATIENCE_MS, () => {
        const writes = Promise.all(members.map(() => writeOnce(storeAt(alone), 'settled'))).then(
          () => true,
          () => false,
        )
        return withTimeoutOr(writes, ATTEMPT_TIMEOUT_MS, false)
      })
      // The fault comes at any point between two checks or polls.
      await delay(Math.random() * CHECK_INTERVAL_MS)

      shownSinceMs.clear()
      const over = new AbortController()
      const promoted = Promise.any(
        replicas.map(async ({ address }) => ({ address, atMs: await promotionOf(storeAt(address), over.signal) })),
      )
      if (fault === 'killed') await servers.kill(leader)
      else servers.pause(leader)
      const { address, atMs } = await promoted.finally(() => over.abort())
      const [routeMs, aloneMs] = await Promise.all(
        [listen, alone].map(async (each) => Math.round((await firstWriteAt(storeAt(each))) - atMs)),
      )
      const shownAtMs = await until('the window to show the new leader', PATIENCE_MS, () => shownSinceMs.get(address))
      const line = JSON.stringify({ engine, fault, routeMs, aloneMs, windowMs: Math.round(shownAtMs - atMs) })
      console.error(line)
      if (process.env['ROUTING_REPORT']) appendFileSync(process.env['ROUTING_REPORT'], `${line}\n`)
      // A paused member is killed too, so that the writes that wait in its sockets do not make it diverge.
      if (fault === 'paused') await servers.kill(leader)
      servers.restart(leader)
    }
}
