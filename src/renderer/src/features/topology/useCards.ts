/** The texts of each member's card and arrow. A card keeps its identity until one of them changes. */
import type { ComputedRef } from 'vue'
import { epochLabels } from '#contract/field-labels'
import { t, type Translations } from '#core/base'
import { controlsIsr, leaderOf } from '#core/observe/groups'
import {
  knownOr,
  joinedShareOf,
  positionLabel,
  type Joining,
  type NodeObservation,
  type SyncState,
} from '#core/observation'
import { sharedRule, type ClusterDerivation, type Condition, type TopologyNode } from '#core/observe'
import { useClusterMoment, useDerivation, useFormat, useMessageFormatter } from '../../composables'
import { faultTextOf, replicationEdgesOf, roleKeyOf, type ProcessStates } from '../../composables/drawing/drawing'
import { formatEpoch } from '../../composables/epoch/epoch'
import { useLagText } from '../../composables/metrics/useLagText'
import { useStable } from '../../composables/moments/useStable'
import { isLeaderless, issueOf, leads, memberConditionOf, watcherIdsOf } from '#core/observe/member-condition'
import { useTerms } from '../../composables/state/useTerms'
import { labelIn, tr, translate } from '../../ui/i18n'
import type { Member } from './layout'

const CARD_STAGE_LABELS = { preparing: t`Waiting for the source`, copying: t`Copying`, 'catching-up': t`Catching up` }

const TOPOLOGY_CARD_LABELS = { writing: t`Accepting writes`, following: t`Replicating`, responding: t`Responding` }

const TOPOLOGY_MODE_LABELS = {
  sync: t`sync`,
  async: t`async`,
  quorum: t`quorum`,
  potential: t`potential`,
} satisfies Record<SyncState, Translations>

export interface Card extends Member {
  readonly name: string
  readonly role: string
  readonly epoch: string
  readonly condition: Condition
  readonly state: string
  /** It needs two lines. */
  readonly isStateLong: boolean
  /** How far its first copy is; '' unless it is joining. */
  readonly firstCopy: string
  readonly leads: boolean
  readonly isWatcher: boolean
  /** Its values are those of its last response. */
  readonly isOld: boolean
  readonly rows: readonly { readonly label: string; readonly value: string; readonly isCode?: true }[]
  /** Nothing is seen to arrive from its source. */
  readonly isCut: boolean
  readonly mode: string
  readonly lag: string
}

/** A larger cluster is drawn on a canvas, and has no cards. */
export const CARDS_MAX = 120
const STATE_CHARACTERS_MAX = 19

export function useCards(
  clusterId: string,
  processes: () => ProcessStates = () => new Map(),
  lastReportOf: (nodeId: string) => NodeObservation | undefined = () => undefined,
): ComputedRef<readonly Card[]> {
  const [format, formatMessage, terms] = [useFormat(), useMessageFormatter(), useTerms(() => clusterId)]
  const [derivation, { moment }] = [useDerivation(clusterId), useClusterMoment(clusterId)]

  const lagText = useLagText()

  function joiningText(joining: Joining): string {
    if (joining.isUnconfirmed) return tr`Joining, unconfirmed`
    const share = joinedShareOf(joining)
    return share === undefined ? tr`Joining` : tr`Joining, ${format.value.percent(share)}`
  }

  function firstCopyText({ stage, copiedBytes, totalBytes }: Joining): string {
    if (copiedBytes === undefined) return labelIn(CARD_STAGE_LABELS, stage)
    const copied = format.value.bytes(copiedBytes)
    return totalBytes === undefined ? copied : tr`${copied} of about ${format.value.bytes(totalBytes)}`
  }

  function troubleText(node: TopologyNode, condition: Condition, now: ClusterDerivation): string | undefined {
    if (processes().get(node.id) === 'paused') return terms.role('paused')
    if (node.plannedStop?.maintenanceOf) return tr`In maintenance`
    if (node.plannedStop) return tr`Stopped by ${node.plannedStop.by}`
    if (node.joining && condition === 'healthy') return joiningText(node.joining)
    if (node.isOutOfReach) return tr`Not reachable from here`
    if (condition === 'unknown') return tr`Not observed`
    if (node.unreachableHost) return tr`${node.unreachableHost} is unreachable`
    if (node.reachability !== 'ok' || node.isDeposed) return terms.role(roleKeyOf(node, processes()))
    if (node.isProvenByzantine) return terms.role('byzantine')
    const issue = issueOf(node, now)
    if (node.fault || !issue) return faultTextOf(node)
    const rule = sharedRule(issue.code)
    return rule ? translate(rule.title) : formatMessage({ key: `rule.${issue.code}`, parameters: {} })
  }

  function rowsOf(node: TopologyNode, report: NodeObservation | undefined, groups: string): Card['rows'] {
    const log = groups ? undefined : report?.groups.find(({ purpose }) => !purpose)?.log
    const position = log && (knownOr(log.applied, null) ?? knownOr(log.last, null) ?? knownOr(log.committed, null))
    const [used, quota] = [report?.storage.usedBytes, report?.storage.quotaBytes].map((each) =>
      typeof each === 'bigint' ? format.value.bytes(each) : '',
    )
    const [address, host = ''] = [report?.clientAddress ?? node.endpoint, node.location?.host]
    const rows: Card['rows'] = [
      { label: tr`Host`, value: address.includes(host) || host === node.domain ? '' : host },
      { label: tr`Address`, value: address === node.name || address.includes('/') ? '' : address, isCode: true },
      { label: tr`Leads`, value: groups },
      { label: terms.position.value, value: position ? positionLabel(position) : '', isCode: true },
      { label: tr`Data`, value: used && quota ? `${used} / ${quota}` : (used ?? '') },
    ]
    return rows.filter(({ value }) => value !== '')
  }

  return useStable(() => {
    const now = derivation.value
    if (now === null || now.topology.nodes.length > CARDS_MAX) return []
    const reports = new Map(
      moment.value?.observations.map((each) => [
        each.nodeId,
        each.reachability === 'ok' ? each : (lastReportOf(each.nodeId) ?? each),
      ]),
    )
    const named = new Map(replicationEdgesOf([...reports.values()]).map(({ from, to }) => [from, to]))
    // A replica whose source has died names none.
    for (const [
      nodeId,
      {
        groups: [group],
      },
    ] of reports)
      if (group?.rule === 'primary' && lastReportOf(nodeId))
        for (const { id } of group.peers) if (!named.has(id)) named.set(id, nodeId)
    const lags = new Map([...now.groups, now].flatMap(({ lag }) => lag.map((each) => [each.nodeId, each] as const)))
    const groups = new Map(now.groups.flatMap((group) => group.members.map(({ nodeId }) => [nodeId, group] as const)))
    const [nodes, watcherIds] = [new Map(now.topology.nodes.map((node) => [node.id, node])), watcherIdsOf(now)]
    const cut = new Set(
      now.topology.links.flatMap(({ from, to, state }) => (state === 'down' ? [`${from}>${to}`, `${to}>${from}`] : [])),
    )
    // Where each member is in many groups, data flows in every direction.
    const controllers = now.groups.find(({ kind }) => controlsIsr(kind))
    const isMeshed = now.groups.some(({ isr }) => isr) || now.totals?.members.some((each) => each.groups > 1) === true
    return now.topology.nodes.map((node): Card => {
      const { id, name } = node
      const [report, condition] = [reports.get(id), memberConditionOf(node, now)]
      const [lag, group] = isMeshed ? [] : [lags.get(id), groups.get(id)]
      const own = report?.groups.find(({ purpose }) => !purpose)
      const isOld = node.stale || (node.reachability !== 'ok' && !node.joining)
      const firstCopy = node.joining ? firstCopyText(node.joining) : ''
      const hasSource = !isMeshed && !isLeaderless(now) && !leads(node) && !watcherIds.has(id)
      const sender = lag && lag.by !== id && lag.basis !== 'self-report-difference' ? lag.by : named.get(id)
      const source = hasSource ? nodes.get((now.configuration ? node.fedBy : sender) ?? '') : undefined
      const isCut =
        isOld ||
        node.fault?.reason === 'disconnected' ||
        cut.has(`${source?.id}>${id}`) ||
        (source !== undefined && source.reachability !== 'ok' && !source.isUnobserved)
      const writes = (group ?? now).writes
      const activity =
        leads(node) && !isMeshed && writes === 'accepted' && !own?.writesRefused
          ? 'writing'
          : source && !isCut
            ? 'following'
            : 'responding'
      const role =
        isOld || node.isDeposed || node.joining ? own && knownOr(own.role, undefined) : roleKeyOf(node, new Map())
      const epoch = knownOr(isOld && !isMeshed ? (own?.fence ?? node.fence) : node.fence, null)
      const isElected = controllers !== undefined && leaderOf(controllers) === id && !isOld
      const state =
        troubleText(node, condition, now) ??
        (isElected
          ? formatMessage({ key: `isr.leader.${controllers.kind}`, parameters: {} })
          : labelIn(TOPOLOGY_CARD_LABELS, activity))
      const tally = isMeshed ? now.totals?.members.find(({ nodeId }) => nodeId === id) : undefined
      const sources = own?.sources?.map((each) => nodes.get(each)?.name ?? each) ?? []
      return {
        id,
        name,
        condition,
        firstCopy,
        isOld,
        isCut,
        sourceId: source?.id ?? null,
        frame: group?.kind === 'shard' ? group.groupId : (node.domain ?? ''),
        role: role === undefined || isMeshed ? '' : isOld ? tr`was ${terms.role(role)}` : terms.role(role),
        epoch:
          epoch && epoch.kind !== 'writer' && !isMeshed
            ? epoch.kind === 'pg-timeline'
              ? tr`TL ${formatEpoch(epoch)}`
              : labelIn(epochLabels(formatEpoch(epoch)), epoch.kind)
            : '',
        state,
        isStateLong: state.replace(/\p{Script=Han}/gu, '  ').length > STATE_CHARACTERS_MAX,
        leads: isElected || (leads(node) && !isOld && !isMeshed),
        isWatcher: watcherIds.has(id),
        rows: [
          ...(firstCopy ? [{ label: tr`First copy`, value: firstCopy }] : []),
          ...(sources.length > 0 ? [{ label: tr`Follows`, value: sources.join(', ') }] : []),
          ...(group?.kind === 'shard' && node.location?.zone ? [{ label: tr`Zone`, value: node.location.zone }] : []),
          ...rowsOf(
            node,
            report,
            tally ? tr`${format.value.number(tally.leads)} of ${format.value.number(tally.groups)}` : '',
          ),
        ],
        mode: lag?.isSubscriber
          ? tr`logical`
          : lag?.sync
            ? labelIn(TOPOLOGY_MODE_LABELS, lag.sync)
            : source && (group ?? now).rule === undefined && own?.rule !== 'primary' && !now.configuration
              ? node.voter
                ? tr`voter`
                : tr`non-voting`
              : '',
        lag: lag && !isOld ? knownOr(lagText(lag), '') : '',
      }
    })
  })
}
