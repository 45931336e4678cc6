/** Compares what the members declare with what is true on their hosts. It knows no engine. */
import { checkIdentities, checkPeers, checkRejections } from './agreement'
import type { Check, Comparison, Outcome, Participant, Uncompared } from './evidence'
import { hasJoined, isJoiner } from './places'
import { checkAddresses, checkConnections } from './reachability'

const checkProcesses = (all: readonly Participant[]): Outcome[] =>
  all.filter(isJoiner).flatMap(({ id: memberId, isRunning }): Outcome | [] => {
    if (isRunning === null) return { memberId, lacks: 'process' }
    return isRunning ? [] : { kind: 'not-running', memberId }
  })

/** A cluster that works may have changed its members since, so there a declaration that may be outdated is left out. */
const ofCurrent =
  (check: (all: readonly Participant[]) => Outcome[]) =>
  (all: readonly Participant[]): Outcome[] => {
    const doubtful = all.some(hasJoined) ? all.filter(({ declaration }) => declaration?.mayBeOutdated) : []
    const withoutInitial = (member: Participant): Participant => {
      if (!member.declaration || !doubtful.includes(member)) return member
      const { peers: _peers, ...rest } = member.declaration
      return { ...member, declaration: { ...rest, identity: [] } }
    }
    return [
      ...doubtful.map(({ id }) => ({ memberId: id, lacks: 'history' }) as const),
      ...check(all.map(withoutInitial)),
    ]
  }

/** Each failure would also fail the checks after it. */
const CHECKS: readonly (readonly [Check, (all: readonly Participant[]) => Outcome[]])[] = [
  ['process', checkProcesses],
  ['addresses', checkAddresses],
  ['connections', checkConnections],
  ['peers', ofCurrent(checkPeers)],
  ['identity', ofCurrent(checkIdentities)],
  ['rejections', checkRejections],
]

/** Returns the first mismatch that keeps a joiner out, and what could not be compared on the way there. */
export function whyNotJoined(participants: readonly Participant[]): Comparison {
  const uncompared = new Map<string, Uncompared>()
  for (const [check, run] of participants.some(isJoiner) ? CHECKS : []) {
    const outcomes = run(participants)
    for (const each of outcomes)
      if ('lacks' in each) uncompared.set(`${check} ${each.lacks} ${each.memberId}`, { check, ...each })
    const mismatch = outcomes.find((each) => 'kind' in each)
    if (mismatch) return { mismatch, uncompared: [...uncompared.values()] }
  }
  return { mismatch: null, uncompared: [...uncompared.values()] }
}
