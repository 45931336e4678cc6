import { expect, it } from 'vitest'
import { seededRandom, utf8Encode } from '#core/base'
import type { Ask, Reach } from '../procedure'
import { encodeStep } from './steps'
import { stepOf, Story } from './story.fixture'

const LIMITS = { pageBytesMin: 300, pageBytesMax: 4_800, fewBytes: 2_400, spaceCheckBytes: 4_800 }
const VALUE_BYTES = 400

/** A slot with many values. `change` overwrites some of them. */
function filled(count: number): { story: Story; change: (changes: number) => void; copies: () => number } {
  const story = new Story()
  const random = seededRandom(1)
  const put = (at: number): unknown =>
    story.operate(1, {
      kind: 'put',
      key: `{${story.key}}${at}`,
      value: utf8Encode(String(random.next()).padEnd(VALUE_BYTES)),
    })
  for (let at = 0; at < count; at++) put(at)
  return {
    story,
    change: (changes) => {
      for (let each = 0; each < changes; each++) put(random.integer(0, count))
    },
    copies: () => loadsIn(story).reduce((sum, { payload }) => sum + payload.length, 0) / (count * VALUE_BYTES),
  }
}

const loadsIn = (story: Story): readonly Ask[] => story.asked.filter((ask) => stepOf(ask) === 'load')

/** Delays each response by `msFor` the bytes of request and response, or times out if that is too long. */
const slowed = ({ reach }: Story, msFor: (bytes: number) => number): Reach => ({
  ...reach,
  ask: (ask, withinMs, done) => {
    reach.ask(ask, withinMs, (answer) => {
      const ms = msFor(ask.payload.length + (answer.kind === 'answered' ? answer.reply.length : 0))
      reach.after(Math.min(ms, withinMs), () => {
        done(ms < withinMs ? answer : { kind: 'unknown', message: 'Too late.' })
      })
    })
  },
})

it('a move whose keys are overwritten faster than they are copied is rolled back before one full copy', () => {
  const { story, change, copies } = filled(200)
  story.onAsked = (ask) => {
    if (stepOf(ask) === 'load') change(40)
  }
  story.finish(story.plan(LIMITS))
  story.expectSound()
  expect([story.outcome, copies() < 1]).toEqual(['too-fast', true])
})

it('one burst of writes does not roll a move back', () => {
  const { story, change } = filled(200)
  story.onAsked = (ask) => {
    if (stepOf(ask) === 'load') change(loadsIn(story).length === 3 ? 400 : 1)
  }
  story.finish(story.plan(LIMITS))
  expect(story.outcome).toBe('done')
})

it('rounds that barely shrink do not count as progress', () => {
  const { story, change, copies } = filled(150)
  story.onAsked = (ask) => {
    if (stepOf(ask) === 'load') change(Math.round((1.3 * ask.payload.length) / VALUE_BYTES))
  }
  story.finish(story.plan(LIMITS))
  expect(story.outcome).toBe('too-fast')
  expect(copies()).toBeLessThan(3.5)
})

it('occasional timeouts do not reset the detection of a move that falls behind', () => {
  const { story, change } = filled(20)
  story.onAsked = (ask) => {
    if (stepOf(ask) === 'load') change(20)
  }
  let answers = 0
  story.start(
    story.plan(LIMITS),
    slowed(story, () => (++answers % 14 === 0 ? Infinity : 1)),
  )
  story.advance(40_000, () => story.outcome !== 'moving' && story.outcome !== 'waiting')
  expect(story.outcome).toBe('too-fast')
})

it('pages stay large if other writes make all commits slow, and become small on a narrow link', () => {
  const pagesAt = (msFor: (bytes: number) => number): number => {
    const { story } = filled(40)
    story.finish(
      story.plan(LIMITS),
      slowed(story, (bytes) => (loadsIn(story).length === 0 ? 1 : msFor(bytes))),
    )
    expect(story.outcome).toBe('done')
    return loadsIn(story).length
  }
  expect(pagesAt(() => 300)).toBeLessThan(15)
  expect(pagesAt((bytes) => bytes / 5)).toBeGreaterThan(35)
})

it('frozen slots are handed over on a link too slow to carry their last changes in one call', () => {
  const { story } = filled(20)
  story.runUntil('send')
  story.shard(1).apply(encodeStep({ kind: 'freeze', id: 1 }))
  story.finish(
    story.plan(LIMITS),
    slowed(story, (bytes) => bytes),
  )
  expect(story.outcome).toBe('done')
})
