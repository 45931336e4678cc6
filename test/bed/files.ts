/** Calls a driver's `readFiles` on a site. Its scripts run as a user who needs sudo. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import path from 'node:path'
import { onTestFinished } from 'vitest'
import { present } from '#core/base'
import { reportsPosition, type Files } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import type { ControlConfig, EngineOperations } from '#console/engines/engine'
import type { ClusterSnapshot, Context } from '#console/operations/verb'
import { until } from '../integration/support/until'
import { PATIENCE_MS } from './database'
import { MEMBERS, PASSWORD } from './engine'
import type { Site } from './site'

const UNVERIFIED_TLS = { ca: null, certificate: null, key: null, serverName: null, verify: 'none' }

export interface Reading {
  /** Replaces the engine's files in each service. */
  readonly files?: object
  /** Default: none, as after a first attach. */
  readonly lastResponses?: readonly NodeObservation[]
}

export async function filesOn<Control extends { close(): void }>(site: Site, operations: EngineOperations<Control>) {
  const { bed, db, quorate } = site
  const clusterId = await quorate.clusterId()
  const view = () => quorate.call('clusters.view', { clusterId })
  const { expected } = (await view()).moment
  const endpointOf = (id: string): string =>
    present(
      expected.find((each) => each.id === id),
      id,
    ).endpoint
  const hostOf = (id: string): string => bed.nameOf(endpointOf(id).replace(/:\d+$/, ''))
  const idOf = (name: string): string =>
    present(
      expected.find((each) => each.endpoint === db.endpoint(name)),
      name,
    ).id
  const socketOf = (name: string): string => path.join(bed.directory, `${name}.tunnel`)
  for (const name of MEMBERS) {
    const tunnel = createServer(async (client) => {
      const server = await bed.switch.dial(bed.host(name).address, db.engine.port)
      client
        .on('error', () => undefined)
        .pipe(server)
        .pipe(client)
    })
    await once(tunnel.listen(socketOf(name)), 'listening')
    onTestFinished(() => void tunnel.close())
  }

  const controls: Control[] = []
  const context = {
    control(id: string) {
      const { operator, monitor } = db.engine.users
      const access = {
        tls: db.engine.address(db).includes('sslMode') ? UNVERIFIED_TLS : null,
        auth: { user: operator, password: PASSWORD },
        monitoringAuth: { user: monitor, password: PASSWORD },
        tunnel: { file: socketOf(hostOf(id)) },
      }
      const control = operations.openControl(endpointOf(id), access as ControlConfig)
      controls.push(control)
      return control
    },
    async shell(id: string, script: string) {
      const { code, stdout, stderr } = await bed.host(hostOf(id)).exec(['runuser', '-u', 'ops', '--', 'sh'], script)
      return { exitCode: code ?? 1, output: (stdout + stderr).slice(-16_384) }
    },
  } as Context<Control>

  return {
    idOf,
    observations: async () => (await view()).moment.observations,
    /** Waits until only these members report no position, and returns their files by host name. */
    async read(
      names: readonly string[],
      { lastResponses = [], files: named }: Reading = {},
    ): Promise<Record<string, Files>> {
      const sinceMs = Date.now()
      const current = await until('polls that miss these members', PATIENCE_MS, async () => {
        const polled = await view()
        const isSettled = MEMBERS.every((name) => {
          const poll = polled.moment.observations.find(({ nodeId }) => nodeId === idOf(name))
          return names.includes(name) ? !reportsPosition(poll) : reportsPosition(poll) && Number(poll?.atMs) > sinceMs
        })
        return isSettled && polled
      })
      const services = expected.map(({ id }) => [
        id,
        { host: hostOf(id), ...(named ?? db.engine.serviceOptions), start: '', stop: '' },
      ])
      const cluster = { ...current, info: { name: 'db' }, services: Object.fromEntries(services), lastResponses }
      const ids = expected.flatMap(({ id }) => (names.includes(hostOf(id)) ? id : []))
      const files = await present(operations.readFiles, 'a reader')(context, cluster as unknown as ClusterSnapshot, ids)
      for (const control of controls.splice(0)) control.close()
      const byName = <Value>(byId: Readonly<Record<string, Value>>): [string, Value][] =>
        Object.entries(byId).map(([id, value]) => [id === idOf(hostOf(id)) ? hostOf(id) : id, value])
      return Object.fromEntries(
        byName(files).map(([name, each]) => [
          name,
          { ...each, ...(each.shortfalls && { shortfalls: Object.fromEntries(byName(each.shortfalls)) }) },
        ]),
      )
    },
  }
}
