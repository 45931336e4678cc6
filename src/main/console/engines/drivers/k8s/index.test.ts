import { afterEach, describe, expect, test, vi } from 'vitest'
import { targetOfDraft } from '#contract/attaching'
import { addressOf, messagesOfRules } from '#contract/engines'
import { present } from '#core/base'
import { DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { Kubernetes } from '#main/kubernetes'
import { MockApiServer, type MockObject } from '#main/kubernetes/mock.fixture'
import { draftFromAddress, parseAddress } from '../../attach/address'
import { loadEngineParsers, parsePastedInput } from '../../attach/parse-input'
import { engineOf, ENGINES } from '../../driver-table'
import { ObservedCluster } from '../../polling/observed-cluster'
import { tunnelsTo } from '../../ports'
import { LeaseTracker, type LeaseList } from './leases'
import { RULES } from './rules'

const engine = present(engineOf({ engine: 'k8s' }), 'it is in the table')
const THRESHOLDS = {
  ...DEFAULT_THRESHOLDS,
  staleAfterMs: 60_000,
  engineRules: Object.fromEntries(RULES.map((rule) => [rule.code, rule])),
}
/** As recorded from an API server that was cut off from its storage. */
const NOT_READY =
  '[+]ping ok\n[-]etcd failed: reason withheld\n[-]etcd-readiness failed: reason withheld\nreadyz check failed\n'

const leaseOf = (namespace: string, name: string, holder: string, ageMs = 0): MockObject => ({
  metadata: { name, namespace },
  spec: {
    holderIdentity: `${holder}_6f1c1f0e-5b7a-4c57-9f0b-0d8f6f1f2a3b`,
    leaseDurationSeconds: 60,
    renewTime: new Date(Date.now() - ageMs).toISOString(),
  },
})

const cleanUps: (() => void)[] = []
afterEach(() => cleanUps.splice(0).forEach((cleanUp) => cleanUp()))

async function controlPlane(announced?: readonly string[]) {
  const servers = [await MockApiServer.start(), await MockApiServer.start()] as const
  for (const mock of servers) {
    cleanUps.push(() => mock.close())
    mock.put('leases', leaseOf('kube-system', 'kube-scheduler', 'cp1'))
    const slice = { endpoints: [{ addresses: announced ?? [] }], ports: [{ port: servers[1].port }] }
    mock.put('endpointslices', { metadata: { namespace: 'default', name: 'kubernetes' }, ...slice })
  }
  const kubernetes = new Kubernetes({ mayRun: async () => false })
  const query = announced ? '' : `?servers=${servers.map(({ endpoint }) => endpoint).join(',')}`
  const draft = draftFromAddress(engine, present(parseAddress(`k8s://test${query}`, ENGINES), 'it has a scheme'))
  const target = { ...targetOfDraft(draft.ok ? draft.value : {}), kubeconfig: servers[0].kubeconfig() }
  const tunnels = tunnelsTo(target, { kubernetes, tunnels: () => expect.unreachable() })
  const options = {
    clusterId: 'c',
    engine,
    target,
    tls: null,
    tunnels,
    withheld: null,
    nowMs: Date.now,
    timeoutMs: 10_000,
  }
  const cluster = new ObservedCluster(options)
  cleanUps.push(() => (cluster.close(), kubernetes.close()))
  async function look() {
    await cluster.discover()
    const derivation = derive(cluster.moment(), Date.now(), THRESHOLDS)
    const sentence = renderMessage(derivation.sentence, messagesOfRules(RULES, 'en'))
    return { ...derivation, sentence, codes: derivation.issues.map(({ code }) => code).sort() }
  }
  return { servers, cluster, look }
}

test.each(['prod', 'admin@kubernetes', 'arn:aws:eks:eu-west-1:1:cluster/prod', ''])(
  'the address k8s://%s',
  async (context) => {
    const { draft } = parsePastedInput(`k8s://${context}`, await loadEngineParsers(ENGINES))
    expect([draft.engine, draft.options?.['context'] ?? '', draft.security]).toEqual(['k8s', context, undefined])
    expect(addressOf(engine, String(draft.endpoints), false)).toBe(`k8s://${context}`)
  },
)

test('each API server is a member, and the summary names the holders of the leases', async () => {
  const { look } = await controlPlane()
  expect(await look()).toMatchObject({
    state: 'quorate',
    codes: [],
    sentence: expect.stringMatching(
      /All 2 members are responding; can lose 1\. Leases: kube-scheduler → cp1\./,
    ) as string,
  })
})

test('each API server has a client address, so that it can be resolved', async () => {
  const { look, cluster, servers } = await controlPlane()
  await look()
  const addresses = cluster.moment().observations.map(({ clientAddress }) => clientAddress)
  expect(new Set(addresses)).toEqual(new Set(servers.map(({ endpoint }) => endpoint)))
})

test('announced servers replace the address of the context only if they can be reached', async () => {
  for (const [host, polled] of [
    ['127.0.0.1', 1],
    ['127.0.7.9', 0],
  ] as const) {
    const { look, cluster, servers } = await controlPlane([host])
    await look()
    expect(cluster.expected.map(({ endpoint }) => endpoint)).toEqual([servers[polled].endpoint])
  }
})

test('a server that is cut off does not count, and its cached leases are ignored', async () => {
  const { look, servers } = await controlPlane()
  const cutOff = (mock: MockApiServer): void => {
    mock.put('leases', leaseOf('kube-system', 'kube-scheduler', 'former', 600_000))
    mock.intercept = (url, response) =>
      /readyz|leases(?!.*resourceVersion=0)/.test(url) && Boolean(response.writeHead(500).end(NOT_READY))
  }
  cutOff(servers[1])
  const { sentence, ...seen } = await look()
  expect(seen).toMatchObject({ state: 'at-risk', writes: 'accepted', margin: { canLose: 0 } })
  expect(seen.codes).toEqual(expect.arrayContaining(['k8s.not-ready', 'k8s.stale-cache']))
  expect(sentence).toMatch(/is not ready; losing one more stops writes.*kube-scheduler → cp1/)
  expect(JSON.stringify(seen.issues)).toContain('etcd, etcd-readiness')
  cutOff(servers[0])
  await vi.waitFor(async () => expect(await look()).toMatchObject({ writes: 'refused' }))
  expect((await look()).sentence).toMatch(/is not ready: .*etcd/)
})

test('with rights in one namespace, its leases are shown and the missing privilege is named', async () => {
  const { look, servers } = await controlPlane([])
  servers[0].put('leases', leaseOf('db', 'operator', 'pod-1'))
  servers[0].forbidden = /v1\/leases|kube-system/
  expect((await look()).sentence).toMatch(/db\/operator → pod-1\..*permission to list leases cluster-wide/)
})

test('an expired token makes the state unknown, and the summary says what to do', async () => {
  const { look, servers } = await controlPlane([])
  await look()
  servers[0].token = 'other'
  expect(await look()).toMatchObject({
    state: 'unknown',
    sentence: expect.stringMatching(/has expired.*Log in again/) as string,
  })
})

describe('leases', () => {
  const listOf = (version: number, ...leases: Partial<LeaseList['leases'][number]>[]): LeaseList => ({
    version: BigInt(version),
    dateMs: 10_000_000,
    missingPrivilege: null,
    leases: leases.map((each) => ({
      ...{ name: 'db/operator', isControlPlane: false, isOfServer: false, identity: 'a_1', holder: 'a' },
      ...{ renewTime: new Date(10_000_000).toISOString(), durationMs: 15_000, transitions: 0, ...each },
    })),
  })
  function rulesAfter(...lists: (readonly [atMs: number, LeaseList])[]): string[] {
    const tracker = new LeaseTracker()
    for (const [atMs, list] of lists) tracker.accept(list, atMs, atMs)
    return tracker.report().readings.map(({ rule }) => rule)
  }
  const renewed = (ms: number): string => new Date(ms).toISOString()

  test('one that is not renewed expires, although it still names its holder', () => {
    expect(rulesAfter([0, listOf(1, {})], [15_000, listOf(2, {})])).toEqual(['k8s.lease-holders'])
    expect(rulesAfter([0, listOf(1, {})], [15_001, listOf(2, {})])).toEqual(['k8s.lease-expired'])
  })

  test("the holder's clock does not matter once it has renewed", () => {
    const [first, second] = [listOf(1, { renewTime: renewed(9e6) }), listOf(2, { renewTime: renewed(9e6 + 2_000) })]
    expect(rulesAfter([0, first], [2_000, second])).toEqual(['k8s.lease-holders'])
  })

  test('an abandoned lease raises nothing, unless it belongs to the control plane', () => {
    expect(rulesAfter([0, listOf(1, { renewTime: renewed(0) })])).toEqual([])
    expect(rulesAfter([0, listOf(1, { renewTime: renewed(0), isControlPlane: true })])).toEqual(['k8s.no-leader'])
  })

  test("writes wait once an API server's own renewal is overdue, unless another lease is renewed", () => {
    const server = { name: 'api', isOfServer: true }
    const waitingAt = (atMs: number, ...leases: Partial<LeaseList['leases'][number]>[]) => {
      const tracker = new LeaseTracker()
      tracker.accept(listOf(1, server, {}), 0, 0)
      tracker.accept(listOf(2, ...leases), atMs, atMs)
      return tracker.progress().waiting
    }
    expect(waitingAt(12_000, server, {})).toEqual([])
    expect(waitingAt(25_000, server, {})).toMatchObject([{ oldestMs: 15_000 }])
    expect(waitingAt(25_000, server, { renewTime: renewed(1) })).toEqual([])
    expect(waitingAt(25_000, {})).toBeUndefined()
  })

  test('changes of the holder are counted', () => {
    expect(rulesAfter([0, listOf(1, {})], [1_000, listOf(2, { transitions: 4 })])).toEqual([
      'k8s.lease-moved',
      'k8s.lease-changes',
      'k8s.lease-holders',
    ])
  })

  test('a list that is older than an earlier one is stale, but not for ever after a restore', () => {
    const tracker = new LeaseTracker()
    tracker.accept(listOf(9, {}), 0, 10)
    const accepts = (atMs: number): boolean => tracker.accept(listOf(8, { holder: 'b' }), atMs, atMs + 10)
    expect([accepts(5), accepts(20), tracker.report().holders]).toEqual([true, false, { 'db/operator': 'a' }])
    expect(accepts(61_000)).toBe(true)
  })
})
