/** Two clusters with a member each on db1, db2 and db3. */
import { expect, test, vi } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { hostedMembersOf } from '#contract/hosts'
import { affectedClusterIds } from '#contract/incidents'
import type { NodeObservation, Reachability } from '#core/observation'
import type { HostStatus } from '#core/observe'
import { expectedMembers, link, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { Watching } from './watching'

const IDS = ['n1', 'n2', 'n3']
const MEMBERS = expectedMembers(IDS).map((each, at) => ({ ...each, host: `db${at + 1}` }))
const DB1 = { name: 'db1', nodeIds: ['n1'], isReachable: true, diskShare: 0, memoryShare: 0, cpuShare: 0, clock: null }

class Neighbours extends Watching {
  /** Of the members on db1, which follow. */
  reachability: Reachability = 'ok'
  /** The clusters whose member on db1 refuses connections, although its host is up. */
  stopped: readonly string[] = []
  /** By cluster: what its leader adds to its report. */
  says: Record<string, Partial<NodeObservation>> = {}
  private readonly clusterIds: readonly string[]

  constructor(clusterIds = ['c1', 'c2']) {
    super('c1', MEMBERS, NOW)
    this.clusterIds = clusterIds
    for (const id of clusterIds) this.live.expected(id, MEMBERS)
    this.pass(2)
  }

  pass(seconds: number, change: Partial<Pick<Neighbours, 'reachability' | 'stopped' | 'says' | 'hosts'>> = {}): this {
    Object.assign<Neighbours, object>(this, change)
    for (let second = 0; second < seconds; second++) {
      for (const clusterId of this.clusterIds)
        for (const id of IDS)
          this.live.observe({ ...this.report(id, clusterId), ...(id === 'n2' && this.says[clusterId]), clusterId })
      vi.advanceTimersByTime(1_000)
    }
    return this
  }

  titles(): string[] {
    return this.incidents().map(({ judgement }) => formatInEnglish(judgement.title))
  }

  private report(id: string, clusterId: string): NodeObservation {
    const [reachability, atMs] = [this.stopped.includes(clusterId) ? 'refused' : this.reachability, Date.now()]
    if (id === 'n1' && reachability !== 'ok')
      return { ...unreachable(id, reachability, atMs), ...(reachability === 'tunnel-down' && { unreachedHost: 'db1' }) }
    const links = IDS.filter((peer) => peer !== id).map((peer) => link(peer, peer !== 'n1' || reachability === 'ok'))
    return responding(id, { leader: 'n2', role: id === 'n2' ? 'leader' : 'follower', links, atMs })
  }
}

test.each<[string, Partial<HostStatus>, number, string]>([
  ['host-cpu', { cpuShare: 1 }, 305, 'CPU saturated on db1'],
  ['host-memory', { memoryShare: 1 }, 65, 'Memory low on db1'],
  ['host-disk', { diskShare: 0.95 }, 10, 'Disk nearly full on db1'],
])('%s is the title and the cause of the one incident', (kind, status, seconds, fault) => {
  const clusters = new Neighbours().pass(seconds, { hosts: [{ ...DB1, ...status }] })
  expect(clusters.titles()).toEqual([`${fault}: 2 clusters affected`])
  expect(clusters.incidents()).toMatchObject([{ judgement: { cause: { kind } } }])
  expect(JSON.stringify([clusters.incidents()[0]?.what, clusters.notified])).not.toMatch(/down/)
})

test('the errors of one cluster’s clients are no part of the warning about its host', () => {
  const clusters = new Neighbours().pass(305, { hosts: [{ ...DB1, name: 'db2', nodeIds: ['n2'], cpuShare: 1 }] })
  const failure = { sinceMs: Date.now(), errorsPerSecond: 9, writesPerSecond: 0, earlierPerSecond: 9 }
  clusters.pass(10, { says: { c1: { clientWrites: { failure } } } })
  expect(clusters.titles()).toEqual(['CPU saturated on db2: 2 clusters affected', 'Client writes are failing on n2'])
})

test.each<[Reachability, string, string]>([
  ['refused', 'Members on db1 down', 'Members on db1 went down'],
  ['timeout', 'Members on db1 fell silent together', 'Members on db1 fell silent together'],
  ['tunnel-down', 'Host db1 is down', 'Host db1 was down'],
])('members whose polls end in %s', (reachability, open, over) => {
  const clusters = new Neighbours().pass(10, { reachability })
  expect(clusters.titles()).toEqual([`${open}: 2 clusters affected`])
  expect(clusters.pass(20, { reachability: 'ok' }).titles()).toEqual([`${over}: 2 clusters affected`])
})

test('a host that drops all packets is unreachable for the incident, the topology and the list of hosts', () => {
  const cluster = new Neighbours(['c1']).pass(3, { reachability: 'timeout' }).pass(10, { reachability: 'tunnel-down' })
  const { derivation } = cluster.live.view('c1')
  expect(cluster.titles()).toEqual(['db1 is unreachable'])
  expect(cluster.incidents()).toMatchObject([{ judgement: { cause: { kind: 'host-away' } } }])
  expect(derivation.topology.nodes[0]).toMatchObject({ unreachableHost: 'db1' })
  const [member] = hostedMembersOf(derivation, MEMBERS, ({ host }) => ({ host }), Boolean)
  expect(member).toMatchObject({ state: 'down', isHostUnreachable: true })
})

test('a host with twenty clusters is one incident and one notification, as soon as with one cluster', () => {
  const notifiedWith = (count: number) => {
    const clusters = new Neighbours(Array.from({ length: count }, (_, at) => `c${at + 1}`))
    const counts = Array.from({ length: 20 }, () => clusters.pass(1, { reachability: 'timeout' }).notified.length)
    return { counts, incidents: clusters.incidents() }
  }
  const [one, twenty] = [notifiedWith(1), notifiedWith(20)]
  expect(twenty.counts).toEqual(one.counts)
  expect(twenty.counts.at(-1)).toBe(1)
  expect(twenty.incidents).toMatchObject([{ accounts: { length: 20 }, subject: { kind: 'host', name: 'db1' } }])
})

test('it stays one incident until its last member is back, also across a restart of the console', () => {
  const clusters = new Neighbours()
    .pass(10, { reachability: 'timeout' })
    .pass(120, { reachability: 'ok', stopped: ['c2'] })
  const [{ id } = {}] = clusters.incidents()
  clusters.restart(1_000)
  clusters.live.expected('c2', MEMBERS)
  expect(clusters.pass(10).incidents('c1')).toMatchObject([
    { id, untilMs: null, judgement: { toRepair: [{ name: 'n1 (c2)' }] } },
  ])
  expect(clusters.pass(30, { stopped: [] }).incidents()).toMatchObject([{ id, untilMs: expect.any(Number) }])
})

test('a host that fails again after its incident has ended has another', () => {
  const clusters = new Neighbours()
    .pass(10, { reachability: 'refused' })
    .pass(30, { reachability: 'ok' })
    .pass(10, { reachability: 'timeout' })
  expect(clusters.incidents()).toMatchObject([{ accounts: { length: 2 } }, { accounts: { length: 2 } }])
})

test('a member that was down long before its host failed keeps its own incident', () => {
  const clusters = new Neighbours(['c1', 'c2', 'c3'])
    .pass(600, { stopped: ['c3'] })
    .pass(10, { reachability: 'refused' })
  expect(clusters.incidents().map(affectedClusterIds)).toEqual([['c3'], ['c2', 'c1']])
})

test.each([400 * 86_400_000, -7_200_000])(
  'a clock that is set by %i ms leaves one incident of the same length',
  (byMs) => {
    const clusters = new Neighbours().pass(20, { reachability: 'refused' })
    vi.setSystemTime(Date.now() + byMs)
    clusters.evaluator.onClockJump(byMs)
    const incidents = clusters.pass(20).pass(30, { reachability: 'ok' }).incidents()
    expect(incidents.map(({ sinceMs, untilMs }) => (untilMs! - sinceMs) / 1_000)).toEqual([expect.closeTo(40, -1)])
  },
)
