/** What a node says of the nodes: who they are, where they listen, and how it is itself. Pure. */
import type { LinkObservation, Reading } from '../../../../core/observation'
import { MEMBERS_MAX } from '../limits'
import { endpointAt, idOfName, type KnownMember } from '../membership'
import { NOT_REPORTED } from '../said'
import type { Listener, Node, Told } from './answers'

/** The management port at which this node answers. */
export interface Entrance {
  readonly self: string
  readonly host: string
  readonly port: number
  readonly isSecure: boolean
}

/** An IPv4 address that means the same to others. */
const BOUND = /^(?!0\.0\.0\.0$|127\.0\.0\.1$)[\d.]+$/

const hostOf = (nodeName: string): string => nodeName.slice(nodeName.indexOf('@') + 1)

/**
 * A node that is down has no listeners. It keeps the address that it had, or else it is taken to listen as this one
 * does.
 */
export function membersOf(
  names: readonly string[],
  listeners: readonly Listener[],
  known: readonly KnownMember[],
  { self, host, port, isSecure }: Entrance,
): KnownMember[] {
  // A name such as localhost means the machine of the nodes, not that of the console.
  const isOneMachine = names.every((name) => hostOf(name) === hostOf(self))
  const addressesOf = (name: string): readonly string[] => {
    const listener = listeners.find(({ node, protocol }) => node === name && protocol === (isSecure ? 'https' : 'http'))
    const bound = isSecure ? undefined : listener?.socket_opts.ip?.match(BOUND)?.[0]
    if (listener !== undefined) return [endpointAt(bound ?? (isOneMachine ? host : hostOf(name)), listener.port)]
    const before = known.find(({ id }) => id === idOfName(name))?.addresses.at(-1)
    if (before !== undefined) return [before]
    return name === self
      ? [endpointAt(host, port)]
      : hostOf(name) === hostOf(self)
        ? []
        : [endpointAt(hostOf(name), port)]
  }
  return [...new Set(names)]
    .sort()
    .map((name) => ({ id: idOfName(name), name, voter: true, addresses: addressesOf(name) }))
}

export const linksOf = (nodes: readonly Node[], self: string): LinkObservation[] =>
  nodes
    .filter(({ name }) => name !== self)
    .map(({ name, running }) => ({
      peerId: idOfName(name),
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

/** An alarm says more than the figure that led to it. Every node knows the alarms of all. */
export function readingsOf(self: string, nodes: readonly Node[], { alarms }: Told<'alarms'>): Reading[] {
  const own = nodes.find(({ name }) => name === self)
  const raised = alarms.flatMap(({ resource, node = self }): Reading[] => {
    const rule = ALARMS.get(resource)
    return rule === undefined ? [] : [{ rule, ...(node !== self && { about: idOfName(node) }) }]
  })
  const share = (rule: Reading['rule'], part = Number.NaN, whole = Number.NaN): Reading[] => {
    const hasAlarm = raised.some((each) => each.rule === `${rule}-alarm` && each.about === undefined)
    return Number.isFinite(part / whole) && !hasAlarm ? [{ rule, value: Math.round((100 * part) / whole) / 100 }] : []
  }
  return [
    ...raised,
    ...(own === undefined || own.partitions.length === 0
      ? []
      : [{ rule: 'rabbitmq.partition' as const, detail: own.partitions.join(', ').slice(0, DETAIL_CHARACTERS_MAX) }]),
    // A drained node closes its ports, so the others have to say it.
    ...nodes.flatMap(({ name, being_drained }): Reading[] =>
      being_drained ? [{ rule: 'rabbitmq.maintenance', about: null, subject: name }] : [],
    ),
    ...share('rabbitmq.memory', own?.mem_used, own?.mem_limit),
    ...share('rabbitmq.disk', own?.disk_free_limit, own?.disk_free),
    ...share('rabbitmq.files', own?.fd_used, own?.fd_total),
  ]
}

export function clientAddressOf(listeners: readonly Listener[], { self, host }: Entrance): string | undefined {
  const [listener] = ['amqp', 'amqp/ssl'].flatMap((wanted) =>
    listeners.filter(({ node, protocol }) => node === self && protocol === wanted),
  )
  return listener && endpointAt(listener.ip_address?.match(BOUND)?.[0] ?? host, listener.port)
}

/**
 * `fresh` is the page of the nodes, if it was just read: it comes only once every running node has answered. While a
 * node hangs, that page does not come at all, and the node is `offline` in the list of queues.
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
      .map(([name, each]) => [idOfName(name), each]),
  )
}
