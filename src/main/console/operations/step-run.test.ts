import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Plan } from '#contract/plans'
import { asTranslations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { derive, thresholdsFor } from '#core/observe'
import { expectedMembers, leader, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { NotSentError } from '#main/ssh'
import { CommandTracker } from './command-tracker'
import { describeStep } from './describe-step'
import { Execution } from './execution'
import type { Gate } from './gate'
import type { Fleet } from './gate/fleet'
import { NO_FLEET } from './gate/fleet.fixture'
import { GONE } from './host-command'
import type { OperableCluster, OperationsPorts } from './ports'
import { Progress, type Change } from './progress'
import { Session } from './session'
import { StepRun } from './step-run'
import { OperationError, type ClusterSnapshot, type Procedure, type Step } from './verb'
import { Waiting } from './waiting'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const IDS = ['n1', 'n2', 'n3']
const SERVICE = { host: 'db2', stop: 'halt', start: 'boot', logFiles: ['/log'] }
const START: Partial<Step<unknown>> = {
  host: 'db2',
  command: 'boot',
  send: async (context) => void (await context.shell('n2', 'boot')),
}
const refused = (): Error => Object.assign(new Error('refused'), { syscall: 'connect' })

const ledBy = (id: string): NodeObservation[] =>
  IDS.map((each) => (each === id ? leader : responding)(each, { leader: id })).map((each) => ({
    ...each,
    groups: each.groups.map((group) => ({ ...group, rule: 'primary' })),
  }))

/** Steps on n2, whose host runs each script at once. */
function setUp(...parts: Partial<Step<unknown>>[]) {
  const world = {
    observations: ledBy('n1'),
    /** The SSH error code of its host; null while that is up. */
    outage: null as string | null,
    /** The connection breaks once a command has arrived. */
    breaks: false,
    canCancel: true,
    probe: '',
    ran: [] as string[],
    checks: 0,
    control: {},
  }
  const view = () => {
    const moment = { clusterId: 'c', atMs: NOW, expected: expectedMembers(IDS), observations: world.observations }
    return { moment, derivation: derive(moment, NOW, thresholdsFor(1_000)) }
  }
  const shell: OperationsPorts['shell'] = async (_service, script, _signal, prelude) => {
    if (world.outage !== null) throw new NotSentError({ code: world.outage, message: 'No route.' })
    if ((await prelude?.()) === undefined)
      return { exitCode: 0, output: script.includes(GONE) ? (world.canCancel ? GONE : '') : world.probe }
    world.ran.push(script)
    if (world.breaks) throw new Error('reset')
    return { exitCode: 0, output: '' }
  }
  const steps = parts.map((part, i) => ({
    id: `${i}`,
    memberId: 'n2',
    title: asTranslations('Step'),
    command: '',
    ...part,
  }))
  const plan = {
    isDirect: true,
    pause: null,
    candidate: null,
    steps: steps.map((each) => describeStep(each, undefined)),
  }
  const progress = Progress.of(plan as unknown as Plan, [], [{ type: 'applied', operator: '', reason: null, atMs: 0 }])
  const info = { id: 'c', kind: 'redis' }
  const openControl = () => ({ ...world.control, close() {} })
  const cluster = { info, view, observe: async () => view(), openControl } as unknown as OperableCluster
  const snapshot = { info, ...view(), services: { n2: SERVICE } } as unknown as ClusterSnapshot
  const session = new Session(cluster, snapshot, { operator: null, replication: null }, shell)
  const record = (change: Change): boolean => (progress.apply({ ...change, atMs: Date.now() }), true)
  const execution = new Execution({ steps } as unknown as Procedure<unknown>, progress, session, record)
  const gate = { whyNotSend: async () => ((world.checks += 1), null) } as unknown as Gate
  const signatures: Fleet['signatures'] = async () =>
    new Map([['redis', { programs: ['redis'], files: [], port: /$/ }]])
  const waiting = new Waiting(execution, { ...NO_FLEET, signatures })
  /** Resolves to `done`, or to the message of the first failure. */
  async function runAll(): Promise<string> {
    for (const [index, step] of steps.entries()) {
      const [run, over] = [new StepRun(execution, gate, step, index, () => {}), new AbortController()]
      void waiting.watch(run, over.signal)
      const failure = await run.run().finally(() => over.abort())
      if (failure !== null) return failure.explanation.message.en
    }
    return 'done'
  }
  let outcome: string | undefined
  let isStarted = false
  /** Lets the run go on for this long. Returns its outcome, once it has one. */
  async function after(ms: number): Promise<string | undefined> {
    if (!isStarted) void runAll().then((ended) => (outcome = ended))
    isStarted = true
    await vi.advanceTimersByTimeAsync(ms)
    return outcome
  }
  return Object.assign(world, { progress, after })
}

test('a command that never left is sent once its host is back, and pauses nothing meanwhile', async () => {
  const world = setUp({ ...START, pausesWrites: true, isPointOfNoReturn: true })
  world.outage = 'not-reached'
  expect(await world.after(10_000)).toBeUndefined()
  expect(world.progress.toRun(true)).toMatchObject({
    pausedSinceMs: null,
    pausedForMs: null,
    activity: { step: 0, member: 'n2', state: 'host-lost' },
  })
  expect(world.progress.isPastPointOfNoReturn).toBe(false)
  world.outage = null
  expect(await world.after(1_500)).toBe('done')
  expect([world.ran, world.checks]).toEqual([['boot'], 2])
  expect(world.progress.toRun(true)).not.toHaveProperty('activity')
})

test.each([
  ['not-reached', 31_000],
  ['login-rejected', 100],
])('a step whose host stays %s fails without any effect', async (code, withinMs) => {
  const world = setUp({ ...START, isDone: async () => false })
  world.outage = code
  expect(await world.after(withinMs)).toContain('No route.')
  expect(world.progress.mayBeInEffect(0)).toBe(false)
})

test('a script without a reply is repeated only once it is seen gone', async () => {
  const world = setUp({ host: 'db2', command: 'work', send: async ({ shell }) => void (await shell('n2', 'work')) })
  Object.assign(world, { breaks: true, canCancel: false })
  await world.after(10_000)
  expect([world.ran, world.progress.mayBeInEffect(0)]).toEqual([['work'], true])
  Object.assign(world, { breaks: false, canCancel: true })
  expect(await world.after(1_500)).toBe('done')
  expect(world.ran).toEqual(['work', 'work'])
})

/** A command to the engine whose first try loses its connection. */
function loseReply(later: () => Promise<void>) {
  const member = { tries: 0, isDone: false, hasEnded: false }
  const tracker = new CommandTracker(async () => member.hasEnded)
  const command = (): Promise<void> => ((member.tries += 1) === 1 ? Promise.reject(new Error('reset')) : later())
  const world = setUp({
    command: 'PROMOTE',
    isPointOfNoReturn: true,
    isDone: async () => member.isDone,
    send: (context) => (context.control('n2'), tracker.send('7', command, (error) => error instanceof OperationError)),
  })
  world.control = { tracker }
  return { world, member }
}

test.each([
  [true, 1],
  [false, 2],
])('a command whose effect is %s once its session has ended is sent %d times', async (isDone, tries) => {
  const { world, member } = loseReply(async () => void (member.isDone = true))
  await world.after(10_000)
  expect(member.tries).toBe(1)
  Object.assign(member, { isDone, hasEnded: true })
  expect([await world.after(1_500), member.tries]).toEqual(['done', tries])
})

test('the rejection of a repeat does not rule out the effect of the first try', async () => {
  const busy = new OperationError({ message: asTranslations('In progress.') }, { hadNoEffect: true })
  const { world, member } = loseReply(() => Promise.reject(busy))
  member.hasEnded = true
  expect([await world.after(31_000), member.tries]).toEqual([expect.stringContaining('In progress.'), 2])
  expect(world.progress.isPastPointOfNoReturn).toBe(true)
})

test.each([
  ['found no connection', refused, 2],
  ['may have arrived', () => new Error('reset'), 1],
])('the request for a hand-over by the engine that %s is sent %d times', async (_name, failure, count) => {
  const request = vi.fn<() => Promise<void>>().mockRejectedValueOnce(failure()).mockResolvedValue()
  const world = setUp({
    command: 'POST /switchover',
    pausesWrites: true,
    resumesWrites: true,
    isDone: async () => false,
    send: (context) => (context.control('n2') as { request: typeof request }).request(),
  })
  world.control = { request }
  await world.after(25_000)
  expect(request).toHaveBeenCalledTimes(count)
})

const WAIT: Partial<Step<unknown>> = { timeoutMs: 600_000, isDone: () => Promise.reject(new Error('not yet')) }
const ON_HOST = 'sees-processes\nhas 0\n'

test.each([
  ['n3', 'n3 has replaced n1 as the primary.'],
  ['n2', undefined],
])('a wait for n2 while %s takes over ends with: %s', async (successor, outcome) => {
  const world = setUp({ ...WAIT, isDone: () => new Promise(() => {}) })
  await world.after(5_000)
  world.observations = ledBy(successor)
  expect(await world.after(5_000)).toBe(outcome)
})

test.each([
  [
    'has exited',
    `${ON_HOST}log FATAL: no room\n`,
    'n2 was started, but is no longer running. Its log says: FATAL: no room',
  ],
  ['is recovering', `${ON_HOST}server 7 redis redis\n`, undefined],
  ['is controlled from another host', 'sees-processes\n', undefined],
])('a wait for a started server that %s', async (_name, probe, outcome) => {
  const world = setUp(START, WAIT)
  Object.assign(world, { probe, observations: world.observations.with(1, unreachable('n2', 'refused')) })
  expect(await world.after(6_000)).toBe(outcome)
})

test('a wait shows what the server runs, and ends once its copy keeps failing', async () => {
  const world = setUp(START, WAIT)
  const failure = (second: number): string => `log 10:00:0${second} copier: error: Permission denied\n`
  world.observations = world.observations.with(1, {
    ...responding('n2'),
    groups: [],
    extras: { databaseState: 'stopped' },
  })
  // These are of an earlier run.
  world.probe = `${ON_HOST}server 7 redis redis\nchild 7 copier\n${[1, 2, 3].map(failure).join('')}`
  expect(await world.after(20_000)).toBeUndefined()
  expect(world.progress.toRun(true)).toMatchObject({ activity: { step: 1, reported: 'stopped', program: 'copier' } })
  world.probe += failure(4) + failure(5)
  expect(await world.after(2_000)).toMatch(/fails at every attempt.*Permission denied/)
})
