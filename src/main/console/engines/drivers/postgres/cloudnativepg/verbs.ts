/** Under CloudNativePG, a switchover goes through the operator, and repairs are its own. */
import type { VerbId } from '#contract/plans'
import { t, type Translations } from '#core/base'
import type { KnownMember } from '#console/engines/polling/membership'
import type { Verb } from '#console/operations/verb'
import type { PostgresControl } from '../operations/control'
import { kubectl, referenceIn, type ClusterReference } from './address'
import { SWITCHOVER } from './switchover'

function adviceByVerb(reference: ClusterReference): Partial<Record<VerbId, Translations>> {
  const on = (...words: string[]): string => kubectl(reference, 'cnpg', ...words, reference.cluster, 'INSTANCE')
  return {
    failover: t`While the operator is running, it fails over automatically. To choose the new primary yourself, run \`${on('promote')}\`.`,
    restart: t`Run \`${kubectl(reference, 'cnpg', 'restart', reference.cluster)}\`.`,
    stop: t`Run \`${on('fencing', 'on')}\`.`,
    start: t`The operator starts every instance that is not fenced. To unfence an instance, run \`${on('fencing', 'off')}\`.`,
    remove: t`Lower spec.instances in the Cluster resource. To choose the instance, also run \`${on('destroy')}\`, which deletes its volumes.`,
    rejoin: t`The operator rewinds a former primary automatically. To replace an instance and delete its volumes, run \`${on('destroy')}\`.`,
  }
}

export function adaptVerbs(
  verbs: readonly Verb<PostgresControl>[],
  members: readonly KnownMember[],
): readonly Verb<PostgresControl>[] {
  const reference = referenceIn(members)
  if (reference === undefined) return verbs
  const [message, advices] = [t`The CloudNativePG operator handles this operation.`, adviceByVerb(reference)]
  return verbs.map((verb) => {
    const advice = advices[verb.id]
    return verb.id === 'switchover' ? SWITCHOVER : advice ? { ...verb, whyNot: () => ({ message, advice }) } : verb
  })
}
