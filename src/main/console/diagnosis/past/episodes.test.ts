import { expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import { CAUSES as ETCD } from '../../engines/drivers/etcd/causes'
import { CAUSES as REDIS } from '../../engines/drivers/redis/causes'
import { findEpisodes } from './episodes'
import { findOnsets } from './onset'
import {
  at,
  CLOSED,
  END,
  evidenceOf,
  poll,
  PRIMARY,
  PROMOTED,
  READY,
  READY_TO_READ,
  RECOVERING,
  REWINDS,
  STANDBY,
  STARTING,
  STOPPING,
  TAKES_OVER,
  type Log,
} from './past.fixture'

const episodesIn = (n1: Log, n2: Log = STANDBY) =>
  findEpisodes({ ...evidenceOf({ n1: { log: n1 }, n2: { log: n2 } }), fromMs: at(-60) })

test('a bootstrap and a clean restart are no episodes', () => {
  expect(episodesIn([...PRIMARY, [500, STOPPING], [503, STARTING], [504, READY]])).toEqual([])
})

test('a slow restart has stopped writes if it was the primary’s', () => {
  const restart: Log = [
    [500, STOPPING],
    [519, STARTING],
  ]
  expect(episodesIn([...PRIMARY, ...restart, [520, READY]])).toMatchObject([
    { kind: 'restart', stoppedAtMs: at(500), resumedAtMs: at(520) },
  ])
  expect(episodesIn(PRIMARY, [...STANDBY, ...restart, [520, READY_TO_READ]])).toEqual([])
})

test('a primary that is demoted while its standby is dead has not failed', () => {
  const demoted: Log = [
    [500, 'demoting self because DCS is not accessible and I was a leader', 'patroni'],
    [501, STOPPING],
    [514, STARTING],
    [515, READY_TO_READ],
    [516, PROMOTED],
    [517, READY],
  ]
  const killed: Log = [...STANDBY, [512, STARTING], [512, RECOVERING], [513, READY_TO_READ]]
  expect(episodesIn([...PRIMARY, ...demoted], killed)).toMatchObject([{ members: [{ name: 'n2' }], writes: 'resumed' }])
})

test('a first election is no failover from a member that has not started yet', () => {
  const failoversAfter = (...earlier: Log) => {
    const log: Log = [[10, 'starting an etcd server', 'etcd'], ...earlier, [30, 'a1 became leader at term 2', 'etcd']]
    const members = { n1: { log, after: poll('n1', END, 'primary') }, n3: { after: poll('n3', END, 'down') } }
    return findEpisodes({ ...evidenceOf(members), table: ETCD }).flatMap(({ failovers }) => failovers)
  }
  expect(failoversAfter()).toEqual([])
  expect(failoversAfter([29, 'raft.node: a1 lost leader c3 at term 2', 'etcd'])).toMatchObject([
    { from: { name: 'n3' } },
  ])
})

test('a restart that needs a second attempt is a failure, whatever its error', () => {
  const retried: Log = [...PRIMARY, [500, STOPPING], [503, STARTING], [530, STARTING], [531, READY]]
  expect(episodesIn(retried)).toMatchObject([{ kind: 'outage' }])
})

test('a running primary has failed if a sentinel marked it as down before the promotion', () => {
  const watching = poll('s1', END, 'standby')
  const after = { ...watching, groups: [{ ...watching.groups[0]!, groupId: 'sentinels', kind: 'watchers' as const }] }
  const kindsWith = (line: string) =>
    findEpisodes({
      ...evidenceOf({
        n1: { log: [[10, 'Ready to accept connections']], after: poll('n1', END, 'standby') },
        n2: {
          log: [
            [20, 'Connecting to MASTER n1:6379'],
            [501, 'MASTER MODE enabled'],
          ],
          after: poll('n2', END, 'primary'),
        },
        s1: { log: [[500, line]], after },
      }),
      table: REDIS,
    }).map(({ kind }) => kind)
  expect(kindsWith('+sdown master shop n1 6379')).toEqual(['failover'])
  expect(kindsWith('+try-failover master shop n1 6379')).toEqual(['switchover'])
})

test('a requested switchover is no failure', () => {
  const former: Log = [
    ...PRIMARY,
    [500, 'switchover: demoting myself'],
    [501, STOPPING],
    [512, STARTING],
    [513, READY_TO_READ],
  ]
  expect(episodesIn(former, [...STANDBY, [509, PROMOTED]])).toMatchObject([{ kind: 'switchover' }])
})

test('a primary that stays stopped for minutes is an outage', () => {
  expect(episodesIn([...PRIMARY, [500, STOPPING], [799, STARTING], [800, READY]])).toMatchObject([
    { kind: 'outage', sinceMs: at(500), bounds: { afterMs: at(500), beforeMs: at(805), provenMs: 298_000 } },
  ])
})

test('a killed primary is dated by its standby, and its rewind gives the loss', () => {
  const episodes = episodesIn(REWINDS, TAKES_OVER)
  expect(episodes).toMatchObject([
    {
      kind: 'failover',
      sinceMs: at(1_000),
      untilMs: at(1_104),
      bounds: { afterMs: at(940), beforeMs: at(1_036), provenMs: 28_000 },
      failovers: [{ from: { name: 'n1' }, to: { name: 'n2' }, discarded: { count: 4_096 } }],
    },
  ])
  expect(rootCauseOf(episodes[0]?.diagnosis)?.kind).toBe('killed')
})

test('a log that ends before a promotion belongs to a primary that has not returned', () => {
  expect(episodesIn(PRIMARY, TAKES_OVER)).toMatchObject([{ kind: 'failover', sinceMs: at(1_000), untilMs: null }])
})

test('a failed start is the cause of the failover that follows a clean stop', () => {
  const former: Log = [...PRIMARY, [1_029, STOPPING], [1_029.5, 'data directory "/pg" has invalid permissions']]
  const [episode] = episodesIn(former, TAKES_OVER)
  expect([episode?.kind, rootCauseOf(episode?.diagnosis)?.kind]).toEqual(['failover', 'no-permission'])
})

test('a crash that nobody saw end has only an upper bound', () => {
  expect(episodesIn([...PRIMARY, [900, STARTING], [900, RECOVERING], [901, READY]])).toMatchObject([
    { kind: 'outage', bounds: { afterMs: at(-49), beforeMs: at(906), provenMs: 0 }, mayLoseWrites: true },
  ])
})

test('two failovers are two episodes, although the first primary leads again', () => {
  const episodes = episodesIn([...REWINDS, [2_000, CLOSED], [2_030, PROMOTED]], TAKES_OVER)
  expect(episodes.map(({ failovers }) => failovers.map(({ to }) => to.name))).toEqual([['n2'], ['n1']])
})

test('without logs, the polls show a failover, and the engine dates it', () => {
  const episodesWith = (rest = {}) =>
    findEpisodes(
      evidenceOf({
        n1: { before: poll('n1', 0, 'primary'), after: poll('n1', END, 'down') },
        n2: { before: poll('n2', 0, 'standby'), after: poll('n2', END, 'primary', rest) },
      }),
    )
  expect(episodesWith()).toMatchObject([{ kind: 'failover', sinceMs: null, bounds: { provenMs: 0 } }])
  expect(episodesWith({ promotions: [{ memberId: 'n2', atMs: at(70) }] })).toMatchObject([{ sinceMs: at(70) }])
})

test('without its own log or an earlier poll, a peer that had just lost the member shows its restart', () => {
  const n1 = { after: poll('n1', END, 'primary', { startedAtMs: at(50) }) }
  const episodesWith = (...lines: Log) => findEpisodes(evidenceOf({ n1, n2: { log: [...STANDBY, ...lines] } }))
  expect(episodesWith([45, CLOSED])).toMatchObject([{ kind: 'restart', members: [{ name: 'n1' }] }])
  expect(episodesWith()).toEqual([])
})

test('without logs, a new start time shows a restart', () => {
  const n1 = { before: poll('n1', 0, 'primary'), after: poll('n1', END, 'primary', { startedAtMs: at(50) }) }
  expect(findEpisodes(evidenceOf({ n1 }))).toMatchObject([{ kind: 'restart', sinceMs: at(50) }])
})

test('a fault is dated from its line only while it lasts, and only for alerts that it explains', () => {
  const paused: Log = [...STANDBY, [700, 'hot standby is not possible because of insufficient parameter settings']]
  const onsetOf = (log: Log, code: string) =>
    findOnsets(evidenceOf({ n2: { log } }))[0]?.explain({ codes: [code], nodeIds: ['n2'] })?.sinceMs
  expect(onsetOf(paused, 'postgres.setting-too-low')).toBe(at(700))
  expect(onsetOf(paused, 'high-latency')).toBeUndefined()
  expect(onsetOf([...paused, [800, READY_TO_READ]], 'postgres.setting-too-low')).toBeUndefined()
})

test('the clean restart just before a lasting fault is not its cause', () => {
  const n1: Log = [...PRIMARY, [699, STOPPING], [699.5, STARTING], [699.7, READY]]
  const n2: Log = [...STANDBY, [700, 'hot standby is not possible because of insufficient parameter settings']]
  const [onset] = findOnsets(evidenceOf({ n1: { log: n1 }, n2: { log: n2 } }))
  expect(onset?.explain({ codes: ['postgres.setting-too-low'], nodeIds: [] })?.sinceMs).toBe(at(700))
})

test('a manual change of primary passes for a switchover only if the former primary took part', () => {
  const after = (nodeId: string, role: 'primary' | 'standby') => {
    const polled = poll(nodeId, END, role)
    return {
      ...polled,
      groups: polled.groups.map((each) => ({ ...each, failover: 'manual' as const, leaderId: 'n2' })),
    }
  }
  const episodesWith = (log: Log) =>
    findEpisodes(
      evidenceOf({
        n1: { log, before: poll('n1', 0, 'primary'), after: after('n1', 'standby') },
        n2: { log: [...STANDBY, [500, PROMOTED]], before: poll('n2', 0, 'standby'), after: after('n2', 'primary') },
      }),
    )
  expect(episodesWith([])).toMatchObject([{ kind: 'failover', mayLoseWrites: true }])
  const stoppedAt = (second: number): Log => [...PRIMARY, [second, STOPPING], [510, STARTING], [511, READY_TO_READ]]
  const followsAt = (second: number): Log => [...PRIMARY, [second, 'started streaming WAL']]
  const kindsIn = (...logs: Log[]) => logs.flatMap(episodesWith).map(({ kind }) => kind)
  expect(kindsIn(PRIMARY, stoppedAt(505), followsAt(600))).toEqual(['failover', 'failover', 'failover'])
  expect(kindsIn(stoppedAt(495), followsAt(502))).toEqual(['switchover', 'switchover'])
})

test('a promotion by hand beside a primary that runs on is no failover', () => {
  const leading = (nodeId: string, failover: 'manual' | 'automatic') => {
    const polled = poll(nodeId, END, 'primary')
    return { ...polled, groups: polled.groups.map((each) => ({ ...each, failover })) }
  }
  const failoversWith = (log: Log, failover: 'manual' | 'automatic') =>
    findEpisodes(
      evidenceOf({
        n1: { log, before: poll('n1', 0, 'primary'), after: leading('n1', failover) },
        n2: { log: [...STANDBY, [1, 'started streaming WAL'], [500, PROMOTED]], after: leading('n2', failover) },
      }),
    ).flatMap(({ failovers }) => failovers.map(({ to }) => to.name))
  expect(failoversWith(PRIMARY, 'manual')).toEqual([])
  expect(failoversWith(PRIMARY, 'automatic')).toEqual(['n2'])
  expect(failoversWith([...PRIMARY, [600, STARTING], [600, RECOVERING], [601, READY]], 'manual')).toEqual(['n2'])
})

test('a primary whose log ends is down if its standby is refused from then on', () => {
  const closed: Log = [...STANDBY, [900, CLOSED]]
  const refused: Log = [...closed, [901, 'could not connect to the primary server: Connection refused']]
  expect(episodesIn(PRIMARY, refused)).toMatchObject([{ kind: 'outage', sinceMs: at(900), writes: 'stopped' }])
  expect(episodesIn(PRIMARY, closed)).toEqual([])
  expect(episodesIn(PRIMARY, [...refused, [905, 'started streaming WAL from primary at 0/3000000']])).toEqual([])
})

test('a primary that restarts empty has wiped the replicas that copy it', () => {
  const ready = 'Ready to accept connections'
  const replica: Log = [
    [500, 'Connection with master lost.'],
    [507, 'MASTER <-> REPLICA sync: Flushing old data'],
  ]
  const wipedBy = (start: Log) => {
    const log: Log = [
      [10, ready],
      [500, 'User requested shutdown...'],
      [501, 'oO0OoO0OoO0Oo Redis is starting'],
      ...start,
      [502, ready],
      [507, 'Synchronization with replica n2:6379 succeeded'],
    ]
    return findEpisodes({ ...evidenceOf({ n1: { log }, n2: { log: replica } }), table: REDIS })[0]?.wipedBy?.name
  }
  expect(wipedBy([])).toBe('n1')
  expect(wipedBy([[501, 'DB loaded from disk: 0.1 seconds']])).toBeUndefined()
  expect(wipedBy([[501, 'Connecting to MASTER n3:6379']])).toBeUndefined()
})
