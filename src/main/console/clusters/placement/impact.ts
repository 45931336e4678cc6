/** Assesses the loss of failure domains from the live state of all clusters. */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import type { DerivationInput } from '#contract/groups'
import type { operationsContract } from '#contract/operations'
import type { Impact, placementContract } from '#contract/placement'
import { ok } from '#core/base'
import { managerOf } from '#core/observation'
import { domainsOf, impactOf, type ImpactSubject, type LocalizedMessage } from '#core/observe'
import type { CallContext, Handlers } from '#wire/handlers'
import type { Placements } from './placements'

const SWITCHOVER = 'switchover'

export interface ImpactPorts {
  readonly clusters: { list(): readonly ClusterInfo[]; get(clusterId: string): ClusterInfo | null }
  readonly live: { view(clusterId: string): ClusterView; whole(clusterId: string): DerivationInput }
  readonly placements: Pick<Placements, 'membersOf'>
  /** Resolves once every cluster has been polled, or has had its time. */
  readonly polled: () => Promise<void>
  readonly verbsOf: Handlers<typeof operationsContract>['operations.verbs']
  readonly formatInEnglish: (message: LocalizedMessage) => string
}

export function impactSubjectOf(
  { clusters, live, placements }: Pick<ImpactPorts, 'clusters' | 'live' | 'placements'>,
  clusterId: string,
): ImpactSubject {
  const [whole, expected] = [live.whole(clusterId), placements.membersOf(clusterId)]
  // A cluster whose directory is unreadable is paused too, but has no members.
  const isPaused = clusters.get(clusterId)?.paused === true && expected.length > 0
  return { ...whole, moment: { ...whole.moment, expected }, derivation: live.view(clusterId).derivation, isPaused }
}

export function impactHandlers(
  ports: ImpactPorts,
): Handlers<Pick<typeof placementContract, 'placement.domains' | 'placement.impact'>> {
  const { clusters } = ports
  const subjects = async (): Promise<ImpactSubject[]> => {
    await ports.polled()
    return clusters.list().map(({ id }) => impactSubjectOf(ports, id))
  }
  const offersSwitchover = async (clusterId: string, context: CallContext): Promise<boolean> => {
    const { observations } = ports.live.view(clusterId).moment
    // Without an election, a switchover would bypass the manager.
    if (managerOf(observations) && observations.some(({ groups }) => groups[0]?.failover === 'manual')) return false
    const verbs = await ports.verbsOf({ clusterId }, context)
    return verbs.ok && verbs.value.some(({ id, whyNot }) => id === SWITCHOVER && whyNot === null)
  }
  return {
    'placement.domains': async () => ok(domainsOf(await subjects())),
    'placement.impact': async ({ names }, context) =>
      ok(
        await Promise.all(
          impactOf(await subjects(), names).map(async (impact): Promise<Impact> => ({
            ...impact,
            clusterName: clusters.get(impact.clusterId)?.name ?? impact.clusterId,
            text: ports.formatInEnglish(impact.sentence),
            operation:
              impact.leaderChanges.length > 0 && (await offersSwitchover(impact.clusterId, context))
                ? SWITCHOVER
                : null,
          })),
        ),
      ),
  }
}
