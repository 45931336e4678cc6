import { useRouter } from 'vue-router'
import { affectedClusterIds, type Incident } from '#contract/incidents'
import type { OfferedVerb } from '#contract/plans'
import {
  useAccess,
  useClusters,
  useConsole,
  useIncidents,
  useOperations,
  useTime,
  type Command,
} from '../../composables'
import { incidentRoute, useIncidentText } from '../../composables/incidents/useIncidentText'
import { useAdviceLink, useAdvisedVerb } from '../../composables/operations/useAdvice'
import { isRepairVerb } from '../../composables/operations/useRepair'
import { tr } from '../../ui/i18n'

type Step = Pick<Command, 'text' | 'words' | 'danger' | 'run'>

/**
 * Returns a function that lists the open incidents, each after its next step. They come cluster by cluster, so that a
 * slow site holds up no other.
 */
export function useIncidentCommands(): () => Promise<Command[]>[] {
  const [router, access, client, clusters] = [useRouter(), useAccess(), useConsole(), useClusters()]
  const [incidents, incidentText, operations, time] = [useIncidents(), useIncidentText(), useOperations(), useTime()]
  const [linkOf, advisedVerbOf] = [useAdviceLink(), useAdvisedVerb()]

  /** What the incident's button does. Null where it has none, or only its page has the form. */
  function stepOf({ id: incidentId, judgement: { nextStep } }: Incident, verbs: readonly OfferedVerb[]): Step | null {
    if (!nextStep || !time.isFleetLive) return null
    const { action, clusterId, member } = nextStep
    const verb = action.kind === 'operation' ? verbs.find(({ id }) => id === action.verb) : undefined
    if (action.kind === 'operation' && verb && !verb.inputs.session) {
      const { text, isDestructive } = advisedVerbOf(verb, action.input, member)
      return {
        text,
        words: `${verb.id} ${isRepairVerb(verb.id) ? `repair ${tr`Repair`}` : ''}`,
        danger: isDestructive,
        run: () => operations.plan(clusterId, verb.id, action.input),
      }
    }
    const target = action.kind === 'open' ? action.target : verb && 'sessions'
    const link = linkOf({ target, clusterId, incidentId, memberId: member?.nodeId, memberName: member?.name })
    return link && { text: link.text, words: member?.name ?? '', run: () => void router.push(link.to) }
  }

  async function commandsOf(clusterId: string, open: readonly Incident[]): Promise<Command[]> {
    const hasVerb = open.some(({ judgement }) => judgement.nextStep?.action.kind === 'operation')
    const listed = hasVerb && access.can('operate', clusterId) && (await client.call('operations.verbs', { clusterId }))
    return open.flatMap((incident) => {
      const [step, { nextStep }] = [stepOf(incident, listed && listed.ok ? listed.value : []), incident.judgement]
      const names = affectedClusterIds(incident).filter(clusters.byId).map(clusters.nameOf).join(', ')
      const own = {
        id: `incident.${incident.id}`,
        text: incidentText.title(incident),
        group: `${tr`Incidents`} · ${names}`,
        words: step ? `${step.text} ${step.words}` : nextStep ? incidentText.phrase(nextStep.sentence) : '',
        run: () => void router.push(incidentRoute(incident, affectedClusterIds(incident).find(clusters.byId))),
      }
      const first = step ? [{ ...step, id: `step.${incident.id}`, group: clusters.nameOf(clusterId) }] : []
      return [...first, own].map((each) => ({ ...each, ranksFirst: true }))
    })
  }

  return () => {
    const open = incidents.all.filter(({ untilMs }) => untilMs === null)
    const byCluster = Map.groupBy(open, ({ clusterId, judgement }) => judgement.nextStep?.clusterId ?? clusterId)
    return [...byCluster].map(([clusterId, own]) => commandsOf(clusterId, own))
  }
}
