/** How advice is worded and where it leads, alike for its buttons and for search. */
import { useRouter } from 'vue-router'
import type { NamedMember } from '#contract/judgement'
import { isDecision, type OfferedVerb, type VerbInput } from '#contract/plans'
import { t } from '#core/base'
import type { AdviceTarget } from '#core/observe/advice-targets'
import { labelIn, tr, translate } from '../../ui/i18n'
import { useClusters } from '../clusters/clusters'
import { useAccess } from '../system/access'
import { withoutTime } from '../time/address'
import { isRepairVerb } from './useRepair'

const ADVICE_TARGET_LABELS = {
  sessions: t`Show sessions`,
  logs: t`Show logs`,
  'host-access': t`Set up host access`,
  'lost-writes': t`List the lost commits`,
  maintenance: t`Open maintenance`,
  member: t`Inspect member`,
  topology: t`Open Topology`,
  credentials: t`Edit connection`,
  'cluster-settings': t`Open Settings`,
  health: t`Compare charts`,
  replication: t`Open Replication`,
  consensus: t`Compare members`,
  readiness: t`Open Readiness`,
  operations: t`Open Operations`,
  lab: t`Open the Lab`,
  shards: t`Open Shards`,
  consumers: t`Open consumer groups`,
  transactions: t`Open Transactions`,
  hosts: t`Open Hosts`,
  services: t`Open Services`,
  functions: t`Open Functions`,
  receivers: t`Open Receivers`,
  attach: t`Attach again`,
  recording: t`Open Settings`,
  system: t`Open System settings`,
}

export interface AdvicePlace {
  readonly target: AdviceTarget | undefined
  readonly clusterId?: string
  readonly memberId?: string | undefined
  readonly memberName?: string | undefined
  readonly incidentId?: string | undefined
}

function pageOf(
  target: AdviceTarget,
  member?: string,
): { name: string; query?: Record<string, string | null | undefined> } {
  if (target === 'member') return { name: 'topology', query: { member } }
  if (target === 'logs' || target === 'sessions') return { name: target, query: { member } }
  if (target === 'lost-writes') return { name: 'incident', query: { commits: null } }
  return { name: target === 'maintenance' ? 'hosts' : target }
}

/** Returns a function that gives the link to a place, or null if the user is there, or could do nothing there. */
export function useAdviceLink(): (place: AdvicePlace) => { readonly to: string; readonly text: string } | null {
  const [router, access, clusters] = [useRouter(), useAccess(), useClusters()]

  function isUseful(target: AdviceTarget, clusterId: string): boolean {
    if (clusters.byId(clusterId)?.recording) return false
    const isManaged = clusters.byId(clusterId)?.isManaged === true
    if (target === 'credentials') return !isManaged && access.can('admin', clusterId)
    if (target === 'logs' || target === 'sessions' || target === 'lost-writes') return access.can('operate', clusterId)
    return target !== 'lab' || isManaged
  }
  return ({ target, clusterId = '', memberId, memberName, incidentId }) => {
    if (!target || !isUseful(target, clusterId)) return null
    const place = pageOf(target, memberId)
    const page = router.getRoutes().find(({ name }) => name === place.name)
    if (!page || (page.meta.isForAdmins && !access.canAll('admin'))) return null
    const isOfCluster = page.path.includes(':clusterId')
    if (isOfCluster && !clusters.byId(clusterId)) return null
    const params = { ...(isOfCluster && { clusterId }), ...(place.name === 'incident' && { incidentId }) }
    const { fullPath } = router.resolve({ ...place, params })
    const text = target === 'member' && memberName ? tr`Inspect ${memberName}` : labelIn(ADVICE_TARGET_LABELS, target)
    const { path, query } = router.currentRoute.value
    return fullPath === router.resolve({ path, query: withoutTime(query) }).fullPath ? null : { to: fullPath, text }
  }
}

/** Returns a function that words an advised verb, as in "Repair pg1…". */
export function useAdvisedVerb() {
  return ({ id, title, inputs, risk }: OfferedVerb, input: VerbInput, member: NamedMember | null) => {
    const subject = (inputs.slot ? input.slot : inputs.member && input.member && member?.name) ?? ''
    const action = isRepairVerb(id) && id !== 'start' ? tr`Repair` : translate(title)
    const decision = id === 'confirm-primary' ? tr`Confirm ${subject} as primary` : tr`Declare ${subject} lost`
    // In an English title such as "Rebuild a member", the name takes the noun's place.
    const named = isDecision(id) ? decision : `${action.replace(/ a member$/, '')} ${subject}`
    // A rejoin first saves what it overwrites.
    return { text: `${subject ? named : action}…`, isDestructive: risk === 'can-lose-data' && id !== 'rejoin' }
  }
}
