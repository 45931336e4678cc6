/** Repair stands for three verbs, and chooses among them as the judgement of an incident does. */
import { openPartsIn } from '#contract/incident-groups'
import type { OfferedVerb, VerbInput } from '#contract/plans'
import { repairStateOf, repairVerbOf } from '#contract/repair-choice'
import type { TopologyNode } from '#core/observe'
import { useIncidents } from '../incidents/incidents'

/** The mildest first. */
export const REPAIR_VERBS: readonly string[] = ['start', 'rejoin', 'reinitialize']
export const isRepairVerb = (id: string): boolean => REPAIR_VERBS.includes(id)

export interface VerbChoice {
  readonly verb: OfferedVerb
  readonly preset: VerbInput
}

/** Returns a function that gives the repair of a member, or null if it needs none of these verbs. */
export function useRepair(
  clusterId: string,
  verbs: () => readonly OfferedVerb[],
): (node: TopologyNode) => VerbChoice | null {
  const incidents = useIncidents()

  function actionFor(node: TopologyNode): { verb: string | null; input: VerbInput } {
    const open = openPartsIn(incidents.of(clusterId), clusterId)
    for (const { member, action } of open.flatMap(({ judgement }) => judgement.nextStep ?? []))
      if (
        member?.clusterId === clusterId &&
        member.nodeId === node.id &&
        action.kind === 'operation' &&
        isRepairVerb(action.verb)
      )
        return action
    const failover = open
      .flatMap((incident) => [incident, ...(incident.dependents ?? [])])
      .flatMap((each) => (each.clusterId === clusterId ? (each.lostWrites ?? []) : []))
      .find(({ formerPrimaryId }) => formerPrimaryId === node.id)
    const state = node.plannedStop ? 'down' : repairStateOf(node)
    const history = { isFormerPrimary: failover !== undefined, hasUnsavedWrites: failover?.onHost?.state === 'on-disk' }
    const ids = verbs().map(({ id }) => id)
    return { verb: state ? repairVerbOf({ state, ...history }, ids) : null, input: { member: node.id } }
  }
  return (node) => {
    const action = actionFor(node)
    const verb = verbs().find(({ id }) => id === action.verb && isRepairVerb(id))
    return verb ? { verb, preset: action.input } : null
  }
}
