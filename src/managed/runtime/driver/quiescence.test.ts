import { expect, test } from 'vitest'
import { present } from '#core/base'
import { Quiescence, QUIESCENCE_LIMITS } from './quiescence'

const IDS = ['a', 'b', 'c']
const timing = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 }
const SETTLED_MS = QUIESCENCE_LIMITS.idleAfterMs + 300

/**
 * Three members whose messages take 1 ms. A stalled one neither ticks nor receives, and ticks first when it resumes.
 */
function three(isLost = (_from: string, _to: string) => false) {
  let nowMs = 0
  const gone: string[] = []
  const members = IDS.map((id) => {
    const own = { id, dueMs: 0, inbox: [] as [string, Uint8Array][] }
    const quiescence: Quiescence = new Quiescence({
      timing,
      nowMs: () => nowMs,
      peerIds: () => IDS.filter((each) => each !== id),
      send: (to, frame): void => {
        if (!isLost(id, to)) members[IDS.indexOf(to)]?.inbox.push([id, frame])
      },
      onChange: () => {
        own.dueMs = nowMs + quiescence.tickMs
      },
      onGone: (peerId) => {
        gone.push(`${id} misses ${peerId}`)
      },
    })
    return Object.assign(own, { quiescence })
  })
  /** Advances the time, and returns the members that are then quiesced. */
  const advance = (ms: number, stalled = ''): string => {
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs++) {
      for (const member of members.filter(({ id }) => !stalled.includes(id))) {
        if (member.dueMs <= nowMs) {
          member.dueMs = nowMs + member.quiescence.tickMs
          member.quiescence.tick()
        }
        for (const [from, frame] of member.inbox.splice(0)) member.quiescence.receive(from, frame)
      }
    }
    return members.map(({ id, quiescence }) => (quiescence.isQuiesced ? id : '')).join('')
  }
  return { advance, gone, a: present(members[0], 'a member').quiescence }
}

test('idle members quiesce together, and work at one wakes all immediately', () => {
  const { advance, gone, a } = three()
  expect([advance(QUIESCENCE_LIMITS.idleAfterMs - 100), advance(400)]).toEqual(['', 'abc'])
  a.wake()
  expect([advance(1), advance(SETTLED_MS), gone]).toEqual(['', 'abc', []])
})

test.each([0, 60, 120, 179, 185, 239])(
  '%i ms into a slow tick: a stall of the longest election timeout is tolerated, a hang is reported within 800 ms',
  (ms) => {
    const { advance, gone } = three()
    advance(SETTLED_MS + ms)
    advance(285, 'a')
    expect([advance(1_000), gone]).toEqual(['abc', []])
    advance(800, 'a')
    expect(gone.toSorted()).toEqual(['b misses a', 'c misses a'])
  },
)

test('if all members stall together, none is suspected', () => {
  const { advance, gone } = three()
  advance(SETTLED_MS)
  advance(5_000, 'abc')
  expect([advance(1_000), gone]).toEqual(['abc', []])
})

test('no member quiesces during a one-way partition', () => {
  const { advance } = three((from, to) => from === 'b' && to === 'a')
  expect(Array.from({ length: 700 }, () => advance(10)).join('')).toBe('')
})

test('a lost wake-up is resent with the next tick', () => {
  let isBroken = false
  const { advance, a } = three(() => isBroken)
  advance(SETTLED_MS)
  isBroken = true
  a.wake()
  isBroken = false
  expect([advance(1), advance(timing.tickMs)]).toEqual(['bc', ''])
})

test('frames that name no stage are refused', () => {
  expect([[], [3], [2, 2]].map((bytes) => three().a.receive('b', Uint8Array.from(bytes)))).toEqual([
    false,
    false,
    false,
  ])
})

test('a peer that is known to have exited is not suspected later, when it may have restarted', () => {
  const { advance, gone, a } = three()
  advance(SETTLED_MS)
  a.forget('b')
  expect([advance(1_000, 'b'), gone]).toEqual(['b', ['c misses b']])
})
