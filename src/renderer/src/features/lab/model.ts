/** Converts faults and load settings between their form drafts and the contract's types. Pure. */
import type { ActiveFault, LinkFault, PartitionFault } from '#contract/managed'
import type { LoadSettings } from '#contract/load'

export interface LinkDraft {
  readonly from: string
  readonly to: string
  readonly bothWays: boolean
  readonly cut: boolean
  readonly latencyMs: number
  readonly jitterMs: number
  /** Percent. */
  readonly lossPercent: number
  readonly duplicationPercent: number
  /** Kilobytes per second; null for no limit. */
  readonly kilobytesPerSecond: number | null
}

export const NO_FAULT: Omit<LinkDraft, 'from' | 'to'> = {
  bothWays: true,
  cut: false,
  latencyMs: 0,
  jitterMs: 0,
  lossPercent: 0,
  duplicationPercent: 0,
  kilobytesPerSecond: null,
}

export function linkFaultOf(draft: LinkDraft): LinkFault {
  return {
    kind: 'link',
    from: draft.from,
    to: draft.to,
    bothWays: draft.bothWays,
    cut: draft.cut,
    latencyMs: draft.cut ? 0 : draft.latencyMs,
    jitterMs: draft.cut ? 0 : draft.jitterMs,
    loss: draft.cut ? 0 : draft.lossPercent / 100,
    bytesPerSecondMax:
      draft.cut || draft.kilobytesPerSecond === null
        ? null
        : Math.max(1_000, Math.round(draft.kilobytesPerSecond * 1_000)),
    ...(!draft.cut && draft.duplicationPercent > 0 && { duplication: draft.duplicationPercent / 100 }),
  }
}

/** Returns whether the fault would change anything. */
export function hasEffect(draft: LinkDraft): boolean {
  return (
    draft.from !== draft.to &&
    (draft.cut ||
      draft.latencyMs > 0 ||
      draft.jitterMs > 0 ||
      draft.lossPercent > 0 ||
      draft.duplicationPercent > 0 ||
      draft.kilobytesPerSecond !== null)
  )
}

export const GROUPS_MAX = 7

/** The side of the partition that each member is on; groups are numbered from 0. */
export type Assignment = ReadonlyMap<string, number>

export function singleGroupAssignment(nodeIds: readonly string[]): Assignment {
  return new Map(nodeIds.map((id) => [id, 0]))
}

export function assignmentOf(groups: readonly (readonly string[])[]): Assignment {
  return new Map(groups.flatMap((group, index) => group.map((id) => [id, index] as const)))
}

export function moved(assignment: Assignment, nodeId: string, group: number): Assignment {
  return new Map([...assignment, [nodeId, Math.max(0, Math.min(GROUPS_MAX - 1, group))]])
}

export function groupsOf(assignment: Assignment): readonly (readonly string[])[] {
  const groups: string[][] = []
  for (const [id, group] of assignment) (groups[group] ??= []).push(id)
  return groups.filter((group) => group !== undefined && group.length > 0)
}

/** Returns the partition fault, or null if all members are on one side. */
export function partitionOf(assignment: Assignment): PartitionFault | null {
  const groups = groupsOf(assignment)
  return groups.length < 2 ? null : { kind: 'partition', groups: groups.map((group) => [...group]) }
}

/** Returns the index of the group that has a quorum of `needed` voters, or null. */
export function quorumGroup(groups: readonly (readonly string[])[], needed: number): number | null {
  const index = groups.findIndex((group) => group.length >= needed)
  return index === -1 ? null : index
}

export interface FaultText {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number>>
}

/** Describes a fault as message keys with parameters, one per effect. */
export function faultTexts({ fault }: ActiveFault): readonly FaultText[] {
  if (fault.kind === 'partition')
    return [{ key: 'partition', parameters: { groups: fault.groups.map((group) => group.join(' ')).join('  ┆  ') } }]
  if (fault.kind === 'lying') return [{ key: `lying.${fault.lie}`, parameters: { node: fault.nodeId } }]
  if (fault.kind !== 'link') return [{ key: fault.kind, parameters: { node: fault.nodeId } }]
  const ends = { from: fault.from, to: fault.to }
  const texts: FaultText[] = [{ key: fault.bothWays ? 'linkBoth' : 'linkOne', parameters: ends }]
  if (fault.cut) return [...texts, { key: 'cut', parameters: {} }]
  if (fault.latencyMs > 0 || fault.jitterMs > 0)
    texts.push({
      key: fault.jitterMs > 0 ? 'latencyJitter' : 'latency',
      parameters: { ms: fault.latencyMs, jitter: fault.jitterMs },
    })
  if (fault.loss > 0) texts.push({ key: 'loss', parameters: { percent: Math.round(fault.loss * 1000) / 10 } })
  if (fault.duplication)
    texts.push({ key: 'duplication', parameters: { percent: Math.round(fault.duplication * 1000) / 10 } })
  if (fault.bytesPerSecondMax !== null)
    texts.push({ key: 'bandwidth', parameters: { kilobytes: Math.round(fault.bytesPerSecondMax / 1000) } })
  return texts
}

export interface LoadDraft {
  readonly unlimited: boolean
  readonly ratePerSecond: number
  readonly valueBytes: number
  readonly readPercent: number
  readonly clients: number
}

export function loadDraftOf(settings: LoadSettings): LoadDraft {
  return {
    unlimited: settings.ratePerSecond === null,
    ratePerSecond: settings.ratePerSecond ?? 200,
    valueBytes: settings.valueBytes,
    readPercent: Math.round(settings.readShare * 100),
    clients: settings.clients,
  }
}

export function loadSettingsOf(draft: LoadDraft): LoadSettings {
  return {
    ratePerSecond: draft.unlimited ? null : draft.ratePerSecond,
    valueBytes: draft.valueBytes,
    readShare: draft.readPercent / 100,
    clients: draft.clients,
  }
}
