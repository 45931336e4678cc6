import { expect, onTestFinished, test, vi } from 'vitest'
import { messagesOfRules } from '#contract/engines'
import { conditionOf, DEFAULT_THRESHOLDS, derive, renderMessage } from '#core/observe'
import { Kubernetes } from '#main/kubernetes'
import { MockApiServer } from '#main/kubernetes/mock.fixture'
import { PodTunnels } from '#main/kubernetes/tunnels'
import { newMembership, type Membership } from '#console/engines/polling/membership'
import { ObservedCluster } from '#console/engines/polling/observed-cluster'
import * as driver from '..'
import { POSTGRES } from '../description'
import { MockOperator, NAMES, SHUTTING_DOWN } from './mock.fixture'
import { serveRecording } from './recorded.fixture'

const PATIENT = { timeout: 10_000 }
const engineRules = Object.fromEntries(POSTGRES.rules.map((rule) => [rule.code, rule]))

/** Returns a function that polls `db/pg`, and derives its state. */
function observe(
  api: MockApiServer,
  membership = newMembership(['pg-rw:5432']),
  { timeoutMs = PATIENT.timeout, nowMs = Date.now } = {},
) {
  const [kubernetes, via] = [new Kubernetes({ mayRun: () => Promise.resolve(false) }), 'k8s://test/db']
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine: { ...POSTGRES, driver: () => Promise.resolve(driver) },
    target: { endpoints: [...membership.given], via, options: { cnpg: 'pg' }, tls: null, auth: null },
    membership,
    tls: null,
    tunnels: kubernetes.tunnels(via, api.kubeconfig()),
    withheld: null,
    nowMs,
    timeoutMs,
  })
  onTestFinished(() => [cluster, kubernetes, api].forEach((each) => each.close()))
  return async () => {
    await cluster.discover()
    const moment = cluster.moment()
    const derived = derive(moment, moment.atMs, { ...DEFAULT_THRESHOLDS, staleAfterMs: 60_000, engineRules })
    return {
      condition: conditionOf(derived),
      writes: derived.writes,
      canLose: derived.margin.canLose,
      codes: derived.issues
        .map(({ code }) => code.replace('postgres.', ''))
        .sort()
        .join(' '),
      text: renderMessage(derived.sentence, messagesOfRules(POSTGRES.rules, 'en')),
      causes: derived.issues.map(({ cause }) => cause),
      reasons: moment.observations.flatMap(({ reason }) => reason ?? []).join(' '),
      services: moment.observations.map(({ extras }) => extras?.['primaryService']),
      readings: moment.observations.flatMap(({ readings = [] }) => readings.map(({ rule }) => rule)),
      ids: moment.expected.map(({ id }) => id),
      endpoints: moment.expected.map(({ endpoint }) => endpoint),
    }
  }
}

test.each([
  ['healthy', 'accepted', '', 'CloudNativePG manages failover'],
  ['lock queue', 'unknown', 'cnpg-lock-waits', 'waiting for a lock'],
  ['broken replication', 'accepted', 'cnpg-status-disagrees standby-astray', 'pg-2'],
  ['paused replay', 'accepted', 'cnpg-status-disagrees replay-paused', 'paused WAL replay'],
  ['stopped operator', 'accepted', 'cnpg-operator-stopped', 'would not perform a failover'],
  ['fenced standby', 'accepted', '', 'Fenced: pg-2'],
  ['held shutdown', 'refused', 'no-leader node-failed', 'No member is primary'],
  ['deleted primary', 'refused', 'no-leader node-failed', 'No member is primary'],
  [
    'promoted, without its label',
    'refused',
    'archiver cnpg-not-in-service node-failed standby-astray',
    'pg-rw is not routing to pg-2',
  ],
  ['failed over', 'accepted', 'node-failed', 'pg-2 is the leader'],
  ['rejoined', 'accepted', '', '2 standbys are following'],
  ['full volume', 'refused', 'cnpg-volume-full no-leader node-failed', 'no room for WAL'],
  ['switchover', 'refused', 'no-leader', 'stopped by CloudNativePG'],
])('recorded: %s', async (name, writes, codes, text) => {
  const api = await MockApiServer.start()
  serveRecording(api, name)
  // A recording is one moment. If time passed, its standbys would seem to have stalled.
  const recordedAtMs = Date.now()
  const seen = await observe(api, undefined, { nowMs: () => recordedAtMs })()
  expect(seen).toMatchObject({ writes, codes, ids: NAMES })
  expect(seen.text).toContain(text)
})

test('members follow scaling, and a poll asks only for their status', async () => {
  const operator = await MockOperator.start()
  const look = observe(operator.api)
  await look()
  operator.spec = { instances: 4 }
  operator.update({ instanceNames: [...NAMES, 'pg-4'] })
  await expect.poll(async () => (await look()).text, PATIENT).toContain('Only 3/4')
  operator.putPod('pg-4')
  await expect.poll(look, PATIENT).toMatchObject({ ids: [...NAMES, 'pg-4'], canLose: 3 })
  operator.spec = { instances: 3 }
  operator.update({ instanceNames: NAMES })
  operator.putPod('pg-4', {}, 'DELETED')
  await expect.poll(look, PATIENT).toMatchObject({ ids: NAMES, condition: 'healthy' })
  expect(operator.api.requests.filter((url) => /\/clusters\?.*limit/.test(url))).toHaveLength(2)
})

const membershipOf = (...members: (readonly [id: string, name: string, address: string])[]): Membership => ({
  ...newMembership([]),
  members: members.map(([id, name, address]) => ({ id, name, addresses: [address], voter: true })),
})

test('members keep their ids, a service is no member, and replaced instances are left behind', async () => {
  const earlier = membershipOf(['a', 'pg-1-initdb', 'pg-1:5432'], ['b', 'pg-2', 'pg-2:5432'], ['c', 'x', 'pg-ro:5432'])
  await expect
    .poll(observe((await MockOperator.start()).api, earlier), PATIENT)
    .toMatchObject({ ids: ['a', 'b', 'pg-3'], endpoints: NAMES.map((name) => `${name}:5432`) })
  const replaced = membershipOf(['pg-7', 'pg-7', 'pg-7:5432'])
  await expect.poll(observe((await MockOperator.start()).api, replaced), PATIENT).toMatchObject({ ids: NAMES })
})

test('under a Role without the Cluster, scaling down is no failure, and the loss of an attached member is', async () => {
  const operator = await MockOperator.start()
  operator.api.forbidden = /clusters|leases/
  const look = observe(operator.api, membershipOf(...NAMES.map((name) => [name, name, `${name}:5432`] as const)))
  operator.update({ instanceNames: [...NAMES, 'pg-4'] })
  operator.putPod('pg-4')
  await expect.poll(look, PATIENT).toMatchObject({ ids: [...NAMES, 'pg-4'], codes: '' })
  const remove = (name: string): void => {
    operator.faults.set(name, SHUTTING_DOWN)
    operator.putPod(name, {}, 'DELETED')
  }
  remove('pg-4')
  await expect.poll(look, PATIENT).toMatchObject({ ids: NAMES, codes: '' })
  remove('pg-3')
  await expect.poll(look, PATIENT).toMatchObject({ ids: NAMES, codes: 'node-failed' })
})

test('neither a failed poll nor a failed scrape ends a lock queue', async () => {
  const api = await MockApiServer.start()
  serveRecording(api, 'lock queue')
  const look = observe(api)
  await look()
  api.forbidden = /proxy/
  await look()
  api.forbidden = /metrics/
  await expect.poll(look, PATIENT).toMatchObject({ writes: 'unknown', codes: 'cnpg-lock-waits' })
})

test.each<[string, (operator: MockOperator) => unknown, object]>([
  [
    'an expired lease',
    (it) => it.putLease({ renewTime: '2020-01-01T00:00:00Z' }),
    { canLose: 0, condition: 'at-risk' },
  ],
  ['a hidden lease', (it) => (it.api.forbidden = /leases/), { canLose: null, writes: 'accepted', codes: '' }],
  [
    'an operator in another namespace',
    (it) => [(it.api.forbidden = /cnpg-system/), it.putLease({}, 'operators')],
    { canLose: 2 },
  ],
  [
    'required standbys that are down',
    (it) => {
      it.spec = { instances: 3, postgresql: { synchronous: { number: 1 } } }
      it.faults.set('pg-2', SHUTTING_DOWN).set('pg-3', SHUTTING_DOWN)
    },
    { writes: 'refused' },
  ],
  [
    'a ready standby that is silent in a switchover',
    (it) => {
      it.update({ phase: 'Switchover in progress', targetPrimary: 'pg-2' })
      it.faults.set('pg-1', SHUTTING_DOWN).set('pg-3', 'context deadline exceeded')
    },
    { codes: expect.not.stringContaining('node-failed') as string },
  ],
  [
    'a fenced primary',
    (it) => {
      it.metadata = { annotations: { 'cnpg.io/fencedInstances': '["pg-1"]' } }
      it.faults.set('pg-1', SHUTTING_DOWN)
    },
    { condition: 'down', codes: 'cnpg-primary-fenced no-leader' },
  ],
  [
    'hibernation',
    (it) => {
      it.metadata = { annotations: { 'cnpg.io/hibernation': 'on' } }
      it.update({ conditions: [{ type: 'cnpg.io/hibernation', reason: 'Hibernated' }] })
      for (const name of NAMES) it.putPod(name, {}, 'DELETED')
    },
    { condition: 'stopped', text: 'Stopped by cnpg.io/hibernation.', codes: '', ids: NAMES },
  ],
  [
    'a replica cluster',
    (it) => Object.assign(it, { primary: '', spec: { instances: 3, replica: { enabled: true } } }),
    { condition: 'healthy', writes: 'refused', codes: '' },
  ],
])('%s', async (_name, arrange, expected) => {
  const operator = await MockOperator.start()
  arrange(operator)
  operator.update()
  const seen = await observe(operator.api)()
  expect(seen).toMatchObject(expected)
})

const saying = (text: string): unknown => expect.stringContaining(text)

async function lookAt(arrange: (operator: MockOperator) => unknown) {
  const operator = await MockOperator.start()
  arrange(operator)
  operator.update()
  return observe(operator.api)()
}

test.each(['drop', 'reject'] as const)('a firewall that %ss packets to ready pods is no outage', async (action) => {
  const operator = await MockOperator.start()
  for (const name of NAMES) operator.closedPaths.set(name, action)
  await expect
    .poll(observe(operator.api, undefined, { timeoutMs: 500 }), PATIENT)
    .toMatchObject({
      writes: 'unknown',
      causes: ['cause.closed-path'],
      reasons: saying('cannot reach port 8000 of pg-1'),
    })
})

test.each(['pg-1', 'pg-2', 'pg-1 pg-2'])('a closed path to only %s is no failure', async (names) => {
  const seen = await lookAt((it) => names.split(' ').map((name) => it.closedPaths.set(name, 'reject')))
  expect(seen.codes).toBe('not-observed')
})

test('a primary that its standbys have lost is down, although its pod is still ready', async () => {
  const seen = await lookAt((it) => [it.closedPaths.set('pg-1', 'reject'), it.faults.set('pg-1', SHUTTING_DOWN)])
  expect(seen).toMatchObject({ condition: 'down', writes: 'refused' })
})

test('a status port without TLS is read', async () => {
  expect(await lookAt((it) => (it.hasStatusTls = false))).toMatchObject({ condition: 'healthy', canLose: 2 })
})

test.each([
  [
    'Instance Status Extraction Error: HTTP communication issue',
    0,
    'cnpg-operator-cut-off',
    'would not perform a failover',
  ],
  ['A phase of a later version', null, '', 'A phase of a later version'],
  ['', null, '', 'unknown whether'],
  ['Creating a new replica', 2, '', 'manages failover'],
])('the phase "%s" tolerates %s', async (phase, canLose, codes, text) => {
  expect(await lookAt((it) => it.update({ phase }))).toMatchObject({ canLose, codes, text: saying(text) })
})

test('a standby whose pod is not ready is no successor', async () => {
  expect(await lookAt((it) => it.failProbe('pg-2'))).toMatchObject({
    canLose: 1,
    text: saying('cannot be promoted: pg-2'),
  })
})

test('an unknown state of hibernation excuses no outage', async () => {
  const seen = await lookAt((it) => {
    it.metadata = { annotations: { 'cnpg.io/hibernation': 'on' } }
    it.update({ conditions: [{ type: 'cnpg.io/hibernation', reason: 'Postponed' }] })
    it.stop('pg-1')
  })
  expect(seen.condition).toBe('down')
})

const synchronous = (fields: object) => ({ postgresql: { synchronous: { number: 1, ...fields } } })
const QUORUM = synchronous({ failoverQuorum: true })
const PREFERRED = synchronous({ dataDurability: 'preferred' })
const PREFERRED_QUORUM = synchronous({ failoverQuorum: true, dataDurability: 'preferred' })

test.each<[number, object, string[], object]>([
  [5, QUORUM, [], { canLose: 1, codes: '' }],
  [5, synchronous({ failoverQuorum: true, number: 2 }), [], { canLose: 2 }],
  [4, QUORUM, ['pg-4'], { canLose: 0, text: saying('No failover would happen') }],
  [4, QUORUM, ['pg-1', 'pg-4'], { codes: saying('failover-withheld'), text: saying('failoverQuorum') }],
  [4, QUORUM, ['pg-1'], { codes: 'cnpg-status-disagrees no-leader node-failed' }],
  [3, synchronous({ failoverQuorum: true, standbyNamesPre: ['outsider'] }), [], { canLose: 0 }],
  [4, synchronous({ failoverQuorum: true, maxStandbyNamesFromCluster: 2 }), ['pg-2'], { canLose: 1 }],
  [4, PREFERRED_QUORUM, ['pg-4'], { canLose: 1 }],
  [2, PREFERRED, [], { canLose: 1, text: saying('becomes asynchronous') }],
  [2, { minSyncReplicas: 1, maxSyncReplicas: 1 }, [], { canLose: 1 }],
  [2, PREFERRED, ['pg-2'], { writes: 'accepted', text: saying('asynchronous now') }],
  [2, synchronous({}), [], { canLose: 0 }],
])('%i instances with %j, of which %j are down', async (instances, spec, down, expected) => {
  const seen = await lookAt((it) => {
    it.syncState = 'quorum'
    it.scaleTo(instances, spec)
    for (const name of down) it.stop(name)
  })
  expect(seen).toMatchObject(expected)
})

test('an annotation enables the failover quorum too', async () => {
  const seen = await lookAt((it) => {
    it.metadata = { annotations: { 'alpha.cnpg.io/failoverQuorum': 'true' } }
    it.scaleTo(5, synchronous({}))
  })
  expect(seen.canLose).toBe(1)
})

test.each([
  [30 * 86_400, '', 'cnpg-archive-stale', 'from the archive is'],
  [120, '', '', 'from the archive is 2 min old'],
  [8.5 * 3_600, '8h0m0s', '', 'from the archive is'],
  [0, '', '', 'lag behind the source cannot be checked'],
])('a replica cluster whose last commit from the archive is %i s old', async (lag, minApplyDelay, codes, text) => {
  const seen = await lookAt((it) => {
    it.primary = ''
    it.spec = { instances: 3, replica: { enabled: true, minApplyDelay } }
    it.faults.set('pg-1', { isWalReceiverActive: false })
    it.metrics += `cnpg_pg_replication_lag ${lag}\n`
  })
  expect(seen).toMatchObject({ codes, text: saying(text) })
})

test('a forbidden port-forward hides no failure, even after something has tried the tunnel', async () => {
  const operator = await MockOperator.start()
  operator.api.forbidden = /portforward/
  const open = vi.spyOn(PodTunnels.prototype, 'open')
  onTestFinished(() => open.mockRestore())
  const look = observe(operator.api)
  await look()
  for (const each of open.mock.results) if (each.type === 'return') await each.value.dial()
  operator.faults.set('pg-1', SHUTTING_DOWN)
  expect((await look()).text).toContain('pg-1 is refusing connections')
})

test('without metrics, the age of transaction IDs is unknown', async () => {
  const { api } = await MockOperator.start()
  api.forbidden = /metrics/
  const { readings, canLose } = await observe(api)()
  expect(canLose).toBe(2)
  expect(readings).not.toContain('postgres.wraparound')
})

test('an unreachable API server is no outage', async () => {
  const { api } = await MockOperator.start()
  const look = observe(api)
  await look()
  api.close()
  expect(await look()).toMatchObject({ condition: 'unknown', writes: 'unknown', codes: 'not-observed' })
})

test('clients are pointed to the service of the primary', async () => {
  const { services } = await observe((await MockOperator.start()).api)()
  expect(new Set(services)).toEqual(new Set(['pg-rw.db.svc:5432']))
})
