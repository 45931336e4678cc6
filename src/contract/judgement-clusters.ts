/** The judgement of an incident that spans clusters, and the part of it that a caller may see. */
import type { Sees } from './define'
import { mapClaims, type JudgedLoss, type Judgement, type NextStep, type Proofs, type WriteImpact } from './judgement'
import { judgementMessage } from './judgement-messages'

const WRITE_STATES: readonly WriteImpact['state'][] = ['stopped', 'unknown', 'resumed', 'unaffected']

/** Applications use the dependents, so the `store` counts only if its state is worse than theirs. */
const worstWrites = (all: readonly Judgement[], store: Judgement | null): Judgement | undefined =>
  [...all].sort(
    (one, other) =>
      WRITE_STATES.indexOf(one.writes.state) - WRITE_STATES.indexOf(other.writes.state) ||
      Number(one === store) - Number(other === store) ||
      (other.writes.downtime?.atMostMs ?? 0) - (one.writes.downtime?.atMostMs ?? 0),
  )[0]

/** Lower is more urgent. */
function urgencyOf({ nextStep, writes, toRepair }: Judgement): number {
  if (nextStep === null) return 4
  if (nextStep.action.kind === 'wait') return 2
  return writes.state === 'stopped' ? 0 : toRepair.length > 0 ? 1 : 3
}

/** `own` is that of the store, or of a host's first cluster. It gives the title, and wins a tie. */
export function combineJudgements(own: Judgement, others: readonly Judgement[], { isStore = false } = {}): Judgement {
  const all = [own, ...others]
  const explained = all.find(({ cause }) => cause !== null) ?? own
  const stopped = worstWrites(all, isStore ? own : null) ?? own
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
    writes: [stopped],
    loss: [lost],
    toRepair: broken.length === 0 && isClear ? all : broken,
  }
  const proofsOf = (claim: keyof Proofs) => sources[claim].flatMap(({ proofs }) => proofs?.[claim] ?? [])
  // A dependent's step only points at the store, whose own step says more.
  const acting = all.filter((each) => each === own || each.nextStep?.clusterId !== own.nextStep?.clusterId)
  return {
    ...own,
    severity:
      (['critical', 'warning'] as const).find((each) => all.some(({ severity }) => severity === each)) ?? 'info',
    cause: explained.cause,
    writes: stopped.writes,
    lostWrites: lost.lostWrites,
    toRepair: all.flatMap(({ toRepair }) => toRepair),
    ...(all.some(({ isFaultPresent }) => isFaultPresent) && { isFaultPresent: true }),
    ...(own.proofs && { proofs: mapClaims(proofsOf) }),
    nextStep: acting.sort((one, other) => urgencyOf(one) - urgencyOf(other))[0]?.nextStep ?? null,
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
  const { cause, nextStep, proofs } = judgement
  return {
    ...judgement,
    cause: cause && sees(cause.clusterId) ? cause : null,
    ...(proofs && { proofs: mapClaims((claim) => proofs[claim].filter((each) => sees(each.clusterId))) }),
    nextStep: nextStep && !sees(nextStep.clusterId) ? restoreStoreStep(clusterId) : nextStep,
  }
}
