import { expect, it } from 'vitest'
import { seededRandom, utf8Encode } from '#core/base'
import type { GroupRequest, Environment } from '../procedure'
import { encodeStep } from './steps'
import { stepOf, MoveScenario } from './scenario.fixture'

const LIMITS = { pageBytesMin: 300, pageBytesMax: 4_800, fewBytes: 2_400, spaceCheckBytes: 4_800 }
const VALUE_BYTES = 400

/** A slot with many values. `change` overwrites some of them. */
function filled(count: number): { scenario: MoveScenario; change: (changes: number) => void; copies: () => number } {
  const scenario = new MoveScenario()
  const random = seededRandom(1)
  const put = (at: number): unknown =>
    scenario.operate(1, {
      kind: 'put',
      key: `{${scenario.key}}${at}`,
      value: utf8Encode(String(random.next()).padEnd(VALUE_BYTES)),
    })
  for (let at = 0; at < count; at++) put(at)
  return {
    scenario,
    change: (changes) => {
      for (let each = 0; each < changes; each++) put(random.integer(0, count))
    },
    copies: () => loadsIn(scenario).reduce((sum, { payload }) => sum + payload.length, 0) / (count * VALUE_BYTES),
  }
}

const loadsIn = (scenario: MoveScenario): readonly GroupRequest[] =>
  scenario.requests.filter((request) => stepOf(request) === 'load')

/** Delays each response by `msFor` the bytes of request and response, or times out if that is too long. */
const slowed = ({ env }: MoveScenario, msFor: (bytes: number) => number): Environment => ({
  ...env,
  sendRequest: (request, withinMs, done) => {
    env.sendRequest(request, withinMs, (response) => {
      const ms = msFor(request.payload.length + (response.kind === 'answered' ? response.reply.length : 0))
      env.after(Math.min(ms, withinMs), () => {
        done(ms < withinMs ? response : { kind: 'unknown', message: 'Too late.' })
      })
    })
  },
})

it('a move whose keys are overwritten faster than they are copied is rolled back before one full copy', () => {
  const { scenario, change, copies } = filled(200)
  scenario.onRequest = (request) => {
    if (stepOf(request) === 'load') change(40)
  }
  scenario.finish(scenario.plan(LIMITS))
  scenario.expectConsistent()
  expect([scenario.outcome, copies() < 1]).toEqual(['too-fast', true])
})

it('one burst of writes does not roll a move back', () => {
  const { scenario, change } = filled(200)
  scenario.onRequest = (request) => {
    if (stepOf(request) === 'load') change(loadsIn(scenario).length === 3 ? 400 : 1)
  }
  scenario.finish(scenario.plan(LIMITS))
  expect(scenario.outcome).toBe('done')
})

it('rounds that barely shrink do not count as progress', () => {
  const { scenario, change, copies } = filled(150)
  scenario.onRequest = (request) => {
    if (stepOf(request) === 'load') change(Math.round((1.3 * request.payload.length) / VALUE_BYTES))
  }
  scenario.finish(scenario.plan(LIMITS))
  expect(scenario.outcome).toBe('too-fast')
  expect(copies()).toBeLessThan(3.5)
})

it('occasional timeouts do not reset the detection of a move that falls behind', () => {
  const { scenario, change } = filled(20)
  scenario.onRequest = (request) => {
    if (stepOf(request) === 'load') change(20)
  }
  let responses = 0
  scenario.start(
    scenario.plan(LIMITS),
    slowed(scenario, () => (++responses % 14 === 0 ? Infinity : 1)),
  )
  scenario.advance(40_000, () => scenario.outcome !== 'moving' && scenario.outcome !== 'waiting')
  expect(scenario.outcome).toBe('too-fast')
})

it('pages stay large if other writes make all commits slow, and become small on a narrow link', () => {
  const pagesAt = (msFor: (bytes: number) => number): number => {
    const { scenario } = filled(40)
    scenario.finish(
      scenario.plan(LIMITS),
      slowed(scenario, (bytes) => (loadsIn(scenario).length === 0 ? 1 : msFor(bytes))),
    )
    expect(scenario.outcome).toBe('done')
    return loadsIn(scenario).length
  }
  expect(pagesAt(() => 300)).toBeLessThan(15)
  expect(pagesAt((bytes) => bytes / 5)).toBeGreaterThan(35)
})

it('frozen slots are handed over on a link too slow to carry their last changes in one call', () => {
  const { scenario } = filled(20)
  scenario.runUntil('send')
  scenario.shard(1).apply(encodeStep({ kind: 'freeze', id: 1 }))
  scenario.finish(
    scenario.plan(LIMITS),
    slowed(scenario, (bytes) => bytes),
  )
  expect(scenario.outcome).toBe('done')
})
