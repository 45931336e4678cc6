/** Refuses the operations that rely on the engine's rules, for a cluster that runs another product. */
import type { VerbId } from '#contract/plans'
import { t } from '#core/base'
import { untestedIn } from '#core/observation'
import type { Verb } from '../operations/verb'

/** These take no member away, and change no role. The gate still judges them. */
const OFFERED: readonly VerbId[] = ['start', 'cancel', 'terminate']

export const refusedIfUntested = (verb: Verb<unknown>): Verb<unknown> => ({
  ...verb,
  whyNot(cluster) {
    const product = untestedIn(cluster.moment)?.name
    if (product === undefined || OFFERED.includes(verb.id)) return verb.whyNot?.(cluster) ?? null
    return {
      message: t`Quorate has not been tested with ${product}, so it cannot tell whether this operation is safe.`,
      advice: t`Use the ${product} tools instead.`,
    }
  },
})
