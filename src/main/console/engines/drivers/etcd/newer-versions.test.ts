import { describe, expect, onTestFinished, test } from 'vitest'
import { messagesOfRules, type Target } from '#contract/engines'
import { unknown } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { ObservedCluster } from '../../polling/observed-cluster'
import { runConnectionTest } from '../../attach/connection-test'
import { ETCD } from './description'
import { MOCK_LOGIN, mockEtcd } from './mock.fixture'

const ENGINE = { ...ETCD, driver: () => import('./index') }
const WORDS = messagesOfRules(ETCD.rules, 'en')
const THRESHOLDS = {
  ...DEFAULT_THRESHOLDS,
  staleAfterMs: 60_000,
  engineRules: Object.fromEntries(ETCD.rules.map((rule) => [rule.code, rule])),
}
const WELL = /^Writes go on\. n1 is the leader.* 3 of 3 voters agree; can lose 1\./

type Mock = Awaited<ReturnType<typeof mockEtcd>>
const started = (given?: Parameters<typeof mockEtcd>[1]): Promise<Mock> => mockEtcd(onTestFinished, given)
const targetOf = ({ members }: Mock, change: Partial<Target> = {}): Target => ({
  endpoints: members.slice(0, 3).map(({ endpoint }) => endpoint),
  tls: null,
  auth: MOCK_LOGIN,
  ...change,
})

/** Returns the function that takes a single look. */
function observer(target: Target) {
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine: ENGINE,
    target,
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: Date.now,
    timeoutMs: 30_000,
  })
  onTestFinished(() => {
    cluster.close()
  })
  return async () => {
    await cluster.discover()
    const { observations } = cluster.moment()
    const derivation = derive(cluster.moment(), Date.now(), THRESHOLDS)
    const issues = derivation.issues.filter(({ code }) => code.startsWith('etcd.'))
    return {
      ...derivation,
      observations,
      text: renderMessage(derivation.sentence, WORDS),
      codes: [...new Set(issues.map(({ code }) => code))],
      told: issues.map(({ sentence }) => renderMessage(sentence, WORDS)).join(' '),
    }
  }
}

describe('where Status takes the role root', () => {
  test.each([false, true])('the pages stand in for it (without /debug/vars: %s)', async (lacksDebugVars) => {
    const seen = await observer(targetOf(await started({ version: '3.6.11', lacksDebugVars })))()
    expect(seen).toMatchObject({
      writes: 'accepted',
      text: expect.stringMatching(WELL) as string,
      codes: ['etcd.status-denied'],
    })
    expect(seen.told).toContain(
      'The login is accepted, but this version of etcd shows its status only to the root role',
    )
    expect(seen.observations[0]?.version).toBe('3.6.11')
  })

  test('an alarm is read from /health', async () => {
    expect(await observer(targetOf(await started({ version: '3.6.11', alarm: 'NOSPACE' })))()).toMatchObject({
      writes: 'refused',
    })
  })

  test('without the pages, the probe asks for root or an upgrade', async () => {
    const probed = await runConnectionTest(
      ENGINE,
      targetOf(await started({ version: '3.6.11', isGrpcOnly: true })),
      Date.now,
      null,
    )
    expect(probed).toMatchObject({
      value: {
        failure: {
          code: 'no-rights',
          message: expect.stringContaining('accepts the login') as string,
          hint: expect.stringContaining('3.6.12') as string,
        },
      },
    })
  })
})

describe('where Status takes a token', () => {
  function loseQuorum({ state, members }: Mock): void {
    state.leader = 0
    state.tokens.clear()
    for (const member of members.slice(1)) member.stop()
  }

  test('at a first look, the last member is alive and has no quorum', async () => {
    const mock = await started()
    loseQuorum(mock)
    const seen = await observer(targetOf(mock))()
    expect(seen).toMatchObject({ state: 'no-quorum', writes: 'refused', margin: { answering: 1, voters: 3 } })
    expect(seen.told).toContain('there is no quorum')
    expect(await runConnectionTest(ENGINE, targetOf(mock), Date.now, null)).toMatchObject({ value: { failure: null } })
  })

  test('a token that ends during the outage changes nothing', async () => {
    const mock = await started()
    const look = observer(targetOf(mock))
    expect((await look()).text).toMatch(WELL)
    loseQuorum(mock)
    const seen = await look()
    expect(seen).toMatchObject({ state: 'no-quorum', codes: ['etcd.no-token'] })
    expect(seen.observations[0]).toMatchObject({ name: 'n1', reachability: 'ok' })
  })

  test('a learner is asked with the token of a voter', async () => {
    const seen = await observer(targetOf(await started({ hasLearner: true })))()
    expect(seen.text).toMatch(WELL)
    expect(seen.observations[3]).toMatchObject({
      reachability: 'ok',
      groups: [{ role: 'learner' }],
      readings: [{ rule: 'etcd.learner' }],
    })
  })

  test('a learner alone names no members, and so no outage', async () => {
    const mock = await started({ hasLearner: true })
    const seen = await observer(targetOf(mock, { endpoints: [mock.members[3]?.endpoint ?? ''] }))()
    expect(seen).toMatchObject({
      writes: 'unknown',
      codes: expect.arrayContaining(['etcd.members-unknown']) as string[],
    })
  })

  test('without a login, or with a wrong one, the members ask for it', async () => {
    const mock = await started()
    for (const auth of [null, { ...MOCK_LOGIN, password: 'wrong' }]) {
      expect(await runConnectionTest(ENGINE, targetOf(mock, { auth }), Date.now, null)).toMatchObject({
        value: { failure: { code: 'auth-failed' } },
      })
    }
  })
})

describe('where the client port speaks only gRPC', () => {
  test('the missing metrics are explained', async () => {
    const seen = await observer(targetOf(await started({ isGrpcOnly: true })))()
    expect(seen).toMatchObject({ writes: 'accepted', codes: ['etcd.no-metrics'] })
    expect(seen.told).toContain('http-port')
  })

  test('each member finds its own among the ports of http-port', async () => {
    const mock = await started({ isGrpcOnly: true })
    const options = {
      'http-port': mock.members
        .map(({ httpPort }) => httpPort)
        .reverse()
        .join(),
    }
    const seen = await observer(targetOf(mock, { options }))()
    expect(seen).toMatchObject({ codes: [], lag: [{ entries: 0n, basis: 'leader-progress' }, { entries: 0n }] })
    expect(seen.observations.map(({ vitals }) => vitals?.['open-files'])).toEqual([10, 20, 30])
  })

  test.each([(mock: Mock) => String(mock.members[0]?.httpPort), () => 'nonsense', () => '99999'])(
    'the metrics of another member are not taken: %#',
    async (portOf) => {
      const mock = await started({ isGrpcOnly: true })
      const seen = await observer(targetOf(mock, { options: { 'http-port': portOf(mock) } }))()
      expect(seen.observations[1]?.vitals?.['open-files']).toEqual(unknown('not-reported'))
    },
  )
})

test('a leader with more than 5,000 entries to apply refuses writes', async () => {
  const seen = await observer(targetOf(await started({ committed: 5_010 })))()
  expect(seen).toMatchObject({ writes: 'refused', text: expect.stringContaining('too many requests') as string })
})
