/** The HTTP API and `--server`, against a server with one cluster in the users' scope and two outside it. */
import { rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import * as v from 'valibot'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Role } from '#contract/access'
import { loadConfig } from '#main/config'
import { responseSchemaOf } from '#main/serve/api/openapi'
import type { Route } from '#main/serve/api/route'
import { ROUTES } from '#main/serve/api/routes'
import { runServe, type HeadlessConsole } from '#main/serve/run-serve'
import { channelPair } from '#wire/channel'
import { clientOver, type ConsoleClient } from '#wire/client'
import { startRedis } from './engines/support/lone-redis'
import { installed, Servers } from './engines/support/servers'
import { connectAssistant, REVISIONS } from './support/assistant'
import { built } from './support/built'
import { runHere } from './support/command-here'
import { createCluster, leaderOf, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { freePorts } from './support/ports'
import { run } from './support/quorate'
import { quorate } from './support/quorate'
import { until } from './support/until'

const NAME = '订单 a/b%'
const SECRET = 's3cret-value'
const folder = temporaryFolder(() => undefined)
const data = path.join(folder, 'data')

/** A cluster with an incident, an alert, a silence and a finished operation. */
interface Subject {
  readonly name: string
  readonly clusterId: string
  readonly ids: Readonly<Record<string, string>>
}
let server: HeadlessConsole
let local: ConsoleClient
let shown: Subject
let hidden: Subject
let closedPort: number
const tokens = { viewer: '', operator: '', admin: '', unlimited: '' }

/** The fields that the tests read. */
interface ResponseBody {
  readonly plan?: { readonly id: string; readonly canApply: boolean }
  readonly silence?: { readonly id: string }
  readonly error?: object
  readonly servers?: unknown
  readonly paths?: Readonly<Record<string, unknown>>
}

async function request(token: string | null, method: string, route: string, body?: unknown) {
  const response = await fetch(new URL(`api/v1${route}`, server.url), {
    method,
    headers: token === null ? {} : { Authorization: `Bearer ${token}` },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  })
  const text = await response.text()
  return { status: response.status, headers: response.headers, text, json: JSON.parse(text) as ResponseBody }
}

/** Sends a well-formed request about the subject. */
function send(
  token: string | null,
  { id, method, path: pattern, query }: Route,
  { name, ids }: Subject,
  isFiltered = false,
) {
  const bodies: Readonly<Record<string, object>> = {
    createSilence: { cluster: name, for: '1h', reason: 'walk', rule: 'high-latency' },
    createPlan: { cluster: name, verb: 'restart', input: { member: 'n1' } },
    applyPlan: { plan: ids['plans'] },
    reportBackup: { report: 'ok' },
  }
  const parameter = pattern.includes('{name}') ? name : (ids[pattern.split('/')[1] ?? ''] ?? '')
  const filter = isFiltered && query?.['cluster'] ? `?cluster=${encodeURIComponent(name)}` : ''
  return request(token, method, pattern.replace(/\{\w+\}/, encodeURIComponent(parameter)) + filter, bodies[id])
}

const planSwitchover = (token: string, cluster: string): Promise<string> =>
  until('a plan that can be applied', 60_000, async () => {
    const { json } = await request(token, 'POST', '/plans', { cluster, verb: 'switchover' })
    return json.plan?.canApply === true && json.plan.id
  })

async function prepare(name: string): Promise<Subject> {
  const { id: clusterId } = await createCluster(local, 3, name)
  const id = await planSwitchover(tokens.unlimited, name)
  expect(await request(tokens.unlimited, 'POST', '/operations', { plan: id })).toMatchObject({ status: 202 })
  await until(
    'the run to end',
    60_000,
    async () => value(await local.call('operations.get', { id })).run?.endedAtMs ?? false,
  )
  await planSwitchover(tokens.unlimited, name)
  const nodeId = leaderOf(await untilState(local, clusterId, 'quorate')) === 'n3' ? 'n2' : 'n3'
  value(await local.call('sandbox.node', { clusterId, nodeId, action: 'kill' }))
  const incident = await until('an incident with an alert', 60_000, async () =>
    value(await local.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 9 })).find(
      ({ alertIds, untilMs }) => alertIds.length > 0 && untilMs === null,
    ),
  )
  const impact = `zone/${clusterId}`
  value(await local.call('placement.set', { clusterId, nodeId: 'n1', zone: impact }))
  const silence = { cluster: name, for: '1h', reason: 'patching', rule: 'replication-lag' }
  const { json } = await request(tokens.unlimited, 'POST', '/silences', silence)
  const [alerts = '', silences] = [incident.alertIds[0], json.silence?.id ?? '']
  return { name, clusterId, ids: { incidents: incident.id, alerts, silences, plans: id, operations: id, impact } }
}

beforeAll(async () => {
  const file = path.join(folder, 'quorate.yaml')
  writeFileSync(path.join(folder, 'password'), SECRET, { mode: 0o600 })
  closedPort = (await freePorts(1))[0] ?? 0
  writeFileSync(
    file,
    `clusters: [{ name: hidden-cache, address: "redis://127.0.0.1:${closedPort}", passwordFile: password }]`,
  )
  const log = { info: () => undefined, warn: () => undefined, error: console.error }
  const loaded = await loadConfig(file)
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.mistakes))
  const config = loaded.value
  server = value(
    await runServe({
      dataDirectory: data,
      version: '0.0.0-test',
      flags: {},
      firstCluster: false,
      log,
      places: built,
      config,
    }),
  )
  const [near, far] = channelPair()
  server.console.connect(far, 'terminal')
  local = clientOver(near)
  const create = async (name: string, role: Role, clusters: string[] | null): Promise<string> =>
    value(await local.call('tokens.create', { name, role, clusters, expiresAtMs: null })).token
  tokens.unlimited = await create('ann', 'admin', null)
  for (const role of ['viewer', 'operator', 'admin'] as const) tokens[role] = await create(role, role, [NAME])
  ;[shown, hidden] = await Promise.all([prepare(NAME), prepare('hidden-ledger')])
}, 180_000)

afterAll(async () => {
  await server.stop()
  rmSync(folder, { recursive: true, force: true })
})

describe('quorate mcp', () => {
  const connect = (token: string, ...flags: string[]) =>
    connectAssistant(['--server', new URL(server.url).origin, ...flags], { env: { QUORATE_TOKEN: token } })

  it.each(REVISIONS)('leads from what is wrong to a command, in revision %s', async (revision) => {
    const { ask, client } = await connectAssistant(['--data', data], { revision })
    const { tools } = await client.listTools()
    expect(tools.length).toBeLessThanOrEqual(8)
    expect(JSON.stringify(tools).length).toBeLessThan(6_000)
    const { incidents } = await ask('what_needs_attention')
    const { id } = incidents.find(({ cluster }) => cluster === NAME)
    expect((await ask('explain_incident', { id })).nextStep.command).toMatch(/^quorate .* --data /)
    const { state, members } = await ask('describe_cluster', { cluster: NAME })
    expect([state, members.map(({ reachability }) => reachability === 'ok')]).toEqual(['at-risk', [false, true, true]])
    expect(await ask('describe_cluster', { cluster: NAME, at: '2h' })).toMatchObject({
      state: 'unknown',
      incidents: [],
    })
    expect(await ask('check_readiness', { cluster: NAME })).toHaveProperty('findings')
    const { clusters } = await ask('impact_of_losing', { names: [shown.ids['impact']] })
    expect(clusters[0]).toMatchObject({ cluster: NAME, outcome: 'stops-writes' })
    expect(await ask('explain_activity', { cluster: NAME })).toMatchObject({ hasNames: false })
    for (const tool of ['read_logs', 'list_sessions'])
      expect((await ask(tool, { cluster: NAME })).error.code).toBe('evidence-off')
  })

  it("has the token's role and clusters", async () => {
    const { ask } = await connect(tokens.viewer, '--evidence')
    expect((await ask('describe_cluster', { cluster: hidden.name })).error.code).toBe('not-found')
    expect((await ask('explain_incident', { id: hidden.ids['incidents'] })).error.code).toBe('not-found')
    expect((await ask('read_logs', { cluster: NAME })).error.code).toBe('forbidden')
    const operator = await connect(tokens.operator, '--evidence')
    const replies = await Promise.all([ask, operator.ask].map((each) => each('explain_activity', { cluster: NAME })))
    expect(replies.map((each) => 'untrustedClusterText' in each)).toEqual([false, true])
    const reply = JSON.stringify(await ask('what_needs_attention'))
    expect([reply.includes(NAME), reply.includes('hidden')]).toEqual([true, false])
  })

  it('goes on without a console, and with a rejected token', async () => {
    const absent = await connectAssistant(['--data', path.join(folder, 'none')])
    const rejected = await connect(`${tokens.viewer.slice(0, -4)}AAAA`)
    expect((await absent.ask('what_needs_attention')).error.code).toBe('no-console')
    expect((await rejected.ask('what_needs_attention')).error.code).toBe('unauthorized')
    const wrong = await absent.ask('describe_cluster', { cluster: NAME, ['x'.repeat(100_000)]: 1 })
    expect([wrong.error.code, JSON.stringify(wrong).length < 1_000]).toEqual(['invalid-input', true])
    for (const { client } of [absent, rejected]) expect((await client.listTools()).tools).not.toEqual([])
  })
})

/** These belong to the console, not to a cluster. */
const OF_CONSOLE = ROUTES.filter(({ path: pattern }) => /^\/(function|mesh|doctor)/.test(pattern))
/** Traffic, services, sites and resources have tests of their own. `setManager`, hosts and maintenance are below. */
const WALKED = ROUTES.filter(
  (route) =>
    !OF_CONSOLE.includes(route) &&
    route.id !== 'setManager' &&
    !/^\/(routes|services|discovery|resources|hosts|maintenance|sites)\b/.test(route.path),
)

describe.each(WALKED.map((route) => [route.method, route.path, route] as const))('%s %s', (method, pattern, route) => {
  it('needs a token', async () => {
    expect(await send(null, route, shown)).toMatchObject({ status: 401, json: { error: { code: 'unauthorized' } } })
  })

  it('works for a viewer only if it changes nothing, and quotes no log or statement', async () => {
    const isOpen = method === 'GET' && !/\/(logs|evidence|sessions|lost-commits)$/.test(pattern)
    expect((await send(tokens.viewer, route, shown)).status).toBe(isOpen ? 200 : 403)
  })

  it('neither shows nor changes a cluster outside the scope', async () => {
    for (const token of [tokens.operator, tokens.admin]) {
      const named = await send(token, route, hidden, true)
      expect(named.status, named.text).toBe(pattern === '/clusters' ? 200 : 404)
      const { text } = method === 'GET' ? await send(token, route, shown) : named
      for (const word of ['hidden', hidden.clusterId, ...Object.values(hidden.ids)]) expect(text).not.toContain(word)
    }
  })

  it('responds as documented, without secrets', async () => {
    const { status, json, text } = await send(method === 'GET' ? tokens.unlimited : tokens.operator, route, shown)
    // The subject's plan has run to its end.
    if (method === 'POST' && /^\/operations|approve$/.test(pattern))
      expect([status, Object.keys(json.error ?? {})]).toEqual([
        expect.toBeOneOf([404, 409]),
        ['code', 'message', 'hint'],
      ])
    else if (route.id === 'getLostCommits') expect(json.error).toMatchObject({ code: 'unavailable' })
    else
      expect([status, v.safeParse(responseSchemaOf(route), json).issues], text).toEqual([
        route.status ?? 200,
        undefined,
      ])
    // Nothing runs out in a sandbox.
    if (method === 'GET' && !/\{|outlook/.test(pattern)) expect(text).toContain(hidden.clusterId)
    for (const secret of [SECRET, ...Object.values(tokens)]) expect(text).not.toContain(secret)
  })
})

describe('hosts', () => {
  it('show only the members within the scope', async () => {
    for (const { clusterId } of [shown, hidden])
      value(await local.call('placement.set', { clusterId, nodeId: 'n2', host: 'db2' }))
    await expect.poll(async () => (await request(tokens.unlimited, 'GET', '/hosts')).text).toContain(hidden.name)
    const { text, json } = await request(tokens.viewer, 'GET', '/hosts')
    expect(text).toContain(NAME)
    expect(text).not.toContain('hidden')
    v.parse(responseSchemaOf(ROUTES.find(({ id }) => id === 'listHosts') as Route), json)
  })

  it.each([
    ['GET', '/hosts', undefined, 200],
    ['GET', '/maintenance', undefined, 200],
    ['GET', '/maintenance/db2', undefined, 404],
    ['POST', '/maintenance-plans', { host: 'db2' }, 403],
    ['POST', '/maintenance', { host: 'db2' }, 403],
    ['POST', '/maintenance/db2/end', {}, 403],
  ])('%s %s needs a token, and a limited one changes nothing', async (method, route, body, status) => {
    expect((await request(null, method, route, body)).status).toBe(401)
    for (const token of [tokens.viewer, tokens.operator, tokens.admin])
      expect((await request(token, method, route, body)).status).toBe(status)
  })
})

describe('functions, the mesh and the doctor', () => {
  const RULE = { from: 'shop', to: 'store' }
  let runId: string
  beforeAll(async () => {
    const hook = { name: 'hook', clusterId: null, on: ['http' as const], command: ['/bin/true'] }
    value(await local.call('functions.add', hook))
    runId = value(await local.call('functions.test', { name: 'hook', clusterId: null })).id
  })
  function sendAs(token: string | null, { id, method, path: pattern }: Route) {
    const query = id === 'removeMeshRule' ? `?${new URLSearchParams(RULE).toString()}` : ''
    const body = id === 'setMeshRule' ? { ...RULE, action: 'deny' } : {}
    const route = pattern.replace('{name}', 'hook').replace('{id}', runId) + query
    return request(token, method, route, method === 'POST' ? body : undefined)
  }

  it.each(OF_CONSOLE)('$method $path is only for those who may see all clusters', async (route) => {
    expect((await sendAs(null, route)).status).toBe(401)
    for (const token of [tokens.viewer, tokens.admin]) expect((await sendAs(token, route)).status).toBe(403)
    const { status, json, text } = await sendAs(tokens.unlimited, route)
    const { issues } = v.safeParse(responseSchemaOf(route), json)
    expect([status, issues], text).toEqual([route.status ?? 200, undefined])
  })
})

it('gives the impact as `quorate impact --server` does', async () => {
  const zone = shown.ids['impact'] ?? ''
  const argv = ['impact', zone, '--json', '--server', new URL(server.url).origin]
  const { stdout } = await quorate(argv, '', false, { QUORATE_TOKEN: tokens.viewer }).ended
  const { json } = await request(tokens.viewer, 'GET', `/impact/${encodeURIComponent(zone)}`)
  expect(json).toMatchObject({ names: [zone], clusters: [{ name: NAME, outcome: 'stops-writes', lost: ['n1'] }] })
  expect(JSON.parse(stdout)).toEqual(json)
})

it.skipIf(!installed('redis-server', 'redis-server'))(
  'lets only its admin declare the manager of an attached cluster',
  async () => {
    const servers = new Servers('api')
    onTestFinished(() => servers.close())
    const target = { engine: 'redis', endpoints: [await startRedis(servers, 'one')], tls: null, auth: null }
    value(await local.call('engines.attach', { name: 'lone', target }))
    onTestFinished(async () => void (await runHere('cluster', 'detach', 'lone', '--data', data)))
    const declare = (token: string | null, name: string) =>
      request(token, 'POST', `/clusters/${encodeURIComponent(name)}/manager`, { manager: 'Pacemaker' })
    const refusals = [
      declare(null, NAME),
      declare(tokens.viewer, NAME),
      declare(tokens.operator, NAME),
      declare(tokens.admin, 'lone'),
    ]
    expect((await Promise.all(refusals)).map(({ status }) => status)).toEqual([401, 403, 403, 404])
    expect((await declare(tokens.unlimited, 'lone')).json).toEqual({
      version: 1,
      setting: 'Pacemaker',
      manager: { name: 'Pacemaker', failsOver: true, source: 'declared' },
    })
  },
)

it('shows no password of an attached cluster', async () => {
  const { status, text } = await request(tokens.unlimited, 'GET', '/clusters/hidden-cache')
  expect([status, text.includes(SECRET)]).toEqual([200, false])
})

it.each<[string, string, unknown, number]>([
  ['GET', '/nothing', undefined, 404],
  ['GET', '/clusters/%E4', undefined, 400],
  ['GET', '/impact/nowhere', undefined, 404],
  ['GET', '/impact/a,,b', undefined, 400],
  ['GET', '/plans/xyz', undefined, 404],
  ['GET', '/alerts?since=soon', undefined, 400],
  ['GET', '/alerts?clustr=a', undefined, 400],
  ['GET', '/alerts?since=1h&since=2h', undefined, 400],
  ['PUT', '/silences', {}, 405],
  ['POST', '/silences', '{', 400],
  ['POST', '/silences', [], 400],
  ['POST', '/silences', { reason: 'mistyped', for: '1h', members: ['n99'] }, 400],
  ['POST', '/silences', { reason: 'no end' }, 400],
  ['POST', '/silences', { reason: 'mistyped', for: '1h', clusterId: 'a' }, 400],
  ['POST', '/silences', { reason: 'x'.repeat(70_000), for: '1h' }, 413],
])('%s %s is refused (%#)', async (method, route, body, status) => {
  expect(await request(tokens.unlimited, method, route, body)).toMatchObject({
    status,
    json: { error: { code: expect.any(String) as string, message: expect.any(String) as string } },
  })
})

it('lets nobody who is limited to clusters silence all of them', async () => {
  expect((await request(tokens.admin, 'POST', '/silences', { reason: 'all', for: '1h' })).status).toBe(403)
})

it('serves its OpenAPI document to those with a token', async () => {
  expect((await request(null, 'GET', '/openapi.json')).status).toBe(401)
  const { json } = await request(tokens.viewer, 'GET', '/openapi.json')
  expect(json.servers).toEqual([{ url: `${server.url}api/v1` }])
  for (const { method, path: pattern } of ROUTES) expect(json.paths?.[pattern]).toHaveProperty(method.toLowerCase())
})

it('lets only a second person approve a plan', async () => {
  value(await local.call('clusters.mark', { clusterId: shown.clusterId, critical: true, approval: true }))
  for (const nodeId of ['n2', 'n3'])
    await local.call('sandbox.node', { clusterId: shown.clusterId, nodeId, action: 'start' })
  const id = await planSwitchover(tokens.operator, NAME)
  expect((await request(tokens.operator, 'POST', `/plans/${id}/approve`)).status).toBe(403)
  expect((await request(tokens.admin, 'POST', `/plans/${id}/approve`)).status).toBe(200)
  expect((await request(tokens.viewer, 'GET', `/plans/${id}`)).json).toMatchObject({ approvedBy: 'admin' })
})

describe('--server', () => {
  const PATIENCE_MS = 60_000
  afterEach(() => void vi.unstubAllEnvs())
  function remotely(token: string, ...argv: string[]) {
    vi.stubEnv('QUORATE_TOKEN', token)
    return runHere(...argv, '--server', server.url)
  }
  const keysOf = (text: string): string[] => [...new Set(text.match(/"\w+":/g))].sort()

  it.each([
    ['status'],
    ['observe', NAME],
    ['cluster', 'list'],
    ['cluster', 'status', NAME],
    ['cluster', 'mode', NAME],
    ['alerts'],
    ['alerts', 'silences'],
    ['incidents', NAME],
    ['events'],
    ['plan', NAME],
    ['operations'],
    ['token', 'list'],
    ['audit'],
    ['approve'],
    ['config', 'export'],
    ['audit', 'verify'],
    ['status', 'none'],
  ])('%s %s %s gives what it gives locally', async (...argv) => {
    // The clusters are live, so an alert may fire between the two.
    await vi.waitFor(async () => {
      const here = await runHere(...argv, '--json', '--data', data)
      const there = await remotely(tokens.unlimited, ...argv, '--json')
      expect([there.code, keysOf(there.stdout)]).toEqual([here.code, keysOf(here.stdout)])
      expect(there.stdout.includes('"error": {')).toBe(argv.includes('none'))
    }, PATIENCE_MS)
  })

  it('prints the JSON of the API', async () => {
    await vi.waitFor(async () => {
      const { stdout } = await remotely(tokens.viewer, 'observe', NAME, '--json')
      const { text } = await request(tokens.viewer, 'GET', `/clusters/${encodeURIComponent(NAME)}`)
      expect(keysOf(text)).toEqual(keysOf(stdout))
    }, PATIENCE_MS)
  })

  it('acts as the token, and exits by the kind of a refusal', async () => {
    const silence = ['alerts', 'silence', '--for', '1m', '--reason', 'cli', '--cluster', NAME]
    expect((await remotely(tokens.operator, ...silence)).code).toBe(0)
    expect(value(await local.call('audit.list', { limit: 1 }))).toMatchObject([{ caller: 'operator' }])
    expect((await remotely(tokens.viewer, ...silence)).code).toBe(6)
    expect((await remotely(tokens.viewer, 'plan', NAME, 'switchover')).code).toBe(1)
    expect((await remotely('x'.repeat(43), 'status')).code).toBe(5)
    expect((await remotely('', 'status')).code).toBe(5)
    expect((await remotely(tokens.viewer, 'observe', `redis://127.0.0.1:${closedPort}`)).code).toBe(2)
    expect((await runHere('--server', `http://127.0.0.1:${closedPort}`, 'status')).code).toBe(3)
  })

  it('takes the server and a token file from the environment, unless --data is given', async () => {
    writeFileSync(path.join(folder, 'token'), `${tokens.viewer}\n`)
    vi.stubEnv('QUORATE_SERVER', server.url).stubEnv('QUORATE_TOKEN_FILE', path.join(folder, 'token'))
    expect((await runHere('cluster', 'list')).stdout).toMatch(/^CLUSTER.*\n订单.*\n$/)
    expect((await runHere('cluster', 'list', '--data', data)).stdout).toContain('hidden')
    expect(await runHere('restore', 'b.tar.gz')).toMatchObject({ code: 2 })
  })

  it.each([
    ['backup', 'b.tar.gz'],
    ['data', 'get', 'key'],
    ['cluster', 'start', '--accept-new'],
  ])('%s %s works only locally', async (...argv) => {
    expect(await remotely(tokens.unlimited, ...argv)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('only on this machine') as string,
    })
  })
})

it('is backed up while it runs, and restored with its history, tokens and audit log', async () => {
  const [file, copy] = [path.join(folder, 'backup.tar.gz'), path.join(folder, 'copy')]
  expect(await run('backup', file, '--data', data)).toMatchObject({ code: 0 })
  expect(await runHere('restore', file, '--data', data)).toMatchObject({ code: 6 })
  expect((await runHere('restore', file, '--data', copy)).stdout).toContain(`The member data of ${NAME} is missing`)
  expect((await run('incidents', '--data', copy)).stdout).toContain(shown.ids['incidents'])
  expect((await run('token', 'list', '--data', copy)).stdout).toContain('ann')
  expect(await runHere('audit', 'verify', '--data', copy)).toMatchObject({ code: 0 })
})
