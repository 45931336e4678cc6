import { expect, test } from 'vitest'
import { present } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { parseCluster, parseMemberStatus } from '../responses'
import { cluster, clusterMember, primary } from '../responses.fixture'
import type { Answer, PatroniContext, PatroniControl } from './control'
import { handOverSteps, handOverWarnings } from './hand-over'

const CANDIDATE = { id: 'p1', name: 'p1', isStreaming: true, isSynchronous: false }
const STEPS = handOverSteps({
  topology: {
    leader: { id: 'p2', name: 'p2', timeline: '1' },
    standbys: [CANDIDATE],
    synchronousMode: 'off',
    hasScheduledSwitchover: false,
  },
  candidates: [CANDIDATE],
})
const step = (id: string) =>
  present(
    STEPS.find((each) => each.id === id),
    'the step exists',
  )

/** Every member responds as a primary on timeline 1, at the position 10,485,760. */
function contextWith({ holder = 'p2', answer = { status: 200, reason: '' } as Answer, fork = 0n }): PatroniContext {
  const memory = new Map<string, string>()
  const control: Partial<PatroniControl> = {
    status: () => Promise.resolve(parseMemberStatus(primary())),
    cluster: () => Promise.resolve(parseCluster(cluster({ members: holder ? [clusterMember(holder, 'leader')] : [] }))),
    history: () => Promise.resolve([[1n, fork]]),
    send: () => Promise.resolve(answer),
  }
  const context: Partial<PatroniContext> = {
    control: () => control as PatroniControl,
    remember: (key, value) => void memory.set(key, value),
    recall: (key) => memory.get(key),
    signal: AbortSignal.abort(),
  }
  return context as PatroniContext
}

test.each([
  { status: 401, reason: 'not authenticated' },
  { status: 412, reason: 'leader name does not match' },
  { status: 503, reason: 'Switchover failed' },
])('$status $reason is a failure without effect', async (answer) => {
  await expect(step('switchover').send?.(contextWith({ answer }))).rejects.toMatchObject({
    hadNoEffect: true,
    message: expect.stringContaining(answer.reason) as string,
  })
})

test('an unknown status is left to observation', async () => {
  const context = contextWith({ answer: { status: 503, reason: 'Switchover status unknown' } })
  await expect(step('switchover').send?.(context)).resolves.toBeUndefined()
})

test('the lock decides whether the hand-over is done', async () => {
  const outcome = (holder: string) =>
    step('switchover')
      .isDone?.(contextWith({ holder }))
      .catch((error: unknown) => (error instanceof OperationError ? error.message : 'under way'))
  expect(await Promise.all(['p2', '', 'p1', 'p3'].map(async (holder) => outcome(holder)))).toEqual([
    false,
    'under way',
    true,
    'Patroni has promoted p3 instead of p1.',
  ])
})

test('a timeline that forks before the last position of the old primary is reported', async () => {
  const verify = async (fork: bigint) => {
    const context = contextWith({ fork })
    await step('switchover').send?.(context)
    return step('verify').isDone?.(context)
  }
  expect(await verify(10_485_760n)).toBe(true)
  await expect(verify(10_485_700n)).rejects.toThrow('missing at least 60 bytes')
})

/** The successor is down, and the lock is `holder`'s. */
async function afterSuccessorDied(holder: string): Promise<PatroniContext> {
  const context = contextWith({ holder, fork: 10_485_760n })
  await step('switchover').send?.(context)
  const refuse = () => Promise.reject(new Error('refused'))
  const down = { status: refuse, cluster: refuse, history: refuse } as unknown as PatroniControl
  return { ...context, control: (id) => (id === CANDIDATE.id ? down : context.control(id)) }
}

test('the fork is verified through another member while the successor is down', async () => {
  expect(await step('verify').isDone?.(await afterSuccessorDied(''))).toBe(true)
})

test.each([
  ['p1', 'waits'],
  ['', 'waits'],
  ['p2', 'p2 has taken the leader lock from p1.'],
])('a wait for the followers of a dead leader ends only if another member has the lock: "%s"', async (holder, end) => {
  const outcome = await step('follow')
    .isDone?.(await afterSuccessorDied(holder))
    .catch((error: unknown) => (error instanceof OperationError ? error.message : 'waits'))
  expect(outcome).toBe(end)
})

test.each([
  ['off', true],
  ['on', true],
  ['strict', false],
] as const)(
  'with synchronous mode %s, the first writes of the new primary are at risk: %s',
  (synchronousMode, isAtRisk) => {
    const warnings = handOverWarnings({
      topology: { leader: CANDIDATE, synchronousMode, hasScheduledSwitchover: false },
      candidates: [CANDIDATE],
    } as never)
    expect(warnings.some(({ en }) => en.includes('fails before a standby follows'))).toBe(isAtRisk)
  },
)
