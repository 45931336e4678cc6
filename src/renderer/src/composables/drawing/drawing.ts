/** Maps a derivation to the glyphs, labels and weights of `ui/drawing`, which has no knowledge of clusters. */
import { epochNumber, formatEpoch } from '../epoch/epoch'
import { isUnknown, type GroupObservation, type Measured, type NodeObservation } from '#core/observation'
import type { ClusterDerivation, ChainPosition, TopologyLink, TopologyNode } from '#core/observe/types'
import type { ActiveFault, NodeProcessState } from '#contract/managed'
import { faultLabelOf, ROLE_LABELS } from '#contract/field-labels'
import { t } from '#core/base'
import type { DrawingLink, DrawingNode, Glyph } from '../../ui/drawing/glyphs'
import { findLabel, labelIn, tr, translate } from '../../ui/i18n'
import { numberFormat } from '../../ui/intl'
import { JOINT_VOTE_LABELS, LINK_STATE_LABELS } from '../labels/members'

const EPOCH_LETTERS = {
  'raft-term': t`T`,
  ballot: t`B`,
  view: t`V`,
  configuration: t`C`,
  'pg-timeline': t`TL`,
  'redis-epoch': t`E`,
  'zab-epoch': t`E`,
  'leader-epoch': t`E`,
  'primary-term': t`T`,
  writer: t`W`,
}

export const MESSAGE_KIND_LABELS = {
  append: t`append`,
  'append-request': t`append`,
  'append-response': t`append reply`,
  heartbeat: t`heartbeat`,
  'heartbeat-request': t`heartbeat`,
  'heartbeat-response': t`heartbeat reply`,
  'vote-request': t`vote request`,
  'vote-response': t`vote`,
  'pre-vote-request': t`pre-vote request`,
  'pre-vote-response': t`pre-vote`,
  snapshot: t`snapshot`,
  'timeout-now': t`leader transfer`,
  forward: t`forwarded`,
  have: t`heartbeat`,
  read: t`read`,
  has: t`read reply`,
  store: t`store`,
  stored: t`stored`,
  repair: t`read repair`,
  hint: t`hinted handoff`,
  digest: t`digest`,
  differs: t`digest reply`,
  state: t`state`,
  updates: t`updates`,
  want: t`state request`,
  alive: t`heartbeat`,
  behind: t`append rejected`,
  'pre-prepare': t`pre-prepare`,
  prepare: t`prepare`,
  commit: t`commit`,
  checkpoint: t`checkpoint`,
  'view-change': t`view change`,
  'new-view': t`new view`,
  request: t`request`,
  status: t`status`,
  promise: t`promise`,
  accept: t`accept`,
  accepted: t.context('drawing')`accepted`,
  chosen: t`chosen`,
  confirm: t`confirm`,
  confirmed: t`confirmed`,
  decided: t`decided`,
  learn: t`learn`,
  refusal: t`rejection`,
  'read-request': t`read`,
  'read-response': t`read reply`,
  'snapshot-offer': t`snapshot offer`,
  'snapshot-request': t`snapshot request`,
  'snapshot-chunk': t`snapshot chunk`,
  'snapshot-response': t`snapshot reply`,
  batch: t`batch`,
  entries: t.context('drawing')`entries`,
  evidence: t`evidence`,
  stable: t`stable checkpoint`,
  offer: t`state offer`,
  fetch: t`fetch`,
  'fetch-batch': t`batch request`,
  'fetch-chunk': t`state request`,
  chunk: t`state chunk`,
}

export const roleText = (role: string): string => findLabel(ROLE_LABELS, role) ?? role

/** Returns the label of the fault that keeps a responding member from taking over, such as "Not applying". */
export const faultTextOf = ({ fault }: Pick<TopologyNode, 'fault'>): string | undefined =>
  fault && translate(faultLabelOf(fault))

/**
 * Returns an edge from each member to the source that it reports following, for clusters without measured links. A
 * leader has no edge.
 */
export function replicationEdgesOf(
  observations: readonly NodeObservation[],
): readonly { readonly from: string; readonly to: string }[] {
  /**
   * A member that does not report its source follows the only member that lists it as a peer, or that leads its group.
   */
  const sourceOf = (nodeId: string, own: GroupObservation): string | null => {
    if (!isUnknown(own.leaderId)) return own.leaderId
    const feeds = ({ groupId, role, peers }: GroupObservation): boolean =>
      groupId === own.groupId && (own.rule === 'primary' ? peers.some(({ id }) => id === nodeId) : role === 'leader')
    const [source, otherSource] =
      own.rule === 'primary' || own.followsUnnamed ? observations.filter(({ groups }) => groups.some(feeds)) : []
    return otherSource === undefined ? (source?.nodeId ?? null) : null
  }
  return observations.flatMap((observation) => {
    const leaders = new Set(
      observation.reachability === 'ok'
        ? observation.groups.map((group) => (group.purpose === undefined ? sourceOf(observation.nodeId, group) : null))
        : [],
    )
    return [...leaders].flatMap((leaderId) =>
      typeof leaderId === 'string' && leaderId !== observation.nodeId
        ? [{ from: observation.nodeId, to: leaderId }]
        : [],
    )
  })
}

/** Process states of a managed cluster, by member; empty for other clusters. */
export type ProcessStates = ReadonlyMap<string, NodeProcessState>

/** The member fields that affect the drawing. */
export const DRAWN_FIELDS = [
  'id',
  'name',
  'role',
  'fence',
  'reachability',
  'stale',
  'voter',
  'half',
  'place',
  'fedBy',
  'domain',
  'isDeposed',
  'isProvenByzantine',
  'isUnobserved',
  'isRefilling',
  'fault',
] as const
type DrawnMember = Pick<TopologyNode, (typeof DRAWN_FIELDS)[number]>

/** Returns a member's shape. A proof of Byzantine behaviour replaces that of its role, but not that of an outage. */
export function glyphOf(node: DrawnMember, processes: ProcessStates): Glyph {
  const glyph = roleGlyphOf(node, processes)
  return node.isProvenByzantine && !['paused', 'stopped', 'down'].includes(glyph) ? 'byzantine' : glyph
}

function roleGlyphOf(node: DrawnMember, processes: ProcessStates): Glyph {
  if (processes.get(node.id) === 'paused') return 'paused'
  if (node.reachability === 'unknown' || node.isUnobserved) return 'unknown'
  if (node.reachability === 'stopped') return 'stopped'
  if (node.reachability !== 'ok') return 'down'
  if (isUnknown(node.role)) return 'unknown'
  return node.isDeposed ? 'deposed' : node.role
}

/** Returns the label key for a member's role; several states share the `down` glyph. */
export function roleKeyOf(
  node: DrawnMember,
  processes: ProcessStates,
): Glyph | ChainPosition | 'killed' | 'damaged' | 'refilling' {
  const glyph = roleGlyphOf(node, processes)
  if (glyph === 'down' && processes.get(node.id) === 'killed') return 'killed'
  if (glyph === 'down' && node.reachability === 'damaged') return 'damaged'
  if (node.place !== undefined && glyph === node.role) return node.place
  return glyph === 'learner' && node.isRefilling ? 'refilling' : glyph
}

/** Returns the label of a member's role, such as "Follower" or "Leader · Proven Byzantine". */
export function roleTextOf(node: DrawnMember, processes: ProcessStates, nameOf = roleText): string {
  const role = nameOf(roleKeyOf(node, processes))
  const note = node.isProvenByzantine ? roleText('byzantine') : faultTextOf(node)
  return note === undefined ? role : `${role} · ${note}`
}

export function drawingNodes(nodes: readonly DrawnMember[], processes: ProcessStates): readonly DrawingNode[] {
  return nodes.map((node) => {
    const glyph = glyphOf(node, processes)
    const role = roleTextOf(node, processes)
    const voting =
      node.half !== undefined
        ? `${role} · ${labelIn(JOINT_VOTE_LABELS, node.half)}`
        : node.voter || node.place !== undefined
          ? role
          : `${role} · ${tr`non-voting`}`
    const epoch = isUnknown(node.fence) ? null : node.fence
    const epochText = epoch === null ? null : `${labelIn(EPOCH_LETTERS, epoch.kind)}${formatEpoch(epoch)}`
    const shownRole = node.stale && glyph !== 'down' ? `${voting} · ${tr`stale`}` : voting
    // The accessible description starts with the visible text.
    const visibleText = [node.name, shownRole, epochText].filter(Boolean).join(' ')
    return {
      id: node.id,
      name: node.name,
      glyph,
      roleText: shownRole,
      epochText,
      epoch: epoch === null ? null : epochNumber(epoch),
      stale: node.stale,
      ...(node.fault && { isFaulty: true }),
      domain: node.domain,
      fedBy: node.fedBy,
      isHead: node.place === 'head',
      description: [visibleText, node.stale && glyph === 'down' ? tr`stale` : null, node.domain]
        .filter(Boolean)
        .join(', '),
    }
  })
}

/** Returns the stroke width for an RTT: 4 px within a host, down to 1 px for an intercontinental link. */
export function weightOf(rttMs: Measured<number>): number {
  if (isUnknown(rttMs)) return 1.5
  return Math.round(Math.max(1, Math.min(4, 3.4 - Math.log10(Math.max(0.05, rttMs)) * 0.9)) * 10) / 10
}

export function rttText(rttMs: Measured<number>, locale: string): string | null {
  if (isUnknown(rttMs)) return null
  const digits = rttMs < 1 ? 2 : rttMs < 10 ? 1 : 0
  return `${numberFormat(locale, { minimumFractionDigits: digits, maximumFractionDigits: digits }).format(rttMs)} ms`
}

/** Returns the messages per second of each kind sent on a link, highest first; empty if nothing is sent. */
export function ratesOf(link: TopologyLink): readonly { readonly kind: string; readonly perSecond: number }[] {
  return Object.entries(link.messagesPerSecond)
    .map(([kind, perSecond]) => ({ kind, perSecond }))
    .filter((rate) => rate.perSecond >= 0.05)
    .sort((a, b) => b.perSecond - a.perSecond || a.kind.localeCompare(b.kind))
}

/** Number of message kinds listed per link; the rest are summed. */
const RATE_KINDS_SHOWN = 2

export function rateText(link: TopologyLink, locale: string): string | null {
  const rates = ratesOf(link)
  if (rates.length === 0) return null
  const number = numberFormat(locale, { maximumSignificantDigits: 3 })
  const named = rates
    .slice(0, RATE_KINDS_SHOWN)
    .map((rate) => `${kindText(rate.kind)} ${number.format(rate.perSecond)}`)
  const rest = rates.slice(RATE_KINDS_SHOWN).reduce((sum, rate) => sum + rate.perSecond, 0)
  return `${named.join(' · ')}${rest > 0 ? ` · +${number.format(rest)}` : ''}/s`
}

/** Translates a message kind; falls back to the protocol's own name for it. */
export const kindText = (kind: string): string => findLabel(MESSAGE_KIND_LABELS, kind) ?? kind

export function faultedLinks(faults: readonly ActiveFault[]): ReadonlySet<string> {
  const links = new Set<string>()
  for (const { fault } of faults) {
    if (fault.kind !== 'link') continue
    links.add(`${fault.from}>${fault.to}`)
    if (fault.bothWays) links.add(`${fault.to}>${fault.from}`)
  }
  return links
}

export function drawingLinks(
  derivation: ClusterDerivation,
  faults: readonly ActiveFault[],
  locale: string,
): readonly DrawingLink[] {
  const names = new Map(derivation.topology.nodes.map((node) => [node.id, node.name]))
  const staleIds = new Set(derivation.topology.nodes.flatMap(({ id, stale }) => (stale ? id : [])))
  const faulted = faultedLinks(faults)
  return derivation.topology.links.map((link) => {
    const rtt = rttText(link.rttMs, locale)
    const rates = rateText(link, locale)
    const title = tr.context('drawing')`${names.get(link.from) ?? link.from} to ${names.get(link.to) ?? link.to}`
    const isFaulted = faulted.has(`${link.from}>${link.to}`)
    const isUnstable = link.state === 'up' && link.instability !== undefined
    const stateText = isUnstable ? tr`unstable` : labelIn(LINK_STATE_LABELS, link.state)
    const behind =
      !derivation.shards &&
      !derivation.store &&
      !staleIds.has(link.from) &&
      derivation.lag.find(({ by, nodeId }) => by === link.from && nodeId === link.to)?.entries
    return {
      ...(typeof behind === 'bigint' && { lagText: tr`${numberFormat(locale, {}).format(behind)} behind` }),
      from: link.from,
      to: link.to,
      state: link.state,
      weight: weightOf(link.rttMs),
      rttText: rtt,
      faulted: isFaulted,
      ...(isUnstable && { unstableText: stateText }),
      description: [title, stateText, rtt, rates, isFaulted ? tr`fault active` : null]
        .filter((part) => part !== null)
        .join(', '),
    }
  })
}
