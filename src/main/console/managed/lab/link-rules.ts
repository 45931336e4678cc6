/** Converts active link faults and partitions into the rules that each node applies to its outgoing messages. Pure. */
import type { LinkRule } from '#contract/agent'
import type { Fault, LinkFault, PartitionFault } from '#contract/managed'

function crosses(fault: PartitionFault, from: string, to: string): boolean {
  return !fault.groups.some((group) => group.includes(from) && group.includes(to))
}

function affectsLink(fault: LinkFault, from: string, to: string): boolean {
  return (fault.from === from && fault.to === to) || (fault.bothWays && fault.from === to && fault.to === from)
}

function smaller(a: number | null, b: number | null): number | null {
  if (a === null) return b
  return b === null ? a : Math.min(a, b)
}

function applyFault(rule: LinkRule, fault: Fault, from: string): LinkRule {
  if (fault.kind === 'partition') return crosses(fault, from, rule.to) ? { ...rule, cut: true } : rule
  if (!affectsLink(fault, from, rule.to)) return rule
  const duplication = Math.max(rule.duplication ?? 0, fault.duplication ?? 0)
  return {
    to: rule.to,
    cut: rule.cut || fault.cut,
    latencyMs: rule.latencyMs + fault.latencyMs,
    jitterMs: rule.jitterMs + fault.jitterMs,
    // Each fault drops its share of what the others let through.
    loss: 1 - (1 - rule.loss) * (1 - fault.loss),
    bytesPerSecondMax: smaller(rule.bytesPerSecondMax, fault.bytesPerSecondMax),
    ...(duplication > 0 && { duplication }),
  }
}

function changesAnything(rule: LinkRule): boolean {
  return (
    rule.cut ||
    rule.latencyMs > 0 ||
    rule.jitterMs > 0 ||
    rule.loss > 0 ||
    rule.duplication !== undefined ||
    rule.bytesPerSecondMax !== null
  )
}

/**
 * Returns one node's rules. A cut wins, latency and jitter add up, losses compound, and the highest duplication and
 * lowest bandwidth apply.
 */
export function linkRulesFor(
  nodeId: string,
  nodeIds: readonly string[],
  faults: readonly Fault[],
): readonly LinkRule[] {
  const rules: LinkRule[] = []
  for (const to of nodeIds) {
    if (to === nodeId) continue
    let rule: LinkRule = { to, cut: false, latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null }
    for (const fault of faults) rule = applyFault(rule, fault, nodeId)
    if (changesAnything(rule)) rules.push(rule)
  }
  return rules
}

/** Returns the ids of the nodes that a fault refers to. */
export function nodesInFault(fault: Fault): readonly string[] {
  return fault.kind === 'link' ? [fault.from, fault.to] : fault.groups.flat()
}

/** Returns the fault after a node is removed, or null if nothing remains of it. */
export function faultWithoutNode(fault: Fault, nodeId: string): Fault | null {
  if (!nodesInFault(fault).includes(nodeId)) return fault
  if (fault.kind === 'link') return null
  const groups = fault.groups
    .map((group) => group.filter((each) => each !== nodeId))
    .filter((group) => group.length > 0)
  return groups.length > 1 ? { kind: 'partition', groups } : null
}
