/** Converts faults and load settings between their form drafts and the contract's types. Pure. */
import type { ActiveFault, LinkFault, PartitionFault } from '#contract/managed'
import type { LoadSettings } from '#contract/load'
import { t } from '#core/base'
import { labelIn, tr } from '../../ui/i18n'

const byzantineFaultLabels = (node: string | number) => ({
  equivocate: t`${node} is equivocating`,
  forge: t`${node} is forging messages`,
  silent: t`${node} is staying silent`,
})

const processFaultLabels = (node: string | number) => ({
  paused: t.context('lab')`${node} is paused`,
  killed: t`${node} was killed`,
  stopped: t`${node} was stopped`,
})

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

/** Describes a fault, with one phrase for each effect. */
export function faultTexts({ fault }: ActiveFault): readonly string[] {
  if (fault.kind === 'partition') return [tr`Partition: ${fault.groups.map((group) => group.join(' ')).join('  ┆  ')}`]
  if (fault.kind === 'lying') return [labelIn(byzantineFaultLabels(fault.nodeId), fault.lie)]
  if (fault.kind !== 'link') return [labelIn(processFaultLabels(fault.nodeId), fault.kind)]
  const { from, to, latencyMs, jitterMs } = fault
  const texts = [fault.bothWays ? tr.context('lab')`${from} and ${to}` : tr.context('lab')`${from} to ${to}`]
  if (fault.cut) return [...texts, tr`cut`]
  if (jitterMs > 0) texts.push(tr`+${latencyMs} ± ${jitterMs} ms latency`)
  else if (latencyMs > 0) texts.push(tr`+${latencyMs} ms latency`)
  if (fault.loss > 0) texts.push(tr`${Math.round(fault.loss * 1000) / 10} % loss`)
  if (fault.duplication) texts.push(tr`${Math.round(fault.duplication * 1000) / 10} % duplicated`)
  if (fault.bytesPerSecondMax !== null) texts.push(tr`at most ${Math.round(fault.bytesPerSecondMax / 1000)} kB/s`)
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
