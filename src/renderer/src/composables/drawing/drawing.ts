/** From a derivation to what `ui/drawing` shows, which knows nothing of clusters: glyphs, words and weights. Pure. */
import { fenceNumber, fenceText } from '../fence/fence'
import { isUnknown, type GroupObservation, type Measured, type NodeObservation } from '../../../../core/observation'
import type { ClusterDerivation, Place, TopologyLink, TopologyNode } from '../../../../core/observe/types'
import type { FaultInForce, NodeProcessState } from '../../../../contract/sandbox'
import type { DrawingLink, DrawingNode, Glyph } from '../../ui/drawing/glyphs'
import { numberFormat } from '../../ui/intl'

export type Say = (key: string, parameters?: Readonly<Record<string, string | number>>) => string

/** Whom each member says it follows, where links are not measured at all; nothing is said of the leader itself. */
export function followsOf(
  observations: readonly NodeObservation[],
): readonly { readonly from: string; readonly to: string }[] {
  /** One that does not name its source follows the only member that lists it, or that leads its group. */
  const sourceOf = (nodeId: string, own: GroupObservation): string | null => {
    if (!isUnknown(own.leaderId)) return own.leaderId
    const feeds = ({ groupId, role, peers }: GroupObservation): boolean =>
      groupId === own.groupId && (own.rule === 'primary' ? peers.some(({ id }) => id === nodeId) : role === 'leader')
    const [source, rival] =
      own.rule === 'primary' || own.followsUnnamed ? observations.filter(({ groups }) => groups.some(feeds)) : []
    return rival === undefined ? (source?.nodeId ?? null) : null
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

/** What the sandbox knows of its processes, by member; empty elsewhere. */
export type ProcessStates = ReadonlyMap<string, NodeProcessState>

/** What is drawn of a member. */
export const DRAWN = [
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
  'isUnobserved',
  'isRefilling',
] as const
type Drawn = Pick<TopologyNode, (typeof DRAWN)[number]>

export function glyphOf(node: Drawn, processes: ProcessStates): Glyph {
  if (processes.get(node.id) === 'paused') return 'paused'
  if (node.reachability === 'unknown' || node.isUnobserved) return 'unknown'
  if (node.reachability === 'stopped') return 'stopped'
  if (node.reachability !== 'ok') return 'down'
  if (isUnknown(node.role)) return 'unknown'
  return node.isDeposed ? 'deposed' : node.role
}

/** The word for what is drawn: more than one state is drawn as down. */
export function roleKeyOf(node: Drawn, glyph: Glyph): Glyph | Place | 'damaged' | 'refilling' {
  if (glyph === 'down' && node.reachability === 'damaged') return 'damaged'
  if (node.place !== undefined && glyph === node.role) return node.place
  return glyph === 'learner' && node.isRefilling ? 'refilling' : glyph
}

export function drawingNodes(
  nodes: readonly Drawn[],
  processes: ProcessStates,
  translate: Say,
): readonly DrawingNode[] {
  // A thousand members share a handful of words.
  const words: Record<string, string> = {}
  const say = (key: string): string => (words[key] ??= translate(key))
  return nodes.map((node) => {
    const glyph = glyphOf(node, processes)
    const roleText = say(
      `drawing.roles.${glyph === 'down' && processes.get(node.id) === 'killed' ? 'killed' : roleKeyOf(node, glyph)}`,
    )
    const voting =
      node.half !== undefined
        ? `${roleText} · ${say(`drawing.halves.${node.half}`)}`
        : node.voter || node.place !== undefined
          ? roleText
          : `${roleText} · ${say('drawing.nonVoter')}`
    const epoch = isUnknown(node.fence) ? null : node.fence
    const epochText = epoch === null ? null : `${say(`drawing.epochLetter.${epoch.kind}`)}${fenceText(epoch)}`
    const shownRole = node.stale && glyph !== 'down' ? `${voting} · ${say('drawing.stale')}` : voting
    // What is read out begins with what is seen.
    const seen = [node.name, shownRole, epochText].filter(Boolean).join(' ')
    return {
      id: node.id,
      name: node.name,
      glyph,
      roleText: shownRole,
      epochText,
      epoch: epoch === null ? null : fenceNumber(epoch),
      stale: node.stale,
      domain: node.domain,
      fedBy: node.fedBy,
      isHead: node.place === 'head',
      description: [seen, node.stale && glyph === 'down' ? say('drawing.stale') : null, node.domain]
        .filter(Boolean)
        .join(', '),
    }
  })
}

/** Heavier is nearer: a link within a host is 4 px, one around the world 1 px. */
export function weightOf(rttMs: Measured<number>): number {
  if (isUnknown(rttMs)) return 1.5
  return Math.round(Math.max(1, Math.min(4, 3.4 - Math.log10(Math.max(0.05, rttMs)) * 0.9)) * 10) / 10
}

export function rttText(rttMs: Measured<number>, locale: string): string | null {
  if (isUnknown(rttMs)) return null
  const digits = rttMs < 1 ? 2 : rttMs < 10 ? 1 : 0
  return `${numberFormat(locale, { minimumFractionDigits: digits, maximumFractionDigits: digits }).format(rttMs)} ms`
}

/** The kinds sent on a link now, the busiest first, each per second; null where nothing is sent. */
export function ratesOf(link: TopologyLink): readonly { readonly kind: string; readonly perSecond: number }[] {
  return Object.entries(link.messagesPerSecond)
    .map(([kind, perSecond]) => ({ kind, perSecond }))
    .filter((rate) => rate.perSecond >= 0.05)
    .sort((a, b) => b.perSecond - a.perSecond || a.kind.localeCompare(b.kind))
}

/** Kinds named on one link; the rest is added up. */
const RATE_KINDS_SHOWN = 2

export function rateText(link: TopologyLink, say: Say, locale: string): string | null {
  const rates = ratesOf(link)
  if (rates.length === 0) return null
  const number = numberFormat(locale, { maximumSignificantDigits: 3 })
  const named = rates
    .slice(0, RATE_KINDS_SHOWN)
    .map((rate) => `${kindText(rate.kind, say)} ${number.format(rate.perSecond)}`)
  const rest = rates.slice(RATE_KINDS_SHOWN).reduce((sum, rate) => sum + rate.perSecond, 0)
  return `${named.join(' · ')}${rest > 0 ? ` · +${number.format(rest)}` : ''}/s`
}

/** In the user's words where the catalogue has them; otherwise the protocol's own word. */
export function kindText(kind: string, say: Say): string {
  const key = `drawing.kinds.${kind}`
  const words = say(key)
  return words === key ? kind : words
}

export function faultedLinks(faults: readonly FaultInForce[]): ReadonlySet<string> {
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
  faults: readonly FaultInForce[],
  say: Say,
  locale: string,
): readonly DrawingLink[] {
  const names = new Map(derivation.topology.nodes.map((node) => [node.id, node.name]))
  const faulted = faultedLinks(faults)
  return derivation.topology.links.map((link) => {
    const rtt = rttText(link.rttMs, locale)
    const rates = rateText(link, say, locale)
    const title = say('drawing.linkTitle', {
      from: names.get(link.from) ?? link.from,
      to: names.get(link.to) ?? link.to,
    })
    const isFaulted = faulted.has(`${link.from}>${link.to}`)
    const behind =
      derivation.configuration &&
      derivation.lag.find(({ by, nodeId }) => by === link.from && nodeId === link.to)?.entries
    return {
      ...(typeof behind === 'bigint' && {
        lagText: say('route.behind', { amount: numberFormat(locale, {}).format(behind) }),
      }),
      from: link.from,
      to: link.to,
      state: link.state,
      weight: weightOf(link.rttMs),
      rttText: rtt,
      rateText: rates,
      faulted: isFaulted,
      description: [
        title,
        say(`drawing.linkState.${link.state}`),
        rtt,
        rates,
        isFaulted ? say('drawing.faulted') : null,
      ]
        .filter((part) => part !== null)
        .join(', '),
    }
  })
}
