import { expect, test } from 'vitest'
import { replayCluster, type ResponsesByEndpoint } from '../../polling/replay.fixture'
import { conf, DYNAMIC, mntr, srvr, STATIC } from './responses.fixture'
import { ZOOKEEPER } from './description'
import { nextSample, EMPTY_SAMPLE } from './mntr-samples'
import { buildMemberResponse, buildResponseWithoutConfiguration } from './observation'
import { parseConf, parseEnsemble, parseMntr, parseSrvr } from './four-letter-words'

function server(
  id: number | string,
  mode: string,
  zxid = '0x100000002',
  { membership = DYNAMIC, monitor = '', earlier = '', isSecure = false } = {},
): ResponsesByEndpoint[string] {
  const status = parseSrvr(srvr(mode, zxid))
  const monitored = nextSample(nextSample(EMPTY_SAMPLE, earlier, status.metrics, 0), monitor, status.metrics, 2_000)
  return (endpoint, known) =>
    buildMemberResponse(
      { endpoint, known, isSecure, rttMs: 1 },
      {
        status,
        configuration: mode === 'standalone' ? null : parseConf(conf(id, membership)),
        monitored,
        deniedCommands: [],
        certificateEndsAtMs: Infinity,
      },
    )
}
const looking: ResponsesByEndpoint[string] = (endpoint, known) =>
  buildResponseWithoutConfiguration({ endpoint, known, isSecure: false, rttMs: 1 }, null)
const ensemble = (options = {}, port = 2181): ResponsesByEndpoint => ({
  [`zk1:${port}`]: server(1, 'follower', undefined, options),
  [`zk2:${port}`]: server(2, 'follower', undefined, options),
  [`zk3:${port}`]: server(3, 'leader', undefined, options),
})
const WELL = 'Writes go on. server.3 is the leader (epoch 1). 3 of 3 voters agree; can lose 1.'

test.each([
  ['dynamic', DYNAMIC],
  ['static', STATIC],
])('one address leads to all servers of a %s configuration, and they stay known', async (_kind, membership) => {
  const look = replayCluster(ZOOKEEPER, 'zk1:2181')
  expect(await look(ensemble({ membership }))).toMatchObject({ text: WELL, codes: [] })
  const { 'zk2:2181': _dead, ...others } = ensemble({ membership })
  expect(await look(others)).toMatchObject({
    text: 'Writes go on. server.3 is the leader (epoch 1). server.2 is refusing connections; losing one more stops writes.',
    codes: ['node-failed'],
  })
})

test('a guessed port that leads nowhere is not taken for a dead server', async () => {
  expect(
    await replayCluster(
      ZOOKEEPER,
      'zk1:2181',
    )({ 'zk1:2181': server(1, 'follower', undefined, { membership: STATIC }) }),
  ).toMatchObject({ state: 'unknown' })
})

test('with TLS the plain ports of the configuration are not asked', async () => {
  expect((await replayCluster(ZOOKEEPER, 'zk1:2281')(ensemble({ isSecure: true }, 2281))).text).toBe(WELL)
})

test('after an election the followers are still at a zxid of the old epoch: they agree, and their lag is not 4 billion', async () => {
  const seen = await replayCluster(
    ZOOKEEPER,
    'zk1:2181',
  )({
    'zk1:2181': server(1, 'follower', '0x200000006'),
    'zk2:2181': server(2, 'leader', '0x300000000'),
    'zk3:2181': server(3, 'follower', '0x200000006'),
  })
  expect(seen).toMatchObject({
    text: 'Writes go on. server.2 is the leader (epoch 3). 3 of 3 voters agree; can lose 1.',
    codes: [],
    lag: [{ entries: { unknown: 'not-supported' } }, { entries: { unknown: 'not-supported' } }],
  })
})

test('zxids and ids beyond 2^53 stay exact', async () => {
  const membership = DYNAMIC.replace('server.3', 'server.9007199254740993')
  const at = (id: string, mode: string, counter: string) => server(id, mode, `0x7ffffff1${counter}`, { membership })
  const seen = await replayCluster(
    ZOOKEEPER,
    'zk1:2181',
  )({
    'zk1:2181': at('1', 'follower', 'fffffffe'),
    'zk2:2181': at('2', 'follower', 'ffffffff'),
    'zk3:2181': at('9007199254740993', 'leader', 'ffffffff'),
  })
  expect(seen).toMatchObject({
    leader: { value: '9007199254740993' },
    fence: { value: { value: 0x7ffffff1n } },
    lag: [{ entries: 1n }, { entries: 0n }],
  })
})

test('a hung follower is one issue, and the leader counts it out', async () => {
  const seen = await replayCluster(
    ZOOKEEPER,
    'zk1:2181',
  )({ 'zk1:2181': server(1, 'follower'), 'zk3:2181': server(3, 'leader', undefined, { monitor: mntr(1) }) })
  expect(seen.codes).toEqual(['node-failed'])
  expect(seen.moment.observations.at(-1)).toMatchObject({
    extras: { syncedFollowers: 1 },
    storage: { usedBytes: 182n },
    vitals: { 'open-files': 46 },
  })
})

test('a server without a quorum answers, and knows no leader', async () => {
  const look = replayCluster(ZOOKEEPER, 'zk1:2181')
  await look(ensemble())
  expect(await look({ ...ensemble(), 'zk2:2181': looking })).toMatchObject({
    text: 'Writes go on. server.3 is the leader (epoch 1). server.2 is not following the leader; losing one more stops writes.',
    codes: ['members-disagree'],
  })
  expect((await look({ 'zk1:2181': looking })).text).toBe(
    'Writes have stopped. 1 of 3 voters is responding. server.2 and server.3 are refusing connections.',
  )
})

test('at first sight such a server stands under its address, or is the member on its host', async () => {
  expect(await replayCluster(ZOOKEEPER, 'zk1:2181', 'zk2:2181', 'zk3:2181')({ 'zk1:2181': looking })).toMatchObject({
    state: 'no-quorum',
    margin: { answering: 1, voters: 3 },
  })
  expect(
    (await replayCluster(ZOOKEEPER, 'zk1:2181')({ ...ensemble({ membership: STATIC }), 'zk2:2181': looking })).moment
      .observations[1],
  ).toMatchObject({ name: 'server.2', reachability: 'ok' })
})

test('an observer does not vote', async () => {
  const membership = DYNAMIC.replace(
    'version',
    'server.4=[::1]:2888:3888|zk4:2888:3888:observer;[0:0:0:0:0:0:0:0]:2184\nversion',
  )
  const seen = await replayCluster(
    ZOOKEEPER,
    'zk1:2181',
  )({ ...ensemble({ membership }), '[::1]:2184': server(4, 'observer', undefined, { membership }) })
  expect([seen.text, seen.topology.nodes[3]]).toMatchObject([
    `${WELL} server.4 is an observer, and does not vote.`,
    { role: 'observer', voter: false },
  ])
})

test('a server that comes back standalone is no second leader', async () => {
  const look = replayCluster(ZOOKEEPER, 'zk1:2181')
  await look(ensemble())
  expect((await look({ ...ensemble(), 'zk2:2181': server(2, 'standalone') })).moment.observations[1]?.reason).toContain(
    'belongs to another cluster (standalone at zk2:2181',
  )
})

test('published limits hold', async () => {
  const seen = await replayCluster(
    ZOOKEEPER,
    'zk1:2181',
  )({
    ...ensemble(),
    'zk3:2181': server(3, 'leader', undefined, { monitor: mntr(2).replace('\t182', '\t2147483648') }),
  })
  expect(seen.told).toEqual(['The znodes on server.3 hold 2 GiB; the limit is 1 GiB.'])
})

test('no part of an answer passes for the whole', () => {
  const whole = srvr('follower', '0x100000002')
  for (let length = 0; length < whole.length; length += 1) expect(() => parseSrvr(whole.slice(0, length))).toThrow()
  for (let length = 0; length <= DYNAMIC.indexOf('version=') + 'version='.length; length += 1)
    expect(() => parseEnsemble(DYNAMIC.slice(0, length))).toThrow()
  expect(parseMntr('zk_watch_count\t12', ['watch_count']).size).toBe(0)
})

const withLeader = (options: Parameters<typeof server>[3]) =>
  replayCluster(ZOOKEEPER, 'zk1:2181')({ ...ensemble(), 'zk3:2181': server(3, 'leader', undefined, options) })
const quota = (
  kind: string,
  usage: number,
  errors = 0,
): string => `${mntr(2)}zk_shop_quota_${kind}_limit_per_namespace\t100
zk_shop_quota_${kind}_usage_per_namespace\t${usage}
${errors > 0 ? `zk_shop_quota_exceeded_error_per_namespace\t${errors}\n` : ''}`

test.each([
  ['has room', quota('count', 99), quota('count', 99), 'accepted'],
  ['is soft and exceeded', quota('count', 101), quota('count', 101), 'accepted'],
  ['refused a write long ago', quota('bytes', 90, 1), quota('bytes', 90, 1), 'accepted'],
  ['is used up', quota('count', 100), quota('count', 100), 'unknown'],
  ['has just refused its first write', quota('bytes', 90), quota('bytes', 90, 1), 'partial'],
  ['was lowered below the usage', quota('count', 101, 1), quota('count', 101, 1), 'partial'],
])('a quota that %s', async (_, earlier, monitor, writes) => {
  expect(await withLeader({ earlier, monitor })).toMatchObject({
    writes,
    codes: writes === 'accepted' ? [] : [`zookeeper.quota-${writes === 'partial' ? 'exceeded' : 'reached'}`],
  })
})

test('a leader that throttles, or takes seconds to commit, puts writes in doubt', async () => {
  const throttled = (count: number): string => `${mntr(2)}zk_throttled_ops\t${count}\n`
  expect(await withLeader({ earlier: throttled(3), monitor: throttled(3) })).toMatchObject({ writes: 'accepted' })
  expect(await withLeader({ earlier: throttled(3), monitor: throttled(4) })).toMatchObject({
    writes: 'unknown',
    codes: ['zookeeper.throttled'],
  })
  const acknowledged = (count: number, ms: number): string =>
    `${mntr(2)}zk_cnt_quorum_ack_latency\t${count}\nzk_sum_quorum_ack_latency\t${ms}\n`
  const earlier = acknowledged(1, 9_000)
  expect(await withLeader({ earlier, monitor: acknowledged(100, 15_000) })).toMatchObject({ writes: 'accepted' })
  expect(await withLeader({ earlier, monitor: acknowledged(3, 15_000) })).toMatchObject({
    writes: 'unknown',
    codes: ['zookeeper.slow-commits'],
  })
})

test('the leader shows which followers it is in touch with', async () => {
  const sent = (synced: number, first: number, second: number): string =>
    `${mntr(synced)}zk_cnt_1_learner_handler_qp_size\t${first}\nzk_cnt_2_learner_handler_qp_size\t${second}\n`
  const peersAfter = async (monitor: string) =>
    (await withLeader({ earlier: sent(2, 4, 4), monitor })).moment.observations[2]?.peerStatus
  expect(await peersAfter(sent(2, 4, 4))).toEqual({ 1: 'up', 2: 'up' })
  expect(await peersAfter(sent(1, 4, 8))).toEqual({ 1: 'down', 2: 'up' })
  expect(await peersAfter(sent(1, 6, 8))).toEqual({})
  expect(await peersAfter('')).toEqual({})
})

test('a follower whose data has diverged does not count', async () => {
  const monitor = 'zk_digest_mismatches_count\t1\n'
  expect(
    await replayCluster(
      ZOOKEEPER,
      'zk1:2181',
    )({ ...ensemble(), 'zk1:2181': server(1, 'follower', undefined, { monitor }) }),
  ).toMatchObject({ margin: { canLose: 0 } })
})

test('weights decide the margin and the quorum, and a server of weight 0 is no voter', async () => {
  const membership = DYNAMIC.replace('version', 'group.1=1:2:3\nweight.1=0\nweight.2=1\nweight.3=2\nversion')
  const look = replayCluster(ZOOKEEPER, 'zk1:2181')
  const whole = await look(ensemble({ membership }))
  expect(whole).toMatchObject({
    state: 'quorate',
    margin: { voters: 2, canLose: 0 },
    text: expect.stringContaining('server.1 has weight 0') as string,
  })
  expect(await look({ 'zk3:2181': server(3, 'leader', undefined, { membership }) })).toMatchObject({
    writes: 'accepted',
  })
  expect(await look({ 'zk1:2181': looking, 'zk2:2181': looking })).toMatchObject({ writes: 'refused' })
})

test('one server that serves no requests proves no outage of an ensemble that was never seen', async () => {
  expect(await replayCluster(ZOOKEEPER, 'zk1:2181')({ 'zk1:2181': looking })).toMatchObject({ writes: 'unknown' })
})

test('a server in read-only mode takes no writes', async () => {
  const seen = await replayCluster(ZOOKEEPER, 'zk1:2181')({ 'zk1:2181': server(1, 'read-only') })
  expect(seen).toMatchObject({ writes: 'refused', codes: expect.arrayContaining(['zookeeper.read-only']) as string[] })
})
