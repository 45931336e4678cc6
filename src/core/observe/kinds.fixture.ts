/** What the members of chains, stars and groups without a leader say, made up for tests. */
import { unknown, type ClusterMoment, type GroupObservation, type Route, type StoreObservation } from '../observation'
import { answered, expecting, link, momentOf, NOW, peer, silent } from './cluster.fixture'

const HOLDERS = ['n1', 'n2', 'n3']

export interface Scene {
  readonly down?: readonly string[]
  /** One side of a partition. */
  readonly cutOff?: readonly string[]
  readonly atMs?: number
}

function momentWith(
  ids: readonly string[],
  { down = [], cutOff = [], atMs = NOW }: Scene,
  groupsOf: (id: string) => readonly GroupObservation[],
): ClusterMoment {
  const linksOf = (id: string) =>
    ids
      .filter((other) => other !== id)
      .map((other) => link(other, !down.includes(other) && cutOff.includes(id) === cutOff.includes(other)))
  const said = ids.map((id) =>
    down.includes(id)
      ? silent(id, 'ended', atMs)
      : { ...answered(id, { atMs, links: linksOf(id) }), groups: groupsOf(id) },
  )
  return momentOf(
    said,
    expecting(ids).map((each) => ({ ...each, witness: !HOLDERS.includes(each.id) })),
    atMs,
  )
}

export interface Ordered extends Scene {
  readonly route?: Route
  readonly epoch?: number
  readonly members?: readonly string[]
  readonly witnesses?: readonly string[]
  /** Members that still believe in the first configuration. */
  readonly unaware?: readonly string[]
}

export function ordered(scene: Ordered = {}): ClusterMoment {
  const { route = 'line', witnesses = [], down = [], cutOff = [], unaware = [] } = scene
  const ids = [...HOLDERS, ...witnesses]
  const voting = ids.filter((id) => !down.includes(id) && !cutOff.includes(id))
  return momentWith(ids, scene, (id) => {
    const { epoch = 1, members = HOLDERS } = unaware.includes(id) ? {} : scene
    const at = members.indexOf(id)
    const receivers = at < 0 ? [] : route === 'line' ? members.slice(at + 1, at + 2) : at === 0 ? members.slice(1) : []
    const data = answered(id, {
      rule: 'all',
      voters: members,
      leader: members[0] ?? null,
      role: at < 0 ? 'learner' : at === 0 ? 'leader' : 'follower',
      fence: { kind: 'configuration', value: BigInt(epoch) },
      peers: receivers.map((other) => peer(other, at + 1)),
    })
    const leader = voting.includes(id) && 2 * voting.length > ids.length ? (voting.at(-1) ?? null) : null
    const votes = answered(id, {
      groupId: 'configuration',
      voters: ids,
      leader,
      role: id === leader ? 'leader' : 'follower',
    })
    return [
      ...(witnesses.includes(id) ? [] : data.groups.map((group) => ({ ...group, route }))),
      ...votes.groups.map((group) => ({ ...group, purpose: 'configuration' as const })),
    ]
  })
}

const CALM: StoreObservation = {
  onlyHere: { updates: 0, oldestForMs: 0 },
  conflicts: { open: 0, settled: 0, keys: [] },
  kept: { updates: 0, waitsFor: [] },
}

/** The others lack 0 updates of n1, 1 of n2, and 2 of n3. */
export function leaderless(
  read: number,
  write: number,
  scene: Scene = {},
  says: Readonly<Record<string, Partial<StoreObservation>>> = {},
): ClusterMoment {
  const none = unknown('not-supported')
  const log = { firstAvailable: none, last: none, persisted: none, committed: none, applied: none }
  return momentWith(HOLDERS, scene, (id) => {
    const peers = HOLDERS.filter((other) => other !== id).map((other) => peer(other, HOLDERS.indexOf(id)))
    return answered(id, { rule: { read, write }, role: 'primary', leader: null, peers }).groups.map((group) => ({
      ...group,
      fence: none,
      log,
      store: { ...CALM, ...says[id] },
    }))
  })
}
