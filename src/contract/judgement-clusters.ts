/** Sums up the judgements of an incident's accounts, and hides what a caller may not see of one. */
import type { Sees } from './define'
import { HOST_FAULTS } from './group-titles'
import type { IncidentAccount, IncidentSubject } from './incidents'
import { mapClaims, type JudgedLoss, type Judgement, type NextStep, type Proofs, type WriteImpact } from './judgement'
import { judgementMessage } from './judgement-messages'

const WRITE_STATES: readonly WriteImpact['state'][] = ['stopped', 'unknown', 'resumed', 'unaffected']

const hasLost = ({ lostWrites }: Judgement): number => Number(lostWrites?.verdict === 'lost')

/** Orders the worst first. */
export const byImpact = (one: Judgement, other: Judgement): number =>
  Number(other.writes.state === 'stopped') - Number(one.writes.state === 'stopped') ||
  hasLost(other) - hasLost(one) ||
  (other.writes.downtime?.atMostMs ?? 0) - (one.writes.downtime?.atMostMs ?? 0) ||
  WRITE_STATES.indexOf(one.writes.state) - WRITE_STATES.indexOf(other.writes.state)

/** Lower is more urgent. */
function urgencyOf({ nextStep, writes, toRepair }: Judgement): number {
  if (nextStep === null) return 5
  if (nextStep.action.kind === 'wait') return 3
  if (writes.state === 'stopped') return 0
  if (writes.state === 'unknown' && writes.downtime === null) return 1
  return toRepair.length > 0 ? 2 : 4
}

/** The subject's own cause explains all accounts. That Quorate has lost sight of a member explains none. */
function rankOfCause({ cause }: Judgement, subject: IncidentSubject): number {
  if (cause === null || cause.kind === 'not-observed') return cause ? 2 : 3
  return Number(!(subject.kind === 'host' ? cause.kind in HOST_FAULTS : cause.clusterId === subject.clusterId))
}

/** Among several clusters, a step says which one it is for. */
function withClusterName(step: NextStep | null, accounts: readonly IncidentAccount[]): NextStep | null {
  const cluster = accounts.find(({ clusterId }) => clusterId === step?.clusterId)?.clusterName
  if (step === null || cluster === undefined) return step
  const { key: ownKey, parameters } = step.sentence
  const sentence = { ...step.sentence, key: 'step.in-cluster', parameters: { ...parameters, ownKey, inName: cluster } }
  return { ...step, sentence }
}

/** `first` gives the writes, and wins a tie. */
export function combineJudgements(
  first: IncidentAccount,
  others: readonly IncidentAccount[],
  subject: IncidentSubject,
): Judgement {
  const [own, accounts] = [first.judgement, [first, ...others]]
  const all = accounts.map(({ judgement }) => judgement)
  const explained = all.toSorted((one, other) => rankOfCause(one, subject) - rankOfCause(other, subject))[0] ?? own
  const losing = all.filter(({ lostWrites }) => lostWrites !== null)
  const withVerdict = (verdict: JudgedLoss['verdict']) =>
    losing.find(({ lostWrites }) => lostWrites?.verdict === verdict)
  const lost = withVerdict('lost') ?? withVerdict('unknown') ?? losing[0] ?? own
  const broken = all.filter(({ toRepair }) => toRepair.length > 0)
  // Nothing is left to repair only if that is proven for each cluster.
  const isClear = all.every(({ proofs }) => proofs?.toRepair.length !== 0)
  const sources = {
    title: all,
    cause: [explained],
    writes: [own],
    loss: [lost],
    toRepair: broken.length === 0 && isClear ? all : broken,
  }
  const proofsOf = (claim: keyof Proofs) => sources[claim].flatMap(({ proofs }) => proofs?.[claim] ?? [])
  // A dependent's step only points at the store, whose own step says more.
  const acting = accounts.flatMap(({ clusterId, judgement }) =>
    accounts.some((each) => each.clusterId !== clusterId && each.clusterId === judgement.nextStep?.clusterId)
      ? []
      : judgement,
  )
  const [urgent] = acting.sort((one, other) => urgencyOf(one) - urgencyOf(other))
  return {
    ...own,
    severity:
      (['critical', 'warning'] as const).find((each) => all.some(({ severity }) => severity === each)) ?? 'info',
    cause: explained.cause,
    clues: explained.clues ?? [],
    lostWrites: lost.lostWrites,
    // Members of different clusters are often named after the same host.
    toRepair: accounts.flatMap(({ clusterName, judgement }) =>
      judgement.toRepair.map((each) => ({ ...each, name: `${each.name} (${clusterName})` })),
    ),
    ...(all.some(({ isFaultPresent }) => isFaultPresent) && { isFaultPresent: true }),
    ...(own.proofs && { proofs: mapClaims(proofsOf) }),
    nextStep: withClusterName(urgent?.nextStep ?? own.nextStep, accounts),
    actions: all.flatMap(({ actions }) => actions).sort((one, other) => one.atMs - other.atMs),
  }
}

/** It does not name the store, which the reader may not be allowed to see. */
export const restoreStoreStep = (clusterId: string): NextStep => ({
  code: 'restore-store',
  sentence: judgementMessage('step.restore-store'),
  clusterId,
  member: null,
  action: { kind: 'open', target: 'topology' },
})

/** Of one cluster's judgement, only the cause, its proofs and the next step can lie in another: its store. */
export function visibleJudgement(judgement: Judgement, clusterId: string, sees: Sees): Judgement {
  const { cause, clues, nextStep, proofs } = judgement
  return {
    ...judgement,
    ...(clues && { clues: clues.filter((each) => sees(each.clusterId)) }),
    cause: cause && sees(cause.clusterId) ? cause : null,
    ...(proofs && { proofs: mapClaims((claim) => proofs[claim].filter((each) => sees(each.clusterId))) }),
    nextStep: nextStep && !sees(nextStep.clusterId) ? restoreStoreStep(clusterId) : nextStep,
  }
}
