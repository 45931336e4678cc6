/** A delayed replica holds an earlier state of the data, which is gone once its data is replaced. Pure. */
import { joined, t } from '#core/base'
import { ofKind, type Effect } from '../effects'
import { memberName } from '../verb'
import type { GateFinding, Rule, Situation } from './situation'

function delaysGivenUp(effects: readonly Effect[], { cluster }: Situation): GateFinding[] {
  const settings = new Map(ofKind(effects, 'replaces-data').map(({ memberId, delayedBy }) => [memberId, delayedBy]))
  return [...settings].flatMap(([memberId, setting]) => {
    if (setting === undefined) return []
    const name = memberName(cluster, memberId)
    return {
      message: t`${name} is delayed on purpose (${setting}), and may hold the last copy of data that has since been changed or deleted elsewhere. The operation replaces that earlier state with the current data.`,
      advice: t`First save any data that you need from ${name}.`,
    }
  })
}

/** Extends the rule on an operator's safeguards. One waiver covers them all, so one finding names them all. */
export const withDelays = (rule: Rule): Rule => ({
  ...rule,
  whyNot(effects, situation) {
    const findings = [...rule.whyNot(effects, situation), ...delaysGivenUp(effects, situation)]
    if (findings.length === 0) return []
    const message = joined(...findings.map((each) => each.message))
    return [{ isUnknown: true, message, advice: joined(...findings.map(({ advice }) => advice)) }]
  },
})
