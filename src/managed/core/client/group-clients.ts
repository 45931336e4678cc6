/**
 * The transport of a sharded client's router: one `ClusterClient` per group, which tracks that group's leader. All
 * share one connection per process.
 *
 * The router maps keys to groups with the shard table. `by` is the member that replied.
 */
import {
  CONFIGURATION_GROUP,
  groupOf,
  ROUTER_LIMITS,
  run,
  type GroupResponse,
  type GroupRequest,
  type Environment,
  type Router,
} from '../shards'
import { SHARDED_PROTOCOL } from '../wire'
import { ClusterClient } from './cluster-client'
import { Connections } from './connections'
import type { ClientOptions } from './ports'
import type { Outcome } from './types'

function responseOf(outcome: Outcome, leader: string | null): GroupResponse {
  if (outcome.kind !== 'ok') return outcome
  const { reply, repeated, source } = outcome
  const by = source?.by[0] ?? leader ?? ''
  return source?.position
    ? { kind: 'answered', reply, repeated, by, freshness: { position: source.position, ageMs: source.ageMs } }
    : { kind: 'answered', reply, repeated, by }
}

export class GroupClients implements Environment {
  readonly random: Environment['random']
  readonly nowMs: () => number
  readonly connections: Connections
  private readonly options: ClientOptions
  private readonly router: () => Router
  private refreshedMs = -Infinity
  private readonly clients = new Map<number, ClusterClient>()
  /** The cancel functions of the pending timers. */
  private readonly timers = new Set<() => void>()
  private closed = false

  /** The router's shard table is used only to choose which members to try first, and to detect removed groups. */
  constructor(options: ClientOptions, router: () => Router) {
    this.random = options.ports.random
    this.nowMs = options.ports.nowMs
    this.options = options
    this.router = router
    this.connections = new Connections({
      ...options,
      protocol: SHARDED_PROTOCOL,
      onEnd: (nodeId) => {
        for (const client of this.clients.values()) client.disconnected(nodeId)
      },
    })
  }

  /** No request is in flight. */
  get isIdle(): boolean {
    return [...this.clients.values()].every((client) => client.isIdle)
  }

  /** Returns the group's client, and creates it on first use. */
  of(group: number): ClusterClient {
    const known = this.clients.get(group)
    if (known !== undefined) return known
    this.dropRemoved()
    const client = new ClusterClient({
      ...this.options,
      shard: {
        group,
        connections: this.connections,
        nonMembers: () => this.nonMembersOf(group),
        isRemoved: () => this.checkRemoved(group),
      },
    })
    this.clients.set(group, client)
    if (this.closed) client.close()
    return client
  }

  sendRequest(
    { group, kind, payload, requirement, member }: GroupRequest,
    withinMs: number,
    done: (response: GroupResponse) => void,
  ): void {
    const client = this.of(group)
    client.run({
      kind,
      payload,
      requirement,
      member,
      repeatable: true,
      deadlineMs: this.nowMs() + withinMs,
      done: (outcome) => {
        if (!this.closed) done(responseOf(outcome, client.leader()))
      },
    })
  }

  after(ms: number, run: () => void): void {
    if (this.closed) return
    const cancel = this.options.ports.after(ms, () => {
      this.timers.delete(cancel)
      run()
    })
    this.timers.add(cancel)
  }

  /** Running procedures are abandoned: their callbacks are never called. */
  close(): void {
    this.closed = true
    for (const cancel of this.timers) cancel()
    for (const client of this.clients.values()) client.close()
    this.connections.close()
  }

  private nonMembersOf(group: number): Set<string> | null {
    const table = this.router().knownTable
    const members = table && groupOf(table, group)?.members
    return members
      ? new Set(this.connections.members.flatMap(({ nodeId }) => (members.includes(nodeId) ? [] : [nodeId])))
      : null
  }

  private isRemoved(group: number): boolean {
    const table = this.router().knownTable
    return (
      table !== null &&
      group !== CONFIGURATION_GROUP &&
      group < table.nextGroupId &&
      groupOf(table, group) === undefined
    )
  }

  /** A removed group looks like one that is electing a leader. Only a fresh shard table distinguishes them. */
  private checkRemoved(group: number): boolean {
    if (group !== CONFIGURATION_GROUP && this.nowMs() - this.refreshedMs > ROUTER_LIMITS.refreshMs) {
      this.refreshedMs = this.nowMs()
      run(this.router().refresh(), this, () => undefined)
    }
    return this.isRemoved(group)
  }

  private dropRemoved(): void {
    for (const [group, client] of this.clients) {
      if (!client.isIdle || !this.isRemoved(group)) continue
      client.close()
      this.clients.delete(group)
    }
  }
}
