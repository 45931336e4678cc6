/** Roles, scopes, tokens and approvals on a real console. The walks cover every call and stream of the contract. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Role } from '#contract/access'
import { consoleContract } from '#contract/console'
import type { CallDefinition, StreamDefinition } from '#contract/define'
import { present, toJson, type Failure, type Result } from '#core/base'
import { channelPair } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import { startRedis } from './engines/support/lone-redis'
import { installed, PATIENCE_MS, Servers } from './engines/support/servers'
import { CALM, createCluster, startConsole, value, type RunningConsole } from './support/console'
import { temporaryFolder } from './support/folders'
import { run as quorate } from './support/quorate'
import { sampleInput } from './support/sample-input'
import { until } from './support/until'

type Definition = CallDefinition | StreamDefinition
type Ids = Readonly<Record<string, string>>
const CONTRACT = Object.entries<Definition>(consoleContract)
const SECRETS = ['sesame-monitor', 'sesame-operator', 'sesame-webhook']

async function signIn({ client, service }: RunningConsole, name: string, role: Role, clusters: string[] | null = null) {
  const { token } = value(await client.call('tokens.create', { name, role, clusters, expiresAtMs: null }))
  const [near, far] = channelPair()
  service.connect(far, present(service.authenticate(token, 'remote'), 'the token is valid'))
  return Object.assign(clientOver(near), { token })
}
const codeOf = (result: Result<unknown>): string => (result.ok ? 'ok' : result.error.code)

/** Returns a call's result, or the first items of a stream. */
async function request(client: ConsoleClient, [name, definition]: [string, Definition], ids: Ids) {
  const given = { ...ids, fromMs: 0, toMs: Date.now(), atMs: Date.now(), resolvedSinceMs: 0, limit: 100 }
  const input = sampleInput(definition.input, { ...given, protocol: 'raft', changesMax: 1_000 })
  expect(input, `a valid input of ${name}; see support/sample-input.ts`).toBeDefined()
  if (definition.kind === 'call') return client.call(name as never, input as never) as Promise<Result<unknown>>
  const items: unknown[] = []
  const ended: { error: Failure | null } = { error: null }
  const close = client.open(
    name as never,
    input as never,
    (item) => items.push(item),
    (error) => (ended.error = error),
  )
  // Two round trips pass the stream's opening, and the delivery of what it pushed then.
  for (const _ of [1, 2]) await client.call('access.caller', {})
  close()
  return (ended.error ? { ok: false, error: ended.error } : { ok: true, value: items }) as Result<unknown>
}

it('every call and stream declares its scope', () => {
  expect(CONTRACT.flatMap(([name, { scope }]) => (scope === null ? [name] : []))).toEqual([])
})

describe.skipIf(!installed('redis-server', 'redis-server'))('the whole contract', () => {
  const servers = new Servers('access')
  const ends: (() => Promise<void>)[] = []
  let running: RunningConsole
  /** The ids of a cluster in the scope, and of the hidden one that it depends on. */
  let own: Ids, hidden: Ids
  let hiddenWords: string[]
  const WRITTEN_BY_DELIVERIES = ['notifications.json', 'receivers.json', 'deliveries.json']
  const storedText = (): string =>
    readdirSync(running.service.dataDirectory)
      .filter((name) => name.endsWith('.json') && !WRITTEN_BY_DELIVERIES.includes(name))
      .map((name) => readFileSync(path.join(running.service.dataDirectory, name), 'utf8'))
      .join()

  async function attach(name: string): Promise<{ clusterId: string; endpoint: string }> {
    const login = [
      '--requirepass',
      'sesame-monitor',
      '--masterauth',
      'sesame-monitor',
      '--repl-diskless-sync-delay',
      '0',
    ]
    const endpoint = await startRedis(servers, name, (port) => ['--port', port, ...login])
    const follows = ['--replicaof', ...endpoint.split(':')]
    const replica = await startRedis(servers, `${name}-2`, (port) => ['--port', port, ...login, ...follows])
    const auth = { user: 'default', password: 'sesame-monitor' }
    const target = { engine: 'redis', endpoints: [endpoint, replica], tls: null, auth }
    const { id: clusterId } = value(await running.client.call('engines.attach', { name, target }))
    value(await running.client.call('health.setRule', { clusterId, code: 'node-failed', pendingForMs: 1 }))
    return { clusterId, endpoint }
  }

  /** Gives a cluster an alert, an incident, a silence and a plan. */
  async function disturb(name: string, clusterId: string): Promise<Ids> {
    const { client } = running
    const planned = await until(`a plan for ${name}`, PATIENCE_MS, async () => {
      const made = value(await client.call('operations.plan', { clusterId, verb: 'switchover', input: {}, waive: [] }))
      return 'plan' in made && made.plan
    })
    const operator = { user: 'default', password: 'sesame-operator' }
    value(await client.call('operations.setLogins', { clusterId, operator }))
    await servers.kill(`${name}-2`)
    const [alert, incident] = await until(`an incident of ${name}`, PATIENCE_MS, async () => {
      const [open] = value(await client.call('health.list', { clusterId, resolvedSinceMs: null, limit: 1 }))
      const [listed] = value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 1 }))
      return open !== undefined && listed !== undefined && ([open, listed] as const)
    })
    const scope = { clusterId, members: [], rule: 'no-leader', fromMs: null }
    const silence = value(await client.call('silences.add', { ...scope, reason: name, untilMs: Date.now() + 600_000 }))
    return { clusterId, id: planned.id, alertId: alert.id, incidentId: incident.id, silenceId: silence.id }
  }

  beforeAll(async () => {
    running = await startConsole(servers.folder('console'), {}, (end) => ends.push(end))
    const [orders, payroll] = [await attach('orders'), await attach('payroll')]
    value(await running.client.call('dependencies.set', { clusterId: orders.clusterId, on: payroll.clusterId }))
    ;[own, hidden] = await Promise.all([disturb('orders', orders.clusterId), disturb('payroll', payroll.clusterId)])
    const webhook = { kind: 'webhook', url: 'http://127.0.0.1:1/sesame-webhook' } as const
    value(await running.client.call('receivers.add', { clusterId: null, target: webhook }))
    hiddenWords = ['payroll', payroll.endpoint, ...Object.values(hidden)]
  }, 2 * PATIENCE_MS)
  afterAll(async () => {
    for (const end of ends) await end()
    await servers.close()
  })

  it('changes nothing for a viewer, and shows no secret', async () => {
    const viewer = await signIn(running, 'vera', 'viewer')
    const before = storedText()
    const shown: unknown[] = []
    for (const entry of CONTRACT) {
      const result = await request(viewer, entry, own)
      expect(codeOf(result) === 'forbidden', entry[0]).toBe(entry[1].access !== 'read')
      if (codeOf(result) === 'forbidden') expect(toJson(result)).not.toContain(entry[0])
      shown.push(result)
    }
    expect(storedText()).toBe(before)
    expect(before).not.toContain(viewer.token)
    for (const secret of [...SECRETS, viewer.token]) expect(toJson(shown)).not.toContain(secret)
    // Otherwise the next walk would prove nothing.
    for (const word of hiddenWords.filter((each) => each !== hidden['id'])) expect(toJson(shown)).toContain(word)
  })

  it('shows no secret to an admin either', async () => {
    const admin = await signIn(running, 'adam', 'admin')
    for (const entry of CONTRACT.filter(([, { access, isAudited }]) => access === 'read' || !isAudited))
      expect(toJson(await request(admin, entry, own)), entry[0]).not.toMatch(/sesame|qrt_|"hash":"\w+","createdAt/)
  })

  it('keeps an admin of one cluster away from the other, and from the console', async () => {
    const admin = await signIn(running, 'olga', 'admin', ['Orders'])
    const before = storedText()
    for (const entry of CONTRACT) {
      const [name, { access, scope }] = entry
      const result = await request(admin, entry, hidden)
      if (access !== 'read' || scope === 'console' || scope === 'cluster')
        expect(['forbidden', 'not-found'], name).toContain(codeOf(result))
      const results = [result]
      if (access === 'read') results.push(await request(admin, entry, own))
      if (access === 'read' && scope !== 'cluster') results.push(await request(admin, entry, {}))
      for (const word of [...hiddenWords, ...SECRETS]) expect(toJson(results), name).not.toContain(word)
    }
    expect(storedText()).toBe(before)
  })

  it('serves a limited caller its own cluster', async () => {
    const operator = await signIn(running, 'otto', 'operator', ['orders'])
    const { clusterId = '', alertId = '', incidentId = '', id = '' } = own
    expect(value(await operator.call('clusters.list', {}))).toMatchObject([{ name: 'orders' }])
    expect(value(await operator.call('operations.plans', {}))).toMatchObject([{ id }])
    expect(codeOf(await operator.call('incidents.report', { incidentId, language: 'en' }))).toBe('ok')
    // The newest entries are about tokens, so a page of one must look further.
    expect(value(await operator.call('audit.list', { limit: 1 }))).toMatchObject([{ clusterId }])

    value(await operator.call('health.acknowledge', { alertId, note: '' }))
    const alerts = value(await operator.call('health.list', { clusterId: null, resolvedSinceMs: null, limit: 100 }))
    expect(alerts.find((each) => each.id === alertId)?.acknowledged?.by).toBe('otto')
    const silence = { members: [], rule: null, reason: 'disk', fromMs: null, untilMs: Date.now() + 60_000 }
    const added = value(await operator.call('silences.add', { ...silence, clusterId }))
    expect(added.createdBy).toBe('otto')
    expect(codeOf(await operator.call('silences.add', { ...silence, clusterId: null, replaces: added.id }))).toBe(
      'forbidden',
    )
    const replaces = hidden['silenceId'] ?? ''
    expect(codeOf(await operator.call('silences.add', { ...silence, clusterId, replaces }))).toBe('not-found')
  })
})

it('a token is created while no console runs, and its revocation ends its session', async () => {
  const folder = path.join(temporaryFolder(), 'data')
  const created = await quorate('token', 'create', 'vera', '--role', 'viewer', '--expires', '90d', '--data', folder)
  const token = created.stdout.trim()
  const { service } = await startConsole(folder)
  const [near, far] = channelPair()
  service.connect(far, present(service.authenticate(token), 'the token is valid'))
  const closed = new Promise<void>((resolve) => near.onClose(resolve))
  const listed = await quorate('token', 'list', '--data', folder)
  expect([listed.stdout.includes('vera'), listed.stdout.includes(token)]).toEqual([true, false])
  expect((await quorate('token', 'revoke', 'vera', '--data', folder)).code).toBe(0)
  await closed
  expect(service.authenticate(token)).toBeNull()
})

it('a cluster that requires approval is changed only by two people', async () => {
  const running = await startConsole(temporaryFolder(), CALM)
  const { id: clusterId, leader: nodeId } = await createCluster(running.client, 3, 'pay')
  const [kim, kimAgain] = [await signIn(running, 'kim', 'admin'), await signIn(running, 'Kim', 'admin')]
  const operator = await signIn(running, 'lee', 'operator', ['pay'])
  const plan = async (): Promise<string> => {
    const made = value(await kim.call('operations.plan', { clusterId, verb: 'switchover', input: {}, waive: [] }))
    return 'plan' in made ? made.plan.id : made.refusal.code
  }
  const apply = async (id: string): Promise<string> => {
    const applied = value(await kim.call('operations.apply', { id, confirm: 'pay' }))
    return 'run' in applied ? 'ok' : applied.refusal.code
  }
  const local = (...words: string[]) => quorate(...words, '--data', running.service.dataDirectory)

  const earlier = await plan()
  expect((await local('cluster', 'critical', 'pay', 'on', '--approval')).code).toBe(0)
  const [approved, other] = [await plan(), await plan()]
  expect(codeOf(await kimAgain.call('approvals.approve', { id: approved }))).toBe('forbidden')
  expect(await apply(approved)).toBe('approval-needed')
  value(await (await signIn(running, 'max', 'operator')).call('approvals.approve', { id: approved }))
  value(await kim.call('tokens.revoke', { name: 'max' }))
  await signIn(running, 'max', 'operator')
  expect(await apply(approved)).toBe('approval-needed')
  expect(value(await operator.call('approvals.approve', { id: approved })).approvedBy).toBe('lee')
  expect([await apply(earlier), await apply(other)]).toEqual(['approval-needed', 'approval-needed'])

  for (const refused of [
    await kim.call('sandbox.transfer', { clusterId, to: null }),
    await kim.call('sandbox.node', { clusterId, nodeId, action: 'kill' }),
    await kim.call('sandbox.delete', { clusterId, name: 'pay' }),
    await kim.call('clusters.mark', { clusterId, critical: true, approval: false }),
  ])
    expect(codeOf(refused)).toBe('approval-needed')
  expect(await apply(approved)).toBe('ok')

  const unmark = { clusterId, critical: false }
  expect(codeOf(await kim.call('clusters.mark', unmark))).toBe('approval-needed')
  const requests = value(await kim.call('approvals.list', {}))
  const id = requests.find(({ summary }) => summary.en.endsWith('critical=false'))?.id ?? ''
  expect(codeOf(await operator.call('approvals.approve', { id }))).toBe('forbidden')
  expect((await local('approve', id)).code).toBe(0)
  expect(codeOf(await kim.call('clusters.mark', unmark))).toBe('ok')
  await until('the switchover to end', PATIENCE_MS, async () => (await apply(other)) !== 'busy')
  expect(await apply(other)).toBe('approval-needed')
})
