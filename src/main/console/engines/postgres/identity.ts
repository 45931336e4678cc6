/**
 * Who is who. Servers of one cluster have no ids and are often copies of each other, and a primary knows a standby only
 * by what its connection shows. So each server leaves notes with its entry in the list of members, and the others are
 * matched against those. Pure.
 */
import { createHash } from 'node:crypto'
import { endpointAt, memberAt, type KnownMember } from '../membership'
import { splitEndpoint } from '../transport'
import { POSTGRES } from './description'
import { servesStandby, type Sender, type Status } from './questions'

/** A standby's receiver connects within this time of its start. */
const CONNECTS_WITHIN_MS = 10_000
/** Receivers that start within this time of each other are taken to connect in the order of their starts. */
const TOGETHER_MS = 100
/** How long a server is remembered to have had synchronous standbys. */
const SYNC_REMEMBERED_MS = 24 * 3_600_000
const NAMELESS = 'walreceiver'

/** A note that does not apply is ''. */
type Notes = Readonly<
  Record<
    | 'run' // tells this run of the server from all others, under whatever address it is reached
    | 'clusterName'
    | 'application' // what it calls itself, and what it tells its primary
    | 'slot'
    | 'upstream'
    | 'receivesSinceMs' // of the stream that it receives
    | 'feeds' // streams that it sends to members which call it by an unknown address
    | 'statusIntervalMs'
    | 'replay' // how often it replies when idle; 'paused' or 'delayed'
    | 'standbyTimeline'
    | 'pooler' // the timeline that it last followed in this run; 'yes' if it answers through a pooler
    | 'syncNames'
    | 'syncEndedAtMs', // its last synchronous_standby_names that was not empty
    string
  >
>

/** `managedAs` is set by a cluster manager: the application_name that it gives the member. */
export const noteOf = (member: KnownMember | undefined, name: keyof Notes | 'managedAs'): string =>
  member?.notes?.[name] ?? ''

/** One answer, and where it was heard. */
export interface Heard {
  readonly endpoint: string
  readonly status: Status
  readonly known: readonly KnownMember[]
  readonly isPooled?: boolean
}

export const digest = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16)

/** Loopback, or a UNIX socket: the machine of whoever says it. */
export const isOwnHost = (host: string | null): boolean =>
  host === null || /^(127\.[\d.]+|::1|localhost|[/@].*|)$/i.test(host)

/** Packages give every server the same name, such as 15/main. */
const isTelling = (name: string): boolean => name !== '' && name !== NAMELESS && !/^[\d.]+\/main$/.test(name)

/** The values of a connection string, in either notation. */
function settingsOf(conninfo: string): ReadonlyMap<string, string> {
  const [, hosts, query] = /^postgres(?:ql)?:\/\/([^/?]*)[^?]*(.*)$/s.exec(conninfo) ?? []
  if (hosts === undefined) {
    return new Map(
      [...conninfo.matchAll(/(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|(\S*))/g)].map(([, name = '', quoted, bare = '']) => [
        name,
        (quoted ?? bare).replace(/\\(.)/g, '$1'),
      ]),
    )
  }
  const places = hosts.split(',').map((each) => (/:\d+$/.test(each) ? splitEndpoint(each) : { host: each, port: '' }))
  return new Map([
    ['host', places.map(({ host }) => host).join()],
    ['port', places.map(({ port }) => port).join()],
    ...new URLSearchParams(query),
  ])
}

/** Where Quorate finds what the server calls `host`. */
export const seenFrom = ({ endpoint }: Heard, host: string | null, port: number | string): string =>
  endpointAt(host === null || isOwnHost(host) ? splitEndpoint(endpoint).host : host, port)

/** Where a standby gets its WAL now, or else where it is told to look for it. */
export function upstreamsOf(heard: Heard): string[] {
  const { receiver, standby, conninfo } = heard.status
  if (receiver !== null) return [seenFrom(heard, receiver.host, receiver.port ?? POSTGRES.defaultPort)]
  if (standby === null || conninfo.trim() === '') return []
  const settings = settingsOf(conninfo)
  const ports = (settings.get('port') ?? '').split(',')
  return (settings.get('hostaddr') ?? settings.get('host') ?? '')
    .split(',')
    .map((host, at) => seenFrom(heard, host, (ports[at] ?? ports[0]) || POSTGRES.defaultPort))
}

/** Behind a forwarded port, the server's own loopback is not the host that Quorate dials. */
export const isForwarded = ({ endpoint, status }: Heard): boolean => splitEndpoint(endpoint).port !== status.port

const runOf = ({ systemId, startedAt, port }: Status): string => digest(systemId, startedAt, port)

/** A server that runs is known by its run, and after a restart by its address. */
export function idOf({ endpoint, status, known }: Heard): string {
  const run = runOf(status)
  return (known.find((member) => noteOf(member, 'run') === run) ?? memberAt(known, endpoint))?.id ?? run
}

const streamOf = (id: string, sinceMs: number | string | null): string => `${id}@${sinceMs ?? ''}`

/** The member that a standby streams from; undefined if that is no known member. */
export function upstreamOf(heard: Heard, id: string): KnownMember | undefined {
  const others = heard.known.filter((member) => member.id !== id)
  return (
    others.find((member) =>
      noteOf(member, 'feeds')
        .split(' ')
        .includes(streamOf(id, heard.status.receiver?.sinceMs ?? null)),
    ) ?? memberAt(others, upstreamsOf(heard)[0] ?? '')
  )
}

type Evidence = (sender: Sender, member: KnownMember) => boolean

/** What may show that a sender serves a member, the strongest first. */
function evidenceIn(heard: Heard, id: string): readonly (readonly Evidence[])[] {
  const name: Evidence = (sender, member) => sender.application === noteOf(member, 'application')
  const slot: Evidence = (sender, member) =>
    sender.state === 'startup' || (sender.slot ?? '') === noteOf(member, 'slot')
  const host: Evidence = (sender, member) =>
    member.addresses.some(
      (address) => memberAt([member], seenFrom(heard, sender.address, splitEndpoint(address).port)) !== undefined,
    )
  const start: Evidence = (sender, member) => {
    const afterMs = sender.sinceMs - Number(noteOf(member, 'receivesSinceMs') || NaN)
    return afterMs >= 0 && afterMs <= CONNECTS_WITHIN_MS
  }
  const notElsewhere: Evidence = (_sender, member) =>
    noteOf(member, 'upstream') !== '' && (memberAt(heard.known, noteOf(member, 'upstream'))?.id ?? id) === id
  const telling: Evidence = (sender) => sender.slot !== null || isTelling(sender.application)
  const apart: Evidence = ({ address }) => !isOwnHost(address) && address !== heard.status.address
  const managed: Evidence = (sender, member) =>
    sender.application !== '' && sender.application === noteOf(member, 'managedAs')
  return [
    [managed],
    [name, slot, host, start],
    [name, slot, host, apart, notElsewhere],
    [name, slot, start],
    [name, slot, telling, notElsewhere],
    [slot, host, start],
  ]
}

/** Which member each sender serves. `status.senders` come oldest first. */
export function membersServed(heard: Heard, id: string): ReadonlyMap<Sender, KnownMember> {
  const served = new Map<Sender, KnownMember>()
  const sinceMs = (member: KnownMember | undefined): number => Number(noteOf(member, 'receivesSinceMs'))
  const free = new Set(
    heard.known.filter((member) => member.id !== id).sort((one, other) => sinceMs(one) - sinceMs(other)),
  )
  for (const evidence of evidenceIn(heard, id)) {
    for (const sender of heard.status.senders.filter((each) => servesStandby(each) && !served.has(each))) {
      const fitting = [...free].filter((member) => evidence.every((holds) => holds(sender, member)))
      const member = fitting.find((each) => sinceMs(fitting.at(-1)) - sinceMs(each) <= TOGETHER_MS)
      if (member === undefined) continue
      served.set(sender, member)
      free.delete(member)
    }
  }
  return served
}

function syncNotes(
  { syncNames, nowMs }: Status,
  before: KnownMember | undefined,
): Pick<Notes, 'syncNames' | 'syncEndedAtMs'> {
  const endedAtMs = noteOf(before, 'syncEndedAtMs') || String(nowMs)
  const isRemembered =
    syncNames.trim() === '' && noteOf(before, 'syncNames') !== '' && nowMs - Number(endedAtMs) < SYNC_REMEMBERED_MS
  return isRemembered
    ? { syncNames: noteOf(before, 'syncNames'), syncEndedAtMs: endedAtMs }
    : { syncNames: syncNames.trim(), syncEndedAtMs: '' }
}

/** The entry of the server that answered. Its name is one that no other member has, or else its address. */
export function selfOf(heard: Heard, id: string, served: ReadonlyMap<Sender, KnownMember>): KnownMember {
  const { endpoint, status, known } = heard
  const { clusterName, receiver, standby, address, port } = status
  const before = known.find((member) => member.id === id)
  const isCalledOtherwise = (member: KnownMember): boolean => memberAt(known, noteOf(member, 'upstream'))?.id !== id
  const notes: Notes = {
    run: runOf(status),
    clusterName,
    application: settingsOf(status.conninfo).get('application_name')?.slice(0, 63) || clusterName || NAMELESS,
    slot: receiver?.slot ?? '',
    upstream: receiver === null ? '' : (upstreamsOf(heard)[0] ?? '').slice(-300),
    receivesSinceMs: String(receiver?.sinceMs ?? ''),
    feeds: [...served.values()]
      .filter(isCalledOtherwise)
      .map((member) => streamOf(member.id, noteOf(member, 'receivesSinceMs')))
      .join(' ')
      .slice(0, 2_000),
    statusIntervalMs: String(status.statusIntervalMs),
    replay: standby?.isPaused ? 'paused' : standby?.delayMs ? 'delayed' : '',
    standbyTimeline:
      standby?.timeline.toString() ??
      (noteOf(before, 'run') === runOf(status) ? noteOf(before, 'standbyTimeline') : ''),
    pooler: heard.isPooled === true ? 'yes' : '',
    ...syncNotes(status, before),
  }
  const own = (['clusterName', 'application'] as const).find(
    (note) =>
      isTelling(notes[note]) && known.every((member) => member.id === id || noteOf(member, note) !== notes[note]),
  )
  return {
    id,
    name: own === undefined ? (before?.addresses[0] ?? endpoint) : notes[own],
    voter: true,
    addresses: address === null || isOwnHost(address) ? [] : [endpointAt(address, port)],
    notes,
  }
}

/** cluster_name often names one server. It names the cluster if all members share it. */
export const clusterNameOf = ({ status: { clusterName }, known }: Heard): string | undefined =>
  isTelling(clusterName) && known.every((member) => noteOf(member, 'clusterName') === clusterName)
    ? clusterName
    : undefined

/** Id and name of what a sender serves that is no known member. Both outlast a new connection. */
export function strangerOf({ senders }: Status, sender: Sender): { readonly id: string; readonly name: string } {
  const looks = ({ application, address, slot }: Sender): string => digest(application, address, slot)
  const place = senders.filter((each) => looks(each) === looks(sender)).indexOf(sender)
  const name = isTelling(sender.application)
    ? sender.application
    : (sender.slot ?? `${sender.application || NAMELESS}@${sender.address ?? 'localhost'}`)
  return { id: `peer-${looks(sender)}-${place}`, name: place === 0 ? name : `${name} (${place + 1})` }
}
