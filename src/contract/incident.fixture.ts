/** Gives the hand-made cards of tests and of the fake console a plausible judgement. */
import { adviceTargetOf } from '#core/observe/advice-targets'
import type { Incident } from './incidents'
import type { Judgement } from './judgement'

type Card = Omit<Incident, 'judgement'>

const judge = ({
  clusterId,
  untilMs,
  need,
  what,
  advice,
  cost: { leaderlessMs, leaderlessSinceMs },
}: Card): Judgement => ({
  severity: need === 'needs-you' ? 'critical' : 'warning',
  title: what[0] ?? { key: advice, parameters: {} },
  cause: null,
  writes: {
    state: leaderlessSinceMs !== null ? 'stopped' : leaderlessMs > 0 ? 'resumed' : 'unknown',
    isPartial: false,
    sinceMs: leaderlessSinceMs,
    untilMs: null,
    downtime: leaderlessMs > 0 ? { atLeastMs: leaderlessMs, atMostMs: leaderlessMs } : null,
  },
  lostWrites: null,
  toRepair: [],
  nextStep:
    untilMs === null
      ? {
          code: 'inspect',
          sentence: { key: advice, parameters: {} },
          clusterId,
          member: null,
          action: { kind: 'open', target: adviceTargetOf(advice) ?? 'topology' },
        }
      : null,
  occurrences: 1,
  actions: [],
})

export const withJudgement = (card: Card & Partial<Incident>): Incident => ({
  ...card,
  judgement: card.judgement ?? judge(card),
})
