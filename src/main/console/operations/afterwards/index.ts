/** Turns the outcome of a procedure into conditions, and into what its plan shows of the cluster afterwards. */
import { t, type Translations } from '#core/base'
import { coalesced } from '../coalesced'
import type { Session } from '../session'
import { OperationError, type Condition, type Context, type Procedure } from '../verb'
import type { Assessor, Comparison, Outcome } from './outcome'
import { failoverChange, warningsOf, whyHarmed, whyUnread, whyWritesStop, type Verdict } from './verdict'

const ASSESSMENT_TIMEOUT_MS = 45_000

export class Afterwards {
  readonly #outcome: Outcome | undefined
  readonly #assess: Assessor | undefined
  #last: Comparison | undefined

  constructor({ cluster }: Session, { outcome }: Procedure<unknown>) {
    this.#outcome = outcome
    this.#assess = cluster.assess
  }

  conditions(): Condition<unknown>[] {
    const [outcome, assess] = [this.#outcome, this.#assess]
    if (outcome === undefined || assess === undefined) return []
    const compare = coalesced((context: Context<unknown>) => assess(outcome, context))
    const condition = (code: string, text: Translations, judge: (it: Comparison) => Verdict): Condition<unknown> => ({
      code,
      text,
      timeoutMs: ASSESSMENT_TIMEOUT_MS,
      check: async (context: Context<unknown>) => {
        this.#last = await compare(context)
        const verdict = judge(this.#last)
        if (verdict?.isUnknown) throw new OperationError(verdict)
        return verdict
      },
    })
    return [
      {
        ...condition('writes-go-on', t`Writes will go on afterwards`, (it) => whyWritesStop(it, outcome)),
        canWaive: true,
      },
      {
        ...condition(
          'no-new-risk',
          t`Data and access will be as safe as they are now`,
          (it) => whyHarmed(it, outcome, ['data', 'access']) ?? whyUnread(it),
        ),
        onlyWarns: true,
      },
    ]
  }

  /** Adds what the last check of the conditions has found. */
  describe(procedure: Procedure<unknown>): Procedure<unknown> {
    const [outcome, comparison] = [this.#outcome, this.#last]
    if (outcome === undefined || comparison === undefined) return procedure
    const [{ during }, after] = [procedure.tolerates, comparison.after.canLose]
    const failover = failoverChange(comparison)
    return {
      ...procedure,
      tolerates: { during: during === null || after === null ? null : Math.min(during, after), after },
      warnings: [...warningsOf(comparison, outcome), ...(procedure.warnings ?? [])],
      ...(failover && { failover }),
    }
  }
}
