/** Refuses every operation while a member may be an impostor, except decisions, which send nothing. */
import { isDecision } from '#contract/plans'
import { t } from '#core/base'
import type { Verb } from '../operations/verb'
import { TRUST_HINT, WITHDRAWN_HINT } from './connection/negotiation'

export const refusedIfUntrusted = (verb: Verb<unknown>): Verb<unknown> => ({
  ...verb,
  whyNot(cluster) {
    const member = cluster.moment.observations.find(({ tlsChange }) => tlsChange !== undefined)
    if (member === undefined || isDecision(verb.id)) return verb.whyNot?.(cluster) ?? null
    return {
      message: t`The identity of ${member.name} is in doubt, because its TLS has changed.`,
      advice: member.tlsChange?.after ? TRUST_HINT : WITHDRAWN_HINT,
    }
  },
})
