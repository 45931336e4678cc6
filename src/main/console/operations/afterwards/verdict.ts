/** What a plan makes worse, by the assessments of the cluster now and afterwards. Pure. */
import { isDeepStrictEqual } from 'node:util'
import type { Plan, PredictedFailover } from '#contract/plans'
import { joined, listedNames, t, type Translations } from '#core/base'
import type { Reason } from '../verb'
import type { Assessment, Comparison, Harm, JudgedFinding, Outcome } from './outcome'

/** Null if all is well. */
export type Verdict = (Reason & { readonly isUnknown?: true }) | null

const sentenceOf = ({ title, consequence }: JudgedFinding): Translations =>
  t.context('finding')`${title}. ${consequence}.`
const describe = (...findings: readonly JudgedFinding[]): Translations =>
  joined(t`After this operation:`, ...findings.map(sentenceOf))

/** Those that are new, or that concern more members. */
const newFindings = ({ now, after }: Comparison): JudgedFinding[] =>
  after.findings.filter(({ code, members }) => {
    const known = now.findings.find((each) => each.code === code)
    return known === undefined || members.some((name) => !known.members.includes(name))
  })

/** A finding that merely follows from the number of members is shown, unless it is a serious risk to the data. */
function refuses({ harm, isOwn, severity }: JudgedFinding, { isRestoring }: Outcome): boolean {
  if (harm === 'data') return !isRestoring && (isOwn || severity !== 'info')
  return harm !== null && isOwn
}

/**
 * A plan may be the repair of a cluster that takes no writes, so only a change for the worse counts. It is one to give
 * up a member while standbys are lacking.
 */
export function whyWritesStop(comparison: Comparison, outcome: Outcome): Verdict {
  const { now, after } = comparison
  const isWorse = after.writes !== 'accepted' && after.writes !== now.writes && now.writes !== 'refused'
  const ofSuccessor = whyHarmed(comparison, outcome, ['writes'])
  if (!isWorse && !(outcome.retiredId !== undefined && after.lacksStandbys)) return ofSuccessor
  if (after.writes === 'unknown')
    return (
      ofSuccessor ?? {
        message: joined(t`Quorate cannot tell whether writes would go on.`, after.summary),
        isUnknown: true,
      }
    )
  // The findings of the layout only repeat that writes have stopped.
  const causes = newFindings(comparison).filter(({ isOwn, source }) => isOwn && source !== null)
  return { message: joined(t`After this operation:`, after.summary, ...causes.map(sentenceOf)) }
}

export function whyHarmed(comparison: Comparison, outcome: Outcome, harms: readonly Harm[]): Verdict {
  const found = newFindings(comparison).filter((each) => refuses(each, outcome) && harms.some((it) => it === each.harm))
  return found.length > 0 ? { message: describe(...found) } : null
}

export function whyUnread({ unread, doubt }: Comparison): Verdict {
  if (doubt !== undefined) return { ...doubt, isUnknown: true }
  if (unread.length === 0) return null
  return {
    message: t`The settings of ${listedNames(unread.join(', '))} cannot be read.`,
    advice: t`The cluster’s readiness check shows the grant that is missing.`,
    isUnknown: true,
  }
}

export function warningsOf(comparison: Comparison, outcome: Outcome): Translations[] {
  const { now, after } = comparison
  if (after.writes === 'refused' && now.writes !== 'refused') return []
  const losesLastSpare = after.writes === 'accepted' && after.canLose === 0 && (now.canLose ?? 0) > 0
  return [
    ...(losesLastSpare ? [t`After this operation, the cluster will not be able to tolerate any failure.`] : []),
    ...newFindings(comparison).flatMap((each) => (refuses(each, outcome) ? [] : describe(each))),
  ]
}

function predictionIn({ failover }: Assessment): PredictedFailover | null {
  if (failover === null) return null
  const { outcome, headline, duration, candidates } = failover
  return { outcome, headline, duration, loss: candidates.find(({ mayBeChosen }) => mayBeChosen)?.loss ?? null }
}

/** Undefined if the plan changes nothing about it, or if no writes go on afterwards. */
export function failoverChange(comparison: Comparison): Plan['failover'] {
  const [now, after] = [predictionIn(comparison.now), predictionIn(comparison.after)]
  if (comparison.after.writes === 'refused') return undefined
  return now && after && !isDeepStrictEqual(now, after) ? { now, after } : undefined
}
