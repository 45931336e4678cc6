import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { MemberConnection } from '../../connection/member-connection'
import { ReadOnlyError } from '../../connection/read-only'
import { connectToMockMember } from '../../polling/replay.fixture'
import { connect, storeEndpoints } from '.'
import { censusOf } from './census'
import { KafkaClient } from './client'
import { API, type ApiName } from './codec'
import { observer, recorded, replay, type Recording } from './recorded.fixture'

/** Observes a recording for a few seconds. The test may then change it, and let more time pass. */
async function watch(recording: Recording) {
  const sent: number[] = []
  const { cluster, see } = observer({ endpoints: [...recording.endpoints], tls: null, auth: null })
  onTestFinished(replay(recording, (apiKey) => sent.push(apiKey)))
  onTestFinished(() => cluster.close())
  const after = async (seconds: number, eachSecond?: () => void) => {
    for (let passed = 0; passed < seconds; passed++) {
      eachSecond?.()
      await Promise.all([cluster.observeAll(), vi.advanceTimersByTimeAsync(1_000)])
    }
    return see()
  }
  const first = await after(6)
  const endpointOf = (id: string): string => cluster.expected.find((each) => each.id === id)?.endpoint ?? ''
  /** Replaces a node's responses of one kind. Both are hexadecimal. */
  const edit = (id: string, name: ApiName, change: (response: string, request: string) => string): void => {
    const responses = recording.responses[endpointOf(id)] ?? {}
    for (const [request, response] of Object.entries(responses))
      if (Number.parseInt(request.slice(0, 4), 16) === API[name].apiKey) responses[request] = change(response, request)
  }
  /** Sets tag 1 of ApiVersions. */
  const advance = (...ids: string[]): void => {
    const offset = Math.round(10_000 + performance.now())
      .toString(16)
      .padStart(16, '0')
    for (const id of ids) edit(id, 'API_VERSIONS', (each) => each.replace(/01080{8}.{8}02/, `0108${offset}02`))
  }
  return { first, after, sent, edit, advance, kill: (id: string) => delete recording.responses[endpointOf(id)] }
}

const withLongerLogs = (response: string, request: string): string =>
  request.includes('fffffffe') ? response.replaceAll(/(f{16}0{13})0/g, '$1a') : response

describe('recorded clusters of one controller and two brokers', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  test.for([
    ['3', '3.9'],
    ['4', '4.4'],
  ])('Kafka %s is found from one address', async ([series, version]) => {
    const { moment, groups, writes } = (await watch(recorded(`${series}-healthy`))).first
    expect(moment.observations).toMatchObject([
      { name: 'broker-2', version, location: { rack: 'rack-2' } },
      { name: 'broker-3', version, location: { rack: 'rack-3' } },
      { name: 'controller-1', version },
    ])
    expect(writes).toBe('accepted')
    // `single` has one replica and a minimum of two.
    expect(Object.fromEntries(groups.map(({ groupId, margin }) => [groupId, margin.canLose]))).toEqual({
      __cluster_metadata: 0,
      'orders-0': 0,
      'orders-1': 0,
      'relaxed-0': 1,
      'single-0': 0,
    })
  })

  test.for([
    ['4-dead-broker', 'partial', /offline \(single-0\).*below the minimum ISR \(orders-0, orders-1\)/],
    ['3-dead-broker', 'partial', /offline \(single-0\).*broker-3/],
    ['4-no-controller', 'partial', /cannot reach an active controller/],
    ['4-inside', 'accepted', /correct advertised\.listeners/],
    ['4-hidden', 'unknown', /2 of 4 partitions is unknown/],
    ['3-no-acls', 'unknown', /ACLs hide topics/],
    ['3-zookeeper', 'accepted', /2 partitions.*ZooKeeper/],
  ] as const)('%s', async ([name, writes, text]) => {
    const { first } = await watch(recorded(name))
    expect([first.writes, first.text]).toEqual([writes, expect.stringMatching(text)])
  })

  test.for([
    ['3.6', '000e', 'partial'],
    ['an unknown version', '0000', 'unknown'],
  ] as const)('a topic with fewer replicas than its minimum on %s', async ([, level, writes]) => {
    const { edit, after, advance } = await watch(recorded('3-healthy'))
    const feature = new RegExp(`(?<=${Buffer.from('metadata.version').toString('hex')}0001)0015`)
    // Produce is the first request listed.
    for (const id of '23')
      edit(id, 'API_VERSIONS', (each) => each.replace('00000000000b', '000000000009').replace(feature, level))
    const seen = await after(4, () => advance('2', '3'))
    expect([seen.writes, seen.codes]).toEqual([writes, expect.arrayContaining(['kafka.too-few-replicas'])])
  })

  test('Redpanda is observed as untested', async () => {
    const recording = recorded('3-healthy')
    const stop = replay(recording)
    const member = connect(recording.endpoints[0] ?? '', { tls: null, auth: null, tunnel: null })
    const [kafka] = await Promise.all([member.poll(5_000, []), vi.advanceTimersByTimeAsync(2_000)])
    member.close()
    stop()
    const id = (kafka.ok && kafka.response.clusterId) || ''
    const hex = (text: string): string => Buffer.from(text).toString('hex')
    const responses = JSON.stringify(recording.responses).replaceAll(hex(id), hex('redpanda.'.padEnd(id.length, '0')))
    const { first, edit, after, advance } = await watch({ ...recording, responses: JSON.parse(responses) })
    expect(first).toMatchObject({ state: 'quorate', writes: 'accepted', margin: { canLose: null } })
    expect(first.text).toContain('This is Redpanda, which Quorate has not been tested with.')
    expect(first.text).not.toMatch(/can lose|cannot lose/i)
    // It has no such setting.
    for (const broker of '23')
      edit(broker, 'DESCRIBE_CONFIGS', (each) => each.replaceAll(hex('min.insync'), hex('any.others')))
    expect((await after(70, () => advance('2', '3'))).codes).not.toContain('kafka.missing-acls')
  })

  test('hidden partitions are not counted as none', async () => {
    const [broker] = (await watch(recorded('3-no-acls'))).first.moment.observations
    expect(broker?.metrics).not.toHaveProperty(['kafka.offline'])
  })

  test('a load balancer only leads to the brokers', async () => {
    const recording = recorded('4-balancer')
    const { expected } = (await watch(recording)).first.moment
    expect(expected.filter(({ endpoint }) => !recording.endpoints.includes(endpoint))).toHaveLength(3)
  })

  test('a broker that was dead before the first look has its rack', async () => {
    const { observations } = (await watch(recorded('4-dead-broker'))).first.moment
    expect(observations[1]).toMatchObject({ reachability: 'refused', location: { rack: 'rack-3' } })
  })

  test('the address of ZooKeeper is read without its chroot, and it limits the margin', async () => {
    const { moment } = (await watch(recorded('3-zookeeper'))).first
    const dependency = { clusterId: 'z', name: 'Store', writes: 'accepted', canLose: 0 } as const
    const observations = moment.observations.map((each) => ({ ...each, dependency }))
    const { margin, sentence } = derive({ ...moment, observations }, moment.atMs, DEFAULT_THRESHOLDS)
    expect([margin.canLose, renderMessage(sentence)]).toEqual([
      0,
      expect.stringMatching(/can lose 1.*Store.*would prevent failovers/),
    ])
    expect(observations.flatMap(storeEndpoints)[0]).toMatch(/^127\.0\.0\.1:\d+$/)
  })

  test('one broker sends the partitions, and one that falls behind is named', async () => {
    const { after, advance, sent } = await watch(recorded('4-healthy'))
    await after(1, () => advance('2', '3'))
    sent.length = 0
    expect((await after(5, () => advance('2', '3'))).codes).toEqual([])
    expect(sent.filter((key) => key === API.METADATA.apiKey)).toHaveLength(5)
    expect((await after(6, () => advance('3'))).issues).toMatchObject([{ code: 'kafka.stale-metadata', nodeId: '2' }])
    expect((await after(1, () => advance('2', '3'))).codes).toEqual([])
  })

  test('a fenced broker that still runs is shown with its own view, and with the writes that hang there', async () => {
    const [before, later] = [recorded('4-healthy'), recorded('4-dead-broker')]
    // Only the first broker was asked for the partitions.
    for (const [endpoint, own] of Object.entries(before.responses))
      later.responses[endpoint] ??= { ...before.responses[before.endpoints[0] ?? ''], ...own }
    const { first, after, edit } = await watch(later)
    const { codes, writes, disagreements } = first
    expect([writes, codes]).toEqual(['partial', expect.arrayContaining(['kafka.fenced'])])
    expect(disagreements.map(({ about }) => about)).toContain('members')
    edit('3', 'LIST_OFFSETS', withLongerLogs)
    for (const seconds of [1, 29]) expect((await after(seconds)).codes).toContain('kafka.deposed-leader')
    expect((await after(5)).codes).not.toContain('kafka.deposed-leader')
  })

  test('the quorum is lost only if the metadata stands still too, and a dead broker then stops writes', async () => {
    const { after, advance, edit, kill } = await watch(recorded('4-healthy'))
    for (const id of ['2', '3']) edit(id, 'DESCRIBE_QUORUM', () => '')
    expect((await after(8, () => advance('2', '3'))).text).toMatch(/^Writes go on\..*controller quorum is unknown/)
    expect((await after(6)).text).toMatch(/^Writes go on\..*controller quorum is lost/)
    kill('3')
    expect((await after(2)).writes).toBe('refused')
  })

  test("a controller's closed listener is no failure while it leads", async () => {
    const { after, advance, kill } = await watch(recorded('4-healthy'))
    kill('1')
    // Its last fetch proves nothing yet.
    expect((await after(2, () => advance('2', '3'))).codes).toContain('node-failed')
    expect(await after(2, () => advance('2', '3'))).toMatchObject({ state: 'quorate', codes: [] })
  })

  test('a high watermark that rests behind the log end stops writes', async () => {
    const { after, edit } = await watch(recorded('4-healthy'))
    edit('2', 'LIST_OFFSETS', withLongerLogs)
    expect((await after(3)).writes).toBe('accepted')
    expect(await after(4)).toMatchObject({
      writes: 'partial',
      text: expect.stringMatching(/are hanging on broker-2, for example to orders-0/),
    })
  })

  test('a hosted service without DescribeQuorum shows its partitions', async () => {
    const recording = JSON.parse(JSON.stringify(recorded('4-healthy')).replaceAll('003700000002', '7fff00000002'))
    const { first } = await watch(recording)
    expect([first.moment.expected.length, first.text]).toEqual([
      2,
      expect.stringMatching(/^Writes go on\..*controllers are hidden/),
    ])
  })

  test('polls cannot send what changes a cluster', async () => {
    const recording = recorded('4-healthy')
    onTestFinished(replay(recording))
    const client = new KafkaClient(
      new MemberConnection(recording.endpoints[0] ?? '', { tls: null, auth: null, tunnel: null }),
    )
    for (const name of ['FIND_COORDINATOR', 'JOIN_GROUP', 'ELECT_LEADERS', 'PRODUCE'] as const)
      await expect(client.send(name, {} as never)).rejects.toThrow(ReadOnlyError)
    // The recorded request forbids it, and any other would hang.
    expect((await client.send('METADATA', { topics: null, allowTopicAutoCreation: true })).topics).toHaveLength(3)
  })
})

test.for([
  ['7fffffff00000001', /larger than 32/],
  ['0000000400000009', /does not match any request/],
  ['0000000b000000010000ffffffff07', /list in it is too long/],
  ['00000006000000010000', /incomplete/],
  ['0000000a00000001002300000000', /older than 2\.4/],
  ['15030300020250', /expects TLS/],
] as const)('the response %s is an error', async ([bytes, message]) => {
  const member = await connectToMockMember(connect, onTestFinished, (_request, socket) => socket.write(bytes, 'hex'))
  expect(await member.poll(30_000, [])).toMatchObject({ connectionError: { message: expect.stringMatching(message) } })
})

test('the sample of a large cluster covers every leader, and each under-replicated partition', () => {
  const { brokers } = censusOf(
    Array.from({ length: 12_000 }, (_, index) => {
      const leaderId = String(index % 30)
      const replicas = index < 100 ? [leaderId, 'slow'] : [leaderId]
      return {
        groupId: `t-${index}`,
        topic: 't',
        index,
        leaderId,
        epoch: 0,
        replicas,
        inSync: [leaderId],
        offline: [],
        minimum: 1,
      }
    }),
  )
  for (const [id, { sampled }] of brokers)
    expect(sampled.length).toSatisfy((count: number) => (id === 'slow' ? count === 100 : count > 50 && count < 80))
})
