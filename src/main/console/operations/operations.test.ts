import fs from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { isRunning, PLAN_LIFETIME_MS } from '#contract/plans'
import { asTranslations } from '#core/base'
import { derive, INITIAL_DERIVATION_STATE, thresholdsFor } from '#core/observe'
import { expectedMembers, leader, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { Operations } from '.'
import { CommandTracker } from './command-tracker'
import { NO_FLEET } from './gate/fleet.fixture'
import { GONE } from './host-command'
import { rewriteValues } from './journal'
import { OperationError } from './verb'

const t = (en) => asTranslations(en)
const CONTEXT = { caller: { name: 'tester' } }
const folders = []
afterEach(() => {
  vi.restoreAllMocks()
  for (const folder of folders.splice(0)) fs.rmSync(folder, { recursive: true })
})

/** A cluster whose switchover is: pause, catch up, promote, resume, and repoint a bystander. */
function setUp() {
  const directory = fs.mkdtempSync(path.join(tmpdir(), 'quorate-operations-'))
  folders.push(directory)
  const cluster = { leader: 'n1', paused: false, caughtUp: true, repointed: false, sent: [], overrides: {} }
  const settings = { mode: 'operate', operatorUser: null, replicationUser: null, lacksSecret: false, services: {} }
  const world = { cluster, settings, directory, nowMs: NOW, critical: false, conditions: [], audit: [] }
  const step = (id, fields) => {
    const { send, ...rest } = { id, memberId: 'n1', title: t(id), command: id, ...fields, ...cluster.overrides[id] }
    return { ...rest, ...(send && { send: async (context) => (cluster.sent.push(id), send(context)) }) }
  }
  const verb = {
    id: 'switchover',
    title: t('Switch over'),
    description: t('Moves the leader.'),
    risk: 'pauses-writes',
    inputs: { to: 'required', maxPauseMs: 'optional' },
    plan: (_snapshot, { to }) => ({
      summary: t(`To ${to}.`),
      candidate: { memberId: to, why: null },
      tolerates: { during: 1, after: 1 },
      pause: { expectedMs: 10, capMs: world.capMs ?? 60_000 },
      undo: t('Switch back.'),
      conditions: world.conditions,
      steps: [
        ...(world.hasNewStep ? [step('new', { send() {} })] : []),
        step('pause', {
          pausesWrites: true,
          lapses: true,
          isDone: async () => cluster.paused,
          send: () => void (cluster.paused = true),
          undo: async () => void (cluster.paused = false),
        }),
        step('catch-up', { isDone: async () => cluster.caughtUp }),
        step('promote', {
          isPointOfNoReturn: true,
          isDone: async () => cluster.leader === to,
          send: () => {
            if (!cluster.paused) cluster.sent.push('LOST WRITES')
            cluster.leader = to
          },
        }),
        step('repoint', {
          isOptional: true,
          isDone: async () => cluster.repointed,
          send: () => void (cluster.repointed = true),
        }),
        step('resume', {
          resumesWrites: true,
          isSafePoint: true,
          isDone: async () => !cluster.paused,
          send: () => void (cluster.paused = false),
        }),
      ],
    }),
  }
  const view = () => {
    const ids = ['n1', 'n2', 'n3']
    const observations = ids
      .map((id) => (id === cluster.leader ? leader : responding)(id, { leader: cluster.leader }))
      .map((each) => world.polled?.(each) ?? each)
    const moment = { clusterId: 'c', atMs: NOW, expected: expectedMembers(ids), observations }
    return { moment, derivation: derive(moment, NOW, thresholdsFor(1_000)) }
  }
  const startConsole = (ports = {}) => {
    const operations = new Operations({
      directory,
      fleet: {
        ...NO_FLEET,
        subjectOf: () => ({
          ...view(),
          thresholds: thresholdsFor(1_000),
          prior: INITIAL_DERIVATION_STATE,
          isPaused: false,
        }),
        successionOf: () => ({ primaryIds: [cluster.leader], abandonedIds: [] }),
      },
      ...ports,
      nowMs: () => world.nowMs,
      log: { info() {}, warn() {}, error() {} },
      cluster: async () => ({
        info: { id: 'c', name: 'Shop', critical: world.critical, isManaged: false },
        monitoringUser: null,
        verbs: async () => [verb, { ...verb, id: 'failover' }],
        openControl: () => world.openControl(),
        settings: world.reader,
        readStart: world.readStart,
        view,
        observe: async () => view(),
      }),
      settings: () => settings,
      async logins() {
        if (settings.lacksSecret) throw new Error('The password is unavailable.')
        return { operator: { user: 'op', password: 'hunter22' }, replication: null }
      },
      audit: (record) => world.audit.push(record),
    })
    const call = async (name, input) => (await operations.handlers[`operations.${name}`](input, CONTEXT)).value
    const request = (input = {}, waive = []) =>
      call('plan', { clusterId: 'c', verb: 'switchover', input: { to: 'n2', ...input }, waive })
    const plan = async (...args) => (await request(...args)).plan
    const ended = () => vi.waitUntil(() => !isRunning(operations.latestRun('c')) && operations.latestRun('c'), 20_000)
    const finish = async (name, input) => (await call(name, input)).refusal ?? ended()
    return {
      operations,
      call,
      request,
      plan,
      finish,
      ended,
      perform: async (input) => finish('apply', await plan(input)),
    }
  }
  return Object.assign(world, { startConsole, console: startConsole() })
}

/** Applies a plan, and leaves what a console leaves that is killed at this point. */
async function crashAt(world, phase, stepId) {
  const { id } = await world.console.plan()
  const copy = `${world.directory}-copy`
  let state
  const listener = (event) => {
    if (event.phase !== phase || event.stepId !== stepId) return
    fs.cpSync(world.directory, copy, { recursive: true })
    state = structuredClone(world.cluster)
  }
  subscribe('quorate:operation:step', listener)
  await world.console.finish('apply', { id })
  unsubscribe('quorate:operation:step', listener)
  fs.rmSync(world.directory, { recursive: true })
  fs.renameSync(copy, world.directory)
  Object.assign(world.cluster, state)
  return { id, next: world.startConsole() }
}

test('no verb names the server of another cluster', async () => {
  const world = setUp()
  world.polled = (each) => (each.nodeId === 'n2' ? { ...unreachable('n2', 'unknown'), isOtherCluster: true } : each)
  expect(await world.console.request({ to: 'n2' })).toMatchObject({ refusal: { code: 'not-offered' } })
  expect(await world.console.request({ to: 'n3' })).toHaveProperty('plan')
})

test('a plan changes nothing, runs once, and its end is audited', async () => {
  const { console, cluster, audit } = setUp()
  const plan = await console.plan({ to: 'N2' })
  expect(plan).toMatchObject({ canApply: true, input: { to: 'n2' }, tolerates: { now: 1 }, pause: { budgetMs: 5_000 } })
  expect(cluster.sent).toEqual([])
  expect(await console.finish('apply', plan)).toMatchObject({ state: 'done', pausedSinceMs: null, canUndo: false })
  expect(cluster.sent).toEqual(['pause', 'promote', 'repoint', 'resume'])
  expect(await console.finish('apply', plan)).toMatchObject({ code: 'already-applied' })
  expect(audit).toMatchObject([{ action: 'operations.ended', caller: 'tester', outcome: 'done' }])
})

const workMem = (value) => ({ values: new Map([['work_mem', { value }]]), prefixes: [] })
const readerOf = (read, lastKnown) => ({ read, lastKnown, isRoleBound: () => false, isAutomatic: () => false })

test('a run reads settings outside its pause, and journals a change without failing', async () => {
  const world = setUp()
  const pauses = []
  world.reader = readerOf(async (id) => {
    pauses.push(world.cluster.paused)
    return workMem(id === 'n3' && world.cluster.repointed ? '64MB' : '2MB')
  })
  const check = { findings: [{ memberId: 'n3', name: 'work_mem', before: '2MB', after: '64MB' }], unchecked: [] }
  expect(await world.console.perform()).toMatchObject({ state: 'done', check })
  expect(pauses).not.toContain(true)
  expect(world.startConsole().operations.latestRun('c')).toMatchObject({ check })
})

test('settings that do not arrive hardly delay a failover, and the last known ones stand in', async () => {
  const world = setUp()
  const waitsMs = []
  async function read(_id, signal) {
    if (world.cluster.repointed) return workMem('64MB')
    const startMs = performance.now()
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
    waitsMs.push(performance.now() - startMs)
    return { values: new Map(), prefixes: [], gap: t('It hangs.') }
  }
  world.reader = readerOf(read, (id) => (id === 'n1' ? workMem('2MB') : undefined))
  const { plan } = await world.console.call('plan', {
    clusterId: 'c',
    verb: 'failover',
    input: { to: 'n2' },
    waive: [],
  })
  const { check } = await world.console.finish('apply', plan)
  expect(check).toMatchObject({ findings: [{ memberId: 'n1' }], unchecked: [{ memberIds: ['n2', 'n3'] }] })
  expect(Math.max(...waitsMs)).toBeLessThan(1_900)
})

test.each([
  [{ to: 'n9' }, 'There is no member n9.'],
  [{ to: undefined }, 'switchover needs --to.'],
  [{ slot: 's' }, 'switchover does not accept --slot.'],
])('the arguments %o are refused', async (input, en) => {
  expect((await setUp().console.request(input)).refusal).toMatchObject({ code: 'bad-argument', message: { en } })
})

test.each([
  ['expired', (world) => (world.nowMs += PLAN_LIFETIME_MS + 1)],
  ['read-only', (world) => (world.settings.mode = 'read-only')],
  ['confirmation-needed', (world) => (world.critical = true)],
  ['cluster-changed', (world) => (world.cluster.leader = 'n3')],
  ['cluster-changed', (world) => (world.settings.services = { n1: { host: 'h', stop: 'a', start: 'b' } })],
  [
    'conditions-not-met',
    (world) => world.conditions.push({ code: 'c', text: t('c'), check: () => ({ message: t('no') }) }),
  ],
  ['wrong-state', (world) => (world.cluster.overrides.pause = { command: 'another command' })],
  [
    'journal-failed',
    () =>
      vi.spyOn(fs, 'writeSync').mockImplementation(() => {
        throw new Error('ENOSPC')
      }),
  ],
])('apply is refused as %s, and sends nothing', async (code, change) => {
  const world = setUp()
  const { id } = await world.console.plan()
  change(world)
  expect(await world.console.finish('apply', { id })).toMatchObject({ code })
  expect(world.cluster.sent).toEqual([])
})

test('a plan asks for a password that a restart has lost', async () => {
  const world = setUp()
  world.settings.lacksSecret = true
  const { refusal } = await world.console.request()
  expect(refusal.advice.en).toContain('quorate cluster operator')
})

test('a critical cluster takes its name, and no other', async () => {
  const world = Object.assign(setUp(), { critical: true })
  const { id, needsConfirmation } = await world.console.plan()
  expect(needsConfirmation).toBe(true)
  expect(await world.console.finish('apply', { id, confirm: 'shop' })).toMatchObject({ code: 'confirmation-needed' })
  expect(await world.console.finish('apply', { id, confirm: 'Shop' })).toMatchObject({ state: 'done' })
})

test('a waiver covers only an unknown condition that guards no data', async () => {
  const world = setUp()
  const unknown = () => Promise.reject(new Error('login hunter22 failed'))
  const canApply = async (condition, waive) => {
    world.conditions = [{ code: 'c', text: t('c'), ...condition }]
    const plan = await world.console.plan({}, waive)
    expect(JSON.stringify(plan)).not.toContain('hunter22')
    return plan.canApply
  }
  expect(await canApply({ check: unknown, canWaive: true }, [])).toBe(false)
  expect(await canApply({ check: unknown, canWaive: true }, ['c'])).toBe(true)
  expect(await canApply({ check: () => new Promise(() => {}), timeoutMs: 1 }, ['c'])).toBe(false)
  expect(await canApply({ check: () => ({ message: t('no') }), canWaive: true }, ['c'])).toBe(false)
})

test('of two applies at once, one runs', async () => {
  const { console, cluster } = setUp()
  const plans = [await console.plan(), await console.plan({ to: 'n3' })]
  const answers = await Promise.all(plans.map(({ id }) => console.call('apply', { id })))
  expect(answers.map(({ refusal }) => refusal?.code)).toEqual([undefined, 'busy'])
  await console.ended()
  expect(cluster.leader).toBe('n2')
})

test.each([
  ['never catches up', { 'catch-up': { isDone: async () => false } }],
  ['hangs', { 'catch-up': { isDone: () => new Promise(() => {}) } }],
])('writes resume by themselves if the candidate %s', async (_name, overrides) => {
  const { console, cluster } = setUp()
  cluster.overrides = overrides
  const run = await console.perform({ maxPauseMs: 50 })
  expect(run).toMatchObject({ state: 'rolled-back', pausedSinceMs: null })
  expect(run.failure.message.en).toContain('exceeded its budget')
  expect(cluster).toMatchObject({ leader: 'n1', paused: false, sent: ['pause'] })
})

test('a cancelled run rolls back, as does one whose console stops', async () => {
  for (const stop of [(console, id) => console.call('cancel', { id }), (console) => console.operations.close()]) {
    const { console, cluster } = setUp()
    cluster.caughtUp = false
    const { id } = await console.plan({ maxPauseMs: 60_000 })
    await console.call('apply', { id })
    await vi.waitUntil(() => cluster.paused)
    await stop(console, id)
    expect(await console.ended()).toMatchObject({ state: 'rolled-back' })
    expect(cluster.paused).toBe(false)
  }
})

test('a rejected promotion is rolled back; an unobserved one is not, and is not sent again', async () => {
  const rejected = setUp()
  rejected.cluster.overrides.promote = {
    send: () => Promise.reject(new OperationError({ message: t('denied') }, { hadNoEffect: true })),
  }
  expect(await rejected.console.perform()).toMatchObject({ state: 'rolled-back' })
  expect(rejected.cluster.paused).toBe(false)

  const { console, cluster } = setUp()
  cluster.overrides.promote = { send: () => Promise.reject(new Error('reset')), timeoutMs: 200 }
  const run = await console.perform()
  expect(run).toMatchObject({ state: 'halted', canUndo: false, canContinue: true })
  expect(cluster).toMatchObject({ paused: true, sent: ['pause', 'promote'] })
  expect((await console.plan()).canApply).toBe(false)
  cluster.leader = 'n2'
  expect(await console.finish('continue', run.plan)).toMatchObject({ state: 'done' })
  expect(cluster.sent).toEqual(['pause', 'promote', 'repoint', 'resume'])
})

test('a bystander that fails does not keep writes paused', async () => {
  const { console, cluster } = setUp()
  cluster.overrides.repoint = { send: () => Promise.reject(new OperationError({ message: t('down') })) }
  const run = await console.perform()
  expect(run).toMatchObject({ state: 'failed', steps: ['done', 'done', 'done', 'failed', 'done'], canUndo: false })
  expect(cluster.paused).toBe(false)
  cluster.overrides = {}
  expect(await console.finish('continue', run.plan)).toMatchObject({ state: 'done' })
  expect(cluster).toMatchObject({ repointed: true, paused: false })
})

test('once writes are paused, the steps go on without a journal', async () => {
  const { console, cluster } = setUp()
  const send = () => {
    cluster.paused = true
    vi.spyOn(fs, 'writeSync').mockImplementation(() => {
      throw new Error('EIO')
    })
  }
  cluster.overrides.pause = { send }
  expect(await console.perform()).toMatchObject({ state: 'done' })
  expect(cluster).toMatchObject({ leader: 'n2', paused: false })
})

const CUTS = ['pause', 'promote', 'repoint', 'resume'].flatMap((id) =>
  ['before', 'sent', 'after'].map((phase) => [phase, id]),
)

test.each(CUTS)(
  'after a crash (%s %s), the next console continues, although the pause has lapsed',
  async (phase, stepId) => {
    const world = setUp()
    const { id, next } = await crashAt(world, phase, stepId)
    if (world.cluster.leader === 'n1') world.cluster.paused = false
    expect(await next.operations.interrupted()).toMatchObject([{ state: 'interrupted', canContinue: true }])
    expect(await next.finish('continue', { id })).toMatchObject({ state: 'done' })
    expect(world.cluster).toMatchObject({ leader: 'n2', paused: false, repointed: true })
    expect(world.cluster.sent.filter((each) => each !== 'pause')).toEqual(['promote', 'repoint', 'resume'])
    expect((await world.startConsole().call('get', { id })).run.state).toBe('done')
  },
)

test.each(CUTS)('after a crash (%s %s), undo works only before the point of no return', async (phase, stepId) => {
  const world = setUp()
  const { id, next } = await crashAt(world, phase, stepId)
  const outcome = await next.finish('undo', { id })
  if (stepId !== 'pause') return expect(outcome).toMatchObject({ code: 'wrong-state' })
  expect(outcome).toMatchObject({ state: 'rolled-back' })
  expect(world.cluster).toMatchObject({ leader: 'n1', paused: false })
})

test('an interrupted run is shown although the password to check it is unavailable', async () => {
  const world = setUp()
  const { id, next } = await crashAt(world, 'after', 'pause')
  world.settings.lacksSecret = true
  expect((await next.call('get', { id })).run.state).toBe('interrupted')
  expect(await next.operations.interrupted()).toHaveLength(1)
})

test('a record that a crash has cut is ignored, and the journal goes on after it', async () => {
  const world = setUp()
  const { id } = await crashAt(world, 'after', 'pause')
  const file = path.join(world.directory, `${id}.journal`)
  fs.writeFileSync(file, fs.readFileSync(file, 'utf8').trimEnd().slice(0, -10))
  const next = world.startConsole()
  expect((await next.call('get', { id })).run.steps[0]).toBe('done')
  expect(await next.finish('continue', { id })).toMatchObject({ state: 'done' })
  expect((await world.startConsole().call('get', { id })).run.state).toBe('done')
})

/** Two servers over one set of keys. `elect` gives a server a new term; null isolates both. */
function setUpServers() {
  const world = setUp()
  const [keys, listeners, servers] = [new Map(), { keys: [], role: [] }, []]
  const shared = { active: 0, term: 1, onWrite: async () => {} }
  const put = (key, value) => (keys.set(key, structuredClone(value)), listeners.keys.forEach((each) => each([key])))
  for (const at of [0, 1]) {
    const role = () =>
      shared.active === 'off' ? null : shared.active === null ? 'isolated' : shared.active === at ? 'active' : 'standby'
    const term = () => (shared.active === at ? shared.term : null)
    const ha = {
      role,
      term,
      status: () => ({ role: role(), reason: 'Down.', peers: [{ name: 'b', url: 'https://b/', isActive: true }] }),
      onChange: (listener) => listeners.role.push(listener),
      onKeys: (listener) => listeners.keys.push(listener),
      nameOf: () => 'Shop',
      idOf: () => 'c',
      has: (key) => keys.has(key),
      read: (key) => structuredClone(keys.get(key)),
      keys: (prefix) => [...keys.keys()].filter((key) => key.startsWith(prefix)),
      async write(key, value, fence = null) {
        await shared.onWrite(value)
        const isAllowed = shared.active !== null && (fence === null || fence === term())
        if (isAllowed) put(key, value)
        return isAllowed
      },
    }
    folders.push(fs.mkdtempSync(path.join(tmpdir(), 'quorate-operations-')))
    servers.push(world.startConsole({ ha, directory: folders.at(-1) }))
  }
  const elect = (active) => {
    Object.assign(shared, { active, term: shared.term + 1 })
    for (const listener of listeners.role) listener()
  }
  return { world, servers, shared, keys, put, elect }
}

function onceAt(phase, stepId, act) {
  const listener = (event) => {
    if (event.phase !== phase || event.stepId !== stepId) return
    unsubscribe('quorate:operation:step', listener)
    act()
  }
  subscribe('quorate:operation:step', listener)
}

test('a standby plans, names the active server, and shows its run', async () => {
  const [active, standby] = setUpServers().servers
  const plan = await standby.plan()
  expect((await standby.finish('apply', plan)).message.en).toContain('b (https://b/)')
  expect((await active.finish('apply', plan)).state).toBe('done')
  expect((await standby.ended()).state).toBe('done')
})

test.each(['pause', 'promote', 'resume'])(
  'a server that loses its term after recording %s does not send it, and its successor finishes',
  async (stepId) => {
    const { world, servers, shared, elect } = setUpServers()
    // As after a freeze: no listener has run yet.
    onceAt('before', stepId, () => {
      Object.assign(shared, { active: 1 })
      setImmediate(() => (world.cluster.sent.push('handover'), elect(1)))
    })
    await servers[0].call('apply', await servers[0].plan())
    for (const server of servers) expect((await server.ended()).state).toBe('done')
    const steps = ['pause', 'promote', 'repoint', 'resume']
    expect(world.cluster.sent).toEqual(steps.toSpliced(steps.indexOf(stepId), 0, 'handover'))
  },
)

test('a step whose record is refused is not sent, and the run waits for a waiver or an election', async () => {
  const { world, servers, shared, elect } = setUpServers()
  const plan = await servers[0].plan()
  shared.onWrite = async (records) => void (shared.term === 1 && records.at(-1).index === 2 && elect(null))
  expect((await servers[0].finish('apply', plan)).state).toBe('interrupted')
  expect(world.cluster.sent).toEqual(['pause'])
  expect((await servers[0].finish('undo', plan)).code).toBe('conditions-not-met')
  expect((await servers[0].finish('undo', { ...plan, waive: ['ha-election'] })).state).toBe('rolled-back')
  await servers[0].finish('apply', await servers[0].plan({}, ['ha-election']))
  elect(0)
  await vi.waitUntil(async () => (await servers[1].call('get', plan)).run.state === 'rolled-back')
})

test('a point of no return is not sent if recording it has used up the pause budget', async () => {
  const { world, servers, shared } = setUpServers()
  const plan = await servers[0].plan()
  shared.onWrite = async (records) => {
    if (records.at(-1).index === 2 && records.at(-1).status === 'sent')
      vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 5_000)
  }
  expect((await servers[0].finish('apply', plan)).state).toBe('rolled-back')
  expect(world.cluster.sent).toEqual(['pause'])
})

test('an isolated server applies only a plan that has the waiver', async () => {
  const { servers, elect } = setUpServers()
  const early = await servers[0].plan()
  elect(null)
  expect((await servers[0].finish('apply', early)).advice.en).toContain('--waive ha-election')
  expect((await servers[0].plan()).canApply).toBe(false)
  expect((await servers[0].finish('apply', await servers[0].plan({}, ['ha-election']))).state).toBe('done')
  elect(1)
  await vi.waitUntil(() => servers[1].operations.latestRun('c')?.state === 'done')
})

test('a run goes on when high availability is turned on meanwhile', async () => {
  const { servers, elect } = setUpServers()
  elect('off')
  onceAt('sent', 'pause', () => elect(0))
  expect(await servers[0].perform()).toMatchObject({ state: 'done', pausedSinceMs: null })
})

test('a published plan brings no host command, and a malformed one is ignored', async () => {
  const { world, servers, keys, put } = setUpServers()
  const published = keys.get(`operations/plans/${(await servers[0].plan()).id}`)
  published.header.plan.id = '0000000a'
  published.basis.snapshot.services = { n1: { host: 'db1', stop: 'true', start: 'true' } }
  put('operations/plans/0000000a', published)
  put('operations/runs/0000000a', [{ type: 'applied', atMs: NOW, operator: 'ann', reason: null }])
  expect(await servers[0].ended()).toMatchObject({
    state: 'interrupted',
    failure: { message: { en: expect.stringContaining('whose host commands differ') } },
  })
  expect(world.cluster.sent).toEqual([])
  put('operations/plans/0000000b', { cluster: 'Shop', header: { version: 1, plan: { id: '0000000b' } } })
  expect(await servers[0].call('get', { id: '0000000b' })).toBeUndefined()
})

test("a plan with another server's file is refused for that reason", async () => {
  const { servers, keys, put } = setUpServers()
  const published = keys.get(`operations/plans/${(await servers[1].plan()).id}`)
  published.header.plan.id = '0000000a'
  published.basis.request.file = '/var/snapshot.db'
  put('operations/plans/0000000a', published)
  expect((await servers[0].finish('apply', { id: '0000000a' })).message.en).toContain('--file is a path on that server')
})

const ADDED = ['before', 'before-restart', 'before-pause', 'in-pause', 'after-pause', 'after-restart', 'after']

/** A participant with a step in every position. `behaviour` replaces what a step does, by position. */
function withParticipant(world, { isRequired = true, ...behaviour } = {}) {
  const participant = {
    name: 'test',
    positions: ADDED,
    steps: () =>
      participant.positions.map((at) => ({
        id: 'step',
        at,
        memberId: 'n1',
        title: t(at),
        command: '',
        timeoutMs: 20_000,
        isRequired,
      })),
    async run({ at }, context) {
      world.cluster.sent.push(context.outcome === null ? at : `${at} ${context.outcome}`)
      await behaviour[at]?.(context)
    },
  }
  world.cluster.overrides.pause = { stopsMember: true }
  const ports = { participants: () => [participant] }
  return { participant, ports, console: world.startConsole(ports) }
}
const refuse = () => Promise.reject(new OperationError({ message: t('No.') }))
const hang = ({ signal }) => new Promise((_resolve, reject) => signal.addEventListener('abort', reject))

test('the steps of a participant are in the plan, and run in their positions', async () => {
  const world = setUp()
  const run = await withParticipant(world).console.perform()
  const order =
    'before,before-restart,before-pause,pause,in-pause,promote,repoint,resume,after-pause,after-restart,after'
  expect(world.cluster.sent.join()).toBe(`${order} done`)
  expect(run.plan.steps.map(({ title }) => title.en).join()).toBe(order.replace('in-pause', 'catch-up,in-pause'))
  expect(run.state).toBe('done')
})

test.each([
  ['before', 'before,after rolled-back'],
  ['before-restart', 'before,before-restart,after-restart rolled-back,after rolled-back'],
  [
    'in-pause',
    'before,before-restart,before-pause,pause,in-pause,after-pause rolled-back,after-restart rolled-back,after rolled-back',
  ],
])('a failure at %s rolls back, and closes the spans that had begun', async (at, sent) => {
  const world = setUp()
  const run = await withParticipant(world, { [at]: refuse }).console.perform()
  expect(run).toMatchObject({ state: 'rolled-back', failure: { message: t('No.') } })
  expect(world.cluster.sent.join()).toBe(sent)
  expect(world.cluster).toMatchObject({ leader: 'n1', paused: false })
})

test('the failure of an added step that is not required is only reported', async () => {
  const run = await withParticipant(setUp(), { isRequired: false, before: refuse, after: refuse }).console.perform()
  expect(run).toMatchObject({ state: 'done', results: [t('No.'), t('No.')] })
})

test('a required step after the operation fails it, and continuing repeats only that step', async () => {
  const world = setUp()
  const { console } = withParticipant(world, { after: vi.fn().mockImplementationOnce(refuse) })
  const run = await console.perform()
  expect(run).toMatchObject({ state: 'failed', canUndo: false })
  world.cluster.sent = []
  expect(await console.finish('continue', run.plan)).toMatchObject({ state: 'done' })
  expect(world.cluster.sent).toEqual(['after done'])
})

test('a step in the pause gets only what is left of the budget', async () => {
  const world = setUp()
  const run = await withParticipant(world, { 'in-pause': hang }).console.perform({ maxPauseMs: 50 })
  expect(run).toMatchObject({ state: 'rolled-back', failure: { message: { en: expect.stringContaining('budget') } } })
  expect(world.cluster.paused).toBe(false)
})

test('cancelling ends an added step', async () => {
  const world = setUp()
  const { console } = withParticipant(world, { isRequired: false, before: hang })
  const plan = await console.plan()
  await console.call('apply', plan)
  await vi.waitUntil(() => world.cluster.sent.length > 0)
  expect(await console.finish('cancel', plan)).toMatchObject({ state: 'rolled-back' })
  expect(world.cluster.sent).toEqual(['before', 'after rolled-back'])
})

test('other added steps refuse a plan, but do not keep an interrupted run from continuing', async () => {
  const world = setUp()
  const { console, participant, ports } = withParticipant(world)
  const plan = await console.plan()
  participant.positions = ADDED.slice(0, -1)
  expect(await console.finish('apply', plan)).toMatchObject({ code: 'cluster-changed' })
  world.console = console
  const { id } = await crashAt(world, 'after', 'promote')
  participant.positions = []
  world.cluster.sent = []
  expect(await world.startConsole(ports).finish('continue', { id })).toMatchObject({ state: 'done' })
  expect(world.cluster.sent.join()).toBe('before-restart,before-pause,repoint,resume,after-pause,after-restart')
})

function watching(console) {
  console.operations.watch()
  onTestFinished(() => console.operations.close())
  return console
}
const reaches = (console, fields) =>
  vi.waitFor(() => expect(console.operations.latestRun('c')).toMatchObject(fields), 15_000)

/** A switchover that exceeds its budget, and cannot reach the leader until `link.isUp`. */
function cutAfterPause({ cluster }) {
  const link = { isUp: false }
  const undo = async () => {
    if (!link.isUp) throw new Error('unreachable')
    cluster.paused = false
  }
  Object.assign(cluster, { caughtUp: false, overrides: { pause: { undo, timeoutMs: 200 } } })
  return link
}

/** Holds the command of a step in a session, which can be ended once `link.isUp`. */
function holdCommand(world, stepId) {
  const link = { isUp: false, ended: [], beforeEnd() {} }
  const endSession = async (id) => link.isUp && (link.beforeEnd(), link.ended.push(id) > 0)
  world.openControl = () => ({ tracker: new CommandTracker(endSession), close() {} })
  const send = ({ control }) =>
    control('n1').tracker.send(
      '7',
      () => new Promise(() => {}),
      () => false,
    )
  world.cluster.overrides[stepId] = { send, timeoutMs: 200 }
  return link
}

test.each(['this console', 'the next console'])('%s completes a rollback once the leader is back', async (who) => {
  const world = setUp()
  const link = cutAfterPause(world)
  const run = await world.console.perform({ maxPauseMs: 100 })
  expect(run).toMatchObject({ state: 'halted', recovery: 'undo', isWatched: false })
  const console = watching(who === 'this console' ? world.console : world.startConsole())
  link.isUp = true
  await reaches(console, { state: 'rolled-back', pausedSinceMs: null })
  expect(world.cluster.paused).toBe(false)
  await vi.waitFor(() => expect(world.audit.map(({ outcome }) => outcome)).toEqual(['halted', 'rolled-back']))
})

test.each(CUTS)('after a crash (%s %s), a console that stays ends the run by itself', async (phase, stepId) => {
  const world = setUp()
  const { id, next } = await crashAt(world, phase, stepId)
  const [state, leader, request] = stepId === 'pause' ? ['rolled-back', 'n1', 'undo'] : ['done', 'n2', 'continue']
  await reaches(watching(next), { state })
  expect(world.cluster).toMatchObject({ leader, paused: false })
  expect(world.cluster.sent).not.toContain('LOST WRITES')
  expect(await next.call(request, { id })).toMatchObject({ run: { state } })
})

test.each([
  ['before', 'promote', { paused: false }, { state: 'rolled-back' }],
  ['after', 'pause', { leader: 'n3' }, { state: 'halted', recovery: 'watch' }],
  ['before', 'promote', { leader: 'n3' }, { state: 'halted' }],
  ['after', 'promote', { leader: 'n1' }, { state: 'halted' }],
])('after a crash (%s %s) and the change %o by hand, nothing is sent', async (phase, stepId, change, end) => {
  const world = setUp()
  const { next } = await crashAt(world, phase, stepId)
  const left = structuredClone(Object.assign(world.cluster, change))
  world.nowMs += 100 * PLAN_LIFETIME_MS
  await reaches(watching(next), end)
  expect(world.cluster).toEqual(left)
})

test.each([{ mode: 'read-only' }, { isLocked: true }])('with %o, a pause names its way out, and waits', async (bar) => {
  const world = setUp()
  const { id, next } = await crashAt(world, 'after', 'pause')
  const allowed = { ...world.settings, isLocked: false }
  Object.assign(world.settings, bar)
  const { operation } = watching(next).operations.annotate({ ...responding('n2'), clusterId: 'c' })
  expect(operation).toMatchObject({ id, state: 'paused', next: 'undo' })
  Object.assign(world.settings, allowed)
  await reaches(next, { state: 'rolled-back' })
})

test('a server that is elected long after a pause undoes it, and begins no hand-over', async () => {
  const { world, servers, elect } = setUpServers()
  onceAt('after', 'pause', () => elect(null))
  expect((await servers[0].perform()).state).toBe('interrupted')
  world.nowMs += 100 * PLAN_LIFETIME_MS
  servers.forEach(watching)
  elect(1)
  await reaches(servers[0], { state: 'rolled-back' })
  expect(world.cluster).toMatchObject({ leader: 'n1', paused: false, sent: ['pause'] })
})

test('the next active server completes a rollback', async () => {
  const { world, servers, elect } = setUpServers()
  const link = cutAfterPause(world)
  await servers[0].perform({ maxPauseMs: 100 })
  await reaches(watching(servers[1]), { state: 'halted' })
  elect(1)
  link.isUp = true
  await reaches(servers[0], { state: 'rolled-back' })
})

test('a rollback stops for good once another member leads', async () => {
  const world = setUp()
  const link = cutAfterPause(world)
  await world.console.perform({ maxPauseMs: 100 })
  world.cluster.leader = 'n3'
  link.isUp = true
  await reaches(watching(world.console), { state: 'halted', recovery: 'watch' })
  expect(world.cluster.paused).toBe(true)
})

test('a run is not rolled back while its command can act, and a late effect is undone', async () => {
  const world = setUp()
  const link = holdCommand(world, 'pause')
  expect(await world.console.perform()).toMatchObject({ state: 'unknown', recovery: 'undo' })
  const next = watching(world.startConsole())
  expect((await next.plan()).canApply).toBe(false)
  Object.assign(link, { isUp: true, beforeEnd: () => (world.cluster.paused = true) })
  await reaches(next, { state: 'rolled-back' })
  expect([link.ended, world.cluster.paused]).toEqual([['7'], false])
}, 30_000)

test.each([
  ['is finished if it took effect late', 'n2', 1],
  ['is repeated only after its session has ended', 'n1', 2],
])(
  'a promotion without a reply %s',
  async (_name, leader, count) => {
    const world = setUp()
    const link = holdCommand(world, 'promote')
    expect(await world.console.perform()).toMatchObject({ state: 'halted', recovery: 'continue' })
    world.cluster.overrides = {}
    Object.assign(link, { isUp: true, beforeEnd: () => (world.cluster.leader = leader) })
    await reaches(watching(world.console), { state: 'done' })
    expect(world.cluster.sent.filter((id) => id === 'promote')).toHaveLength(count)
    expect(world.cluster).toMatchObject({ leader: 'n2', paused: false })
  },
  30_000,
)

test('a command is still cancelled after the user has closed its run', async () => {
  const world = setUp()
  const link = holdCommand(world, 'promote')
  const { plan } = await watching(world.console).perform()
  expect(await world.console.finish('cancel', plan)).toMatchObject({ state: 'abandoned', recovery: 'watch' })
  link.isUp = true
  await vi.waitUntil(() => world.console.operations.latestRun('c').recovery === undefined, 15_000)
  expect([link.ended, world.cluster.sent]).toEqual([['7'], ['pause', 'promote']])
}, 30_000)

test('only a failover with a waiver passes a stopped run', async () => {
  const world = setUp()
  cutAfterPause(world)
  const { call, perform, finish } = watching(world.console)
  await perform({ maxPauseMs: 100 })
  const plan = async (verb, waive) => (await call('plan', { clusterId: 'c', verb, input: { to: 'n2' }, waive })).plan
  expect((await plan('switchover', ['no-other-operation'])).canApply).toBe(false)
  expect(await finish('apply', await plan('failover', []))).toMatchObject({ code: 'conditions-not-met' })
  world.cluster.caughtUp = true
  expect(await finish('apply', await plan('failover', ['no-other-operation']))).toMatchObject({ state: 'done' })
})

/** A run whose first step is a stop command that hangs until `host.hasEnded`. */
async function hangOnStop(verb) {
  const world = setUp()
  const host = { hasEnded: false }
  async function shell(_service, script, _signal, register) {
    await register?.()
    return script === 'halt' ? new Promise(() => {}) : { exitCode: 0, output: host.hasEnded ? GONE : '' }
  }
  world.settings.services = { n3: { host: 'db3', stop: 'halt', start: 'boot' } }
  world.hasNewStep = true
  world.cluster.overrides.new = { memberId: 'n3', send: (context) => context.shell('n3', 'halt'), timeoutMs: 100 }
  const console = world.startConsole({ shell })
  const plan = async (next) =>
    (await console.call('plan', { clusterId: 'c', verb: next, input: { to: 'n2' }, waive: [] })).plan
  expect(await console.finish('apply', await plan(verb))).toMatchObject({ state: 'unknown' })
  return { world, host, console, plan }
}

test.each([
  ['failover', false],
  ['switchover', true],
])('whether the hung stop of a %s holds up a failover and alerts: %s', async (verb, holdsUp) => {
  const { console, plan } = await hangOnStop(verb)
  expect((await plan('switchover')).canApply).toBe(false)
  expect((await plan('failover')).canApply).toBe(!holdsUp)
  expect('operation' in console.operations.annotate({ ...responding('n2'), clusterId: 'c' })).toBe(holdsUp)
})

test('a failover whose stop hung ends as soon as the old primary has been killed', async () => {
  const { world, host, console } = await hangOnStop('failover')
  host.hasEnded = true
  world.polled = (each) => (each.nodeId === 'n3' ? unreachable('n3', 'refused', Date.now()) : each)
  await reaches(watching(console), { state: 'rolled-back' })
}, 30_000)

test.each([
  [60_000, true],
  [100, false],
])('with an engine that allows a pause of %d ms, a rollback advises --max-pause: %s', async (capMs, isAdvised) => {
  const world = Object.assign(setUp(), { capMs })
  world.cluster.caughtUp = false
  const { failure } = await world.console.perform({ maxPauseMs: 200 })
  expect(failure.advice.en.includes('--max-pause')).toBe(isAdvised)
})

test('a start whose configuration cannot be read needs a waiver', async () => {
  const world = setUp()
  world.cluster.overrides.repoint = { effects: [{ kind: 'starts', memberId: 'n3' }] }
  world.readStart = async () => ({})
  expect((await world.console.plan()).canApply).toBe(true)
  world.readStart = () => Promise.reject(new Error('Permission denied for hunter22'))
  const plan = await world.console.plan()
  expect(plan.canApply).toBe(false)
  expect(plan.conditions.find(({ code }) => code === 'starts-with-data')).toMatchObject({
    status: 'unknown',
    reason: { message: { en: expect.stringMatching(/n3.*Permission denied for \*{3}/) } },
  })
})

test.each([
  ['journal', ({ plan, ...rest }) => ({ ...rest, ...(plan && { plan: { ...plan, expects: undefined } }) })],
  ['basis', (basis) => ({ ...basis, snapshot: { ...basis.snapshot, leadership: undefined } })],
])('a run whose %s is from before 0.7 can only be cancelled', async (kind, change) => {
  const world = setUp()
  const { id } = await crashAt(world, 'after', 'pause')
  rewriteValues(path.join(world.directory, `${id}.${kind}`), change)
  const next = world.startConsole()
  const { run } = await next.call('get', { id })
  expect(run).toMatchObject({ state: 'interrupted', canCancel: true, canContinue: false, canUndo: false })
  expect(run).not.toHaveProperty('recovery')
  for (const request of ['continue', 'undo'])
    expect(await next.call(request, { id })).toMatchObject({ refusal: { code: 'wrong-state', ...run.failure } })
  expect(await next.call('cancel', { id })).toMatchObject({ run: { state: 'abandoned' } })
  expect(world.cluster.sent).toEqual(['pause'])
})

test('a run of an earlier release keeps its own steps', async () => {
  const world = setUp()
  const { id, next } = await crashAt(world, 'after', 'promote')
  world.hasNewStep = true
  world.cluster.overrides.resume = { command: 'reworded' }
  expect(await next.finish('continue', { id })).toMatchObject({ state: 'done' })
  expect(world.cluster.sent).toEqual(['pause', 'promote', 'repoint', 'resume'])
})

test('a rollback that ends at a safe point says what stays changed', async () => {
  const world = Object.assign(setUp(), { hasNewStep: true })
  world.cluster.overrides = {
    new: { isSafePoint: true, leaves: { message: t('n1 is changed.'), advice: t('Reverse it.') } },
    'catch-up': { isDone: () => Promise.reject(new OperationError({ message: t('n2 died.') })) },
    resume: { leaves: { message: t('All are changed.') } },
  }
  expect(await world.console.perform()).toMatchObject({
    state: 'rolled-back',
    failure: { message: { en: 'n2 died. n1 is changed.' }, advice: { en: 'Reverse it.' } },
  })
})
