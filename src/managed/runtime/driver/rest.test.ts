import { expect, test } from 'vitest'
import { present } from '#core/base'
import { Rest, REST_LIMITS } from './rest'

const IDS = ['a', 'b', 'c']
const timing = { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 }
const SETTLED_MS = REST_LIMITS.idleAfterMs + 300

/**
 * Three members whose words take a millisecond. A stalled one neither ticks nor reads, and ticks first when it goes on.
 */
function three(isLost = (_from: string, _to: string) => false) {
  let nowMs = 0
  const gone: string[] = []
  const members = IDS.map((id) => {
    const own = { id, dueMs: 0, inbox: [] as [string, Uint8Array][] }
    const rest: Rest = new Rest({
      timing,
      nowMs: () => nowMs,
      peerIds: () => IDS.filter((each) => each !== id),
      send: (to, frame): void => {
        if (!isLost(id, to)) members[IDS.indexOf(to)]?.inbox.push([id, frame])
      },
      onChange: () => {
        own.dueMs = nowMs + rest.tickMs
      },
      onGone: (peerId) => {
        gone.push(`${id} misses ${peerId}`)
      },
    })
    return Object.assign(own, { rest })
  })
  /** Returns who rests at the end. */
  const pass = (ms: number, stalled = ''): string => {
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs++) {
      for (const member of members.filter(({ id }) => !stalled.includes(id))) {
        if (member.dueMs <= nowMs) {
          member.dueMs = nowMs + member.rest.tickMs
          member.rest.tick()
        }
        for (const [from, frame] of member.inbox.splice(0)) member.rest.receive(from, frame)
      }
    }
    return members.map(({ id, rest }) => (rest.isResting ? id : '')).join('')
  }
  return { pass, gone, a: present(members[0], 'a member').rest }
}

test('idle members rest together, and work at one of them wakes all at once', () => {
  const { pass, gone, a } = three()
  expect([pass(REST_LIMITS.idleAfterMs - 100), pass(400)]).toEqual(['', 'abc'])
  a.wake()
  expect([pass(1), pass(SETTLED_MS), gone]).toEqual(['', 'abc', []])
})

test.each([0, 60, 120, 179, 185, 239])(
  '%i ms into a pulse: a stall of the longest election timeout is borne, a hang is told within 800 ms',
  (ms) => {
    const { pass, gone } = three()
    pass(SETTLED_MS + ms)
    pass(285, 'a')
    expect([pass(1_000), gone]).toEqual(['abc', []])
    pass(800, 'a')
    expect(gone.toSorted()).toEqual(['b misses a', 'c misses a'])
  },
)

test('a machine that stalls as a whole blames nobody', () => {
  const { pass, gone } = three()
  pass(SETTLED_MS)
  pass(5_000, 'abc')
  expect([pass(1_000), gone]).toEqual(['abc', []])
})

test('nobody rests while one member does not hear another', () => {
  const { pass } = three((from, to) => from === 'b' && to === 'a')
  expect(Array.from({ length: 700 }, () => pass(10)).join('')).toBe('')
})

test('a call to wake that is lost is repeated with the next tick', () => {
  let isBroken = false
  const { pass, a } = three(() => isBroken)
  pass(SETTLED_MS)
  isBroken = true
  a.wake()
  isBroken = false
  expect([pass(1), pass(timing.tickMs)]).toEqual(['bc', ''])
})

test('frames that name no stage are refused', () => {
  expect([[], [3], [2, 2]].map((bytes) => three().a.receive('b', Uint8Array.from(bytes)))).toEqual([
    false,
    false,
    false,
  ])
})

test('a peer that is known to have ended is not missed later, when it may run again', () => {
  const { pass, gone, a } = three()
  pass(SETTLED_MS)
  a.forget('b')
  expect([pass(1_000, 'b'), gone]).toEqual(['b', ['c misses b']])
})
