/** The states that steps wait for. */
import { alarming } from './console'
import { measurementsOf, REPLICATION } from './links'
import type { Awaited } from './plan'
import { answerOf, answersIn, leaderIn, ledgerOf, linkIn, pairsOf, rttOf } from './reading'
import type { Sight } from './record'

/** Exactly these members answer, and each is linked to just the others of them. */
function areLinked(sight: Sight, ids: readonly string[]): boolean {
  const answers = answersIn(sight)
  return (
    answers.length === ids.length &&
    pairsOf(ids).every((ends) => rttOf(sight, ends) !== null) &&
    answers.every(({ links }) => links.every(({ peerId, connected }) => connected === ids.includes(peerId)))
  )
}

const isLed = (sight: Sight): boolean =>
  ['quorate', 'at-risk'].includes(sight.derivation.state) && answerOf(sight, leaderIn(sight) ?? '') !== undefined

function isLagging(sight: Sight, id: string): boolean {
  const leader = answerOf(sight, leaderIn(sight) ?? '')
  const lag = leader?.groups[0]?.peers.find((peer) => peer.id === id)?.lag.entries
  return typeof leader?.vitals?.['commit-p50-ms'] === 'number' && lag !== undefined && lag !== 0n
}

function isReplicating(sight: Sight): boolean {
  const links = answerOf(sight, leaderIn(sight) ?? '')?.links ?? []
  return (
    links.length > 0 &&
    links.every(({ messagesPerSecond }) =>
      Object.entries(messagesPerSecond).some(([kind, rate]) => REPLICATION.test(kind) && rate > 0),
    )
  )
}

function hasOnly({ derivation, alerts, thresholds: { rulesOff = [] } }: Sight, keys: readonly string[]): boolean {
  const issues = alarming(derivation.issues.map(({ key }) => key))
  return (
    issues.join() === keys.toSorted().join() &&
    alarming(alerts).join() === issues.filter((key) => !rulesOff.some((code) => key.startsWith(code))).join()
  )
}

/** `first` is the sight before the first step. Members are named by their ids. */
export function isIn(state: Awaited, sight: Sight, first: Sight): boolean {
  const ids = sight.processes.map(({ nodeId }) => nodeId)
  const { derivation } = sight
  switch (state.is) {
    case 'whole':
      return (
        derivation.state === 'quorate' &&
        derivation.margin.voters === ids.length &&
        areLinked(sight, ids) &&
        pairsOf(ids).every((ends) => linkIn(sight, ends)?.connected === true)
      )
    case 'silent':
      return areLinked(
        sight,
        ids.filter((id) => id !== state.node),
      )
    case 'led':
      return isLed(sight)
    case 'served':
      return answersIn(sight).some(({ extras }) => Number(extras['clients']) > 0)
    case 'replicating':
      return isReplicating(sight)
    case 'lagging':
      return isLed(sight) && isLagging(sight, state.node)
    case 'level':
      return (
        answersIn(sight).length === ids.length &&
        new Set(answersIn(sight).map(({ extras }) => extras['appliedHash'])).size === 1
      )
    case 'slow':
      return (rttOf(sight, state) ?? 0) >= state.atLeastMs
    case 'measured':
      return measurementsOf(first, sight).every(({ isClose }) => isClose)
    case 'counted':
      return (
        (ledgerOf(first, sight, state)?.[state.what] ?? 0) > 0 &&
        pairsOf(ids).every((ends) => ledgerOf(first, sight, ends) !== null)
      )
    case 'issue':
      return derivation.issues.some(({ key }) => key === state.key)
    case 'only':
      return hasOnly(sight, state.keys)
  }
}
