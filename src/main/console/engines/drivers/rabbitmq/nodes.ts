/** What a node reports about the cluster's nodes: their identities, their listeners, and its own health. Pure. */
import { joinHostPort } from '#core/base'
import type { LinkObservation, Reading } from '#core/observation'
import { MEMBERS_MAX } from '../../limits'
import { memberIdFromName, type KnownMember } from '../../polling/membership'
import { NOT_REPORTED } from '../../polling/observation-builders'
import type { Listener, Node, ApiResponse } from './responses'

/** The management listener at which this node is polled. */
export interface ManagementListener {
  readonly self: string
  readonly host: string
  readonly port: number
  readonly isSecure: boolean
}

/** A bind address that is also valid from other hosts. */
const ROUTABLE_IPV4 = /^(?!0\.0\.0\.0$|127\.0\.0\.1$)[\d.]+$/

/** Stands in for the health check of alarms while that cannot be read. */
export const alarmsOf = (nodes: readonly Node[]): ApiResponse<'alarms'> => ({
  alarms: nodes.flatMap(({ name: node, mem_alarm, disk_free_alarm }) => [
    ...(mem_alarm ? [{ resource: 'memory', node }] : []),
    ...(disk_free_alarm ? [{ resource: 'disk space', node }] : []),
  ]),
})

const hostOf = (nodeName: string): string => nodeName.slice(nodeName.indexOf('@') + 1)

/**
 * A node that is down has no listeners. It retains its previous address, or else is assumed to listen like this node.
 */
export function membersOf(
  names: readonly string[],
  listeners: readonly Listener[],
  known: readonly KnownMember[],
  { self, host, port, isSecure }: ManagementListener,
): KnownMember[] {
  // A name such as localhost means the nodes' machine, not the console's.
  const isOneMachine = names.every((name) => hostOf(name) === hostOf(self))
  const addressesOf = (name: string): readonly string[] => {
    const listener = listeners.find(({ node, protocol }) => node === name && protocol === (isSecure ? 'https' : 'http'))
    const bound = isSecure ? undefined : listener?.socket_opts.ip?.match(ROUTABLE_IPV4)?.[0]
    if (listener !== undefined) return [joinHostPort(bound ?? (isOneMachine ? host : hostOf(name)), listener.port)]
    const previous = known.find(({ id }) => id === memberIdFromName(name))?.addresses.at(-1)
    if (previous !== undefined) return [previous]
    return name === self
      ? [joinHostPort(host, port)]
      : hostOf(name) === hostOf(self)
        ? []
        : [joinHostPort(hostOf(name), port)]
  }
  return [...new Set(names)]
    .sort()
    .map((name) => ({ id: memberIdFromName(name), name, voter: true, addresses: addressesOf(name) }))
}

export const linksOf = (nodes: readonly Node[], self: string): LinkObservation[] =>
  nodes
    .filter(({ name }) => name !== self)
    .map(({ name, running }) => ({
      peerId: memberIdFromName(name),
      connected: running,
      rttMs: NOT_REPORTED,
      bytesPerSecond: NOT_REPORTED,
      messagesPerSecond: {},
      silentForMs: NOT_REPORTED,
    }))

const ALARMS = new Map<string, Reading['rule']>([
  ['memory', 'rabbitmq.memory-alarm'],
  ['disk space', 'rabbitmq.disk-alarm'],
  ['file descriptors', 'rabbitmq.files-alarm'],
])
const DETAIL_CHARACTERS_MAX = 200

/** Both sides name the smaller one, so that their reports are one issue. */
function partitionReadings(nodes: readonly Node[], others: readonly string[]): Reading[] {
  const names = nodes.map(({ name }) => name).sort()
  const [smaller = [], larger] = [...Map.groupBy(names, (name) => others.includes(name)).values()].sort(
    (one, other) => one.length - other.length,
  )
  if (larger === undefined) return []
  return [{ rule: 'rabbitmq.partition', about: null, detail: smaller.join(', ').slice(0, DETAIL_CHARACTERS_MAX) }]
}

/** An alarm supersedes the metric that triggered it. Every node knows the alarms of all nodes. */
export function nodeReadings(self: string, nodes: readonly Node[], { alarms }: ApiResponse<'alarms'>): Reading[] {
  const own = nodes.find(({ name }) => name === self)
  const raised = alarms.flatMap(({ resource, node = self }): Reading[] => {
    const rule = ALARMS.get(resource)
    return rule === undefined ? [] : [{ rule, ...(node !== self && { about: memberIdFromName(node) }) }]
  })
  const usageReading = (rule: Reading['rule'], used = Number.NaN, limit = Number.NaN): Reading[] => {
    const hasAlarm = raised.some((each) => each.rule === `${rule}-alarm` && each.about === undefined)
    return Number.isFinite(used / limit) && !hasAlarm ? [{ rule, value: Math.round((100 * used) / limit) / 100 }] : []
  }
  return [
    ...raised,
    ...partitionReadings(nodes, own?.partitions ?? []),
    // A drained node closes its ports, so the other nodes report it.
    ...nodes.flatMap(({ name, being_drained }): Reading[] =>
      being_drained ? [{ rule: 'rabbitmq.maintenance', about: null, subject: name }] : [],
    ),
    ...usageReading('rabbitmq.memory', own?.mem_used, own?.mem_limit),
    ...usageReading('rabbitmq.disk', own?.disk_free_limit, own?.disk_free),
    ...usageReading('rabbitmq.files', own?.fd_used, own?.fd_total),
  ]
}

export function clientAddressOf(
  listeners: readonly Listener[],
  { self, host }: ManagementListener,
): string | undefined {
  const [listener] = ['amqp', 'amqp/ssl'].flatMap((wanted) =>
    listeners.filter(({ node, protocol }) => node === self && protocol === wanted),
  )
  return listener && joinHostPort(listener.ip_address?.match(ROUTABLE_IPV4)?.[0] ?? host, listener.port)
}

/**
 * `fresh` is the /api/nodes response if it was just read: it arrives only after every running node has responded. While
 * a node hangs, it does not arrive at all, and the node is `offline` in the queue list.
 */
export function peerStatusOf(
  self: string,
  nodes: readonly Node[],
  fresh: readonly Node[] | undefined,
  offline: readonly string[],
): Record<string, 'up' | 'down'> {
  const down = [...offline, ...nodes.flatMap(({ name, running }) => (running ? [] : [name]))]
  const status =
    fresh?.map(({ name, running }) => [name, running ? 'up' : 'down'] as const) ??
    down.map((name) => [name, 'down'] as const)
  return Object.fromEntries(
    status
      .filter(([name]) => name !== self)
      .slice(0, MEMBERS_MAX)
      .map(([name, each]) => [memberIdFromName(name), each]),
  )
}
