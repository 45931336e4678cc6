/** Fixtures for chain, primary-backup and leaderless groups. */
import {
  unknown,
  type ClusterMoment,
  type GroupObservation,
  type ReplicationRoute,
  type LeaderlessObservation,
} from '../observation'
import { responding, expectedMembers, link, momentOf, NOW, peer, unreachable } from './cluster.fixture'

const HOLDERS = ['n1', 'n2', 'n3']

export interface Scenario {
  readonly down?: readonly string[]
  /** One side of a partition. */
  readonly cutOff?: readonly string[]
  readonly atMs?: number
}

function momentWith(
  ids: readonly string[],
  { down = [], cutOff = [], atMs = NOW }: Scenario,
  groupsOf: (id: string) => readonly GroupObservation[],
): ClusterMoment {
  const linksOf = (id: string) =>
    ids
      .filter((other) => other !== id)
      .map((other) => link(other, !down.includes(other) && cutOff.includes(id) === cutOff.includes(other)))
  const said = ids.map((id) =>
    down.includes(id)
      ? unreachable(id, 'ended', atMs)
      : { ...responding(id, { atMs, links: linksOf(id) }), groups: groupsOf(id) },
  )
  return momentOf(
    said,
    expectedMembers(ids).map((each) => ({ ...each, witness: !HOLDERS.includes(each.id) })),
    atMs,
  )
}

export interface OrderedScenario extends Scenario {
  readonly route?: ReplicationRoute
  readonly epoch?: number
  readonly members?: readonly string[]
  readonly witnesses?: readonly string[]
  /** Members that are still in the first configuration. */
  readonly unaware?: readonly string[]
}

export function ordered(scenario: OrderedScenario = {}): ClusterMoment {
  const { route = 'line', witnesses = [], down = [], cutOff = [], unaware = [] } = scenario
  const ids = [...HOLDERS, ...witnesses]
  const voting = ids.filter((id) => !down.includes(id) && !cutOff.includes(id))
  return momentWith(ids, scenario, (id) => {
    const { epoch = 1, members = HOLDERS } = unaware.includes(id) ? {} : scenario
    const at = members.indexOf(id)
    const receivers = at < 0 ? [] : route === 'line' ? members.slice(at + 1, at + 2) : at === 0 ? members.slice(1) : []
    const data = responding(id, {
      rule: 'all',
      voters: members,
      leader: members[0] ?? null,
      role: at < 0 ? 'learner' : at === 0 ? 'leader' : 'follower',
      fence: { kind: 'configuration', value: BigInt(epoch) },
      peers: receivers.map((other) => peer(other, at + 1)),
    })
    const leader = voting.includes(id) && 2 * voting.length > ids.length ? (voting.at(-1) ?? null) : null
    const votes = responding(id, {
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

const CALM: LeaderlessObservation = {
  onlyHere: { updates: 0, oldestForMs: 0 },
  conflicts: { open: 0, settled: 0, keys: [] },
  kept: { updates: 0, waitsFor: [] },
}

/** The others lack 0 updates of n1, 1 of n2, and 2 of n3. */
export function leaderless(
  read: number,
  write: number,
  scenario: Scenario = {},
  overrides: Readonly<Record<string, Partial<LeaderlessObservation>>> = {},
): ClusterMoment {
  const none = unknown('not-supported')
  const log = { firstAvailable: none, last: none, persisted: none, committed: none, applied: none }
  return momentWith(HOLDERS, scenario, (id) => {
    const peers = HOLDERS.filter((other) => other !== id).map((other) => peer(other, HOLDERS.indexOf(id)))
    return responding(id, { rule: { read, write }, role: 'primary', leader: null, peers }).groups.map((group) => ({
      ...group,
      fence: none,
      log,
      store: { ...CALM, ...overrides[id] },
    }))
  })
}
