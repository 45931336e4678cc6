import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { withJudgement } from '#contract/incident.fixture'
import { english } from '#core/base'
import { inMemoryCollections } from '../collections.fixture'
import { Receivers, type ReceiversPorts } from './receivers'
import { receiverResource } from './resource'

const closers: (() => void)[] = []

/** Closes the receivers and servers of a test. */
export function closeAll(): void {
  for (const close of closers.splice(0)) close()
}

export const alert = (name: string, change: Partial<AlertState> = {}): AlertState => ({
  id: name,
  clusterId: 'c1',
  issueKey: name,
  code: 'node-failed',
  severity: 'warning',
  phase: 'firing',
  nodeId: name,
  peerId: null,
  members: [{ id: name, name }],
  sinceMs: 0,
  firedAtMs: 2_000,
  resolvedAtMs: null,
  seenAtMs: 0,
  by: [],
  sentence: { key: 'Dead.', parameters: {} },
  cause: 'Why.',
  advice: 'Look.',
  acknowledged: null,
  silencedUntilMs: null,
  ...change,
})

export const incident = (id: string, alertIds: string[], change: Partial<Incident> = {}): Incident =>
  withJudgement({
    id,
    clusterId: 'c1',
    sinceMs: Date.now(),
    untilMs: null,
    need: 'watch',
    cause: 'refused',
    nodeIds: alertIds.slice(0, 1),
    faultIds: [],
    alertIds,
    what: [{ key: 'incident.refused', parameters: { names: alertIds[0] ?? '', count: 1 } }],
    advice: 'Look.',
    cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null },
    parts: [],
    counts: { fault: 0, member: 0, election: 0, link: 0, alert: 0, unseen: 0 },
    isSilenced: false,
    ...change,
  })

export const FROM_WINDOW = {
  signal: new AbortController().signal,
  caller: { name: 'user', access: 'admin', channel: 'window' },
} as const

const CLUSTER_NAMES: Readonly<Record<string, string>> = { c1: 'orders', c2: 'cache' }

export function receiversOf(change: Partial<ReceiversPorts> = {}, files = new Map<string, unknown[]>()) {
  const [failures, incidents] = [[] as (string | null)[], new Map<string, Incident>()]
  const collections = inMemoryCollections(files)
  const collection = collections.of(receiverResource)
  const receivers = new Receivers({
    collections: { of: (each) => (each.kind === 'receiver' ? (collection as never) : collections.of(each)) },
    clusters: { idOf: (name) => Object.keys(CLUSTER_NAMES).find((id) => CLUSTER_NAMES[id] === name) ?? null },
    nowMs: () => 9_000,
    cluster: (id) => (CLUSTER_NAMES[id] === undefined ? null : { name: CLUSTER_NAMES[id], isDeclared: true }),
    incident: (id) => incidents.get(incidents.get(id)?.partOf ?? id) ?? null,
    evidence: { isJudged: () => true, wasAbandoned: () => false, unseenMembers: () => [] },
    hasPolledSince: () => true,
    mayRun: () => Promise.resolve(false),
    onFailure: (_receiver, reason) => failures.push(reason && english(reason)),
    summaryOf: () => ({ key: 'writes.go-on', parameters: {} }),
    secrets: { seal: (plain) => Promise.resolve(btoa(plain)), unseal: (sealed) => Promise.resolve(atob(sealed)) },
    ...change,
  })
  closers.push(() => receivers.close())
  /** Publishes the incidents that have changed, then all open alerts. */
  const observe = (alerts: AlertState[], ...changed: Incident[]): void => {
    for (const each of changed) {
      incidents.set(each.id, each)
      receivers.onIncident(each)
    }
    receivers.sync(alerts)
  }
  return { receivers, collection, files, failures, observe }
}

export interface Received {
  readonly method: string
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

export async function serve(
  answer: (response: ServerResponse, received: Received) => void = (response) => response.end(),
) {
  const got: Received[] = []
  const server = createServer(
    (request, response) =>
      void text(request).then((body) => {
        const received = { method: request.method ?? '', path: request.url ?? '', headers: request.headers, body }
        got.push(received)
        answer(response, received)
      }),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  closers.push(() => server.close().closeAllConnections())
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    got,
    server,
    url: `http://${host}`,
    target: { kind: 'webhook', url: `http://me:s3cret@${host}/s3cret` } as const,
  }
}
