/** Shared fixture of the PBFT scenarios: one group per test, whose invariants are asserted afterwards. */
import { afterEach, expect } from 'vitest'
import { utf8Decode } from '#core/base'
import type { ProposalOutcome } from '#managed/runtime/driver'
import type { Packet } from '../../group/group'
import { PbftGroup, type PbftGroupOptions } from '../../group/pbft'

export let group: PbftGroup

export function setUp(options: Partial<PbftGroupOptions> = {}): PbftGroup {
  group = new PbftGroup({ ...options })
  return group
}

afterEach(() => {
  expect(group.violation).toBeNull()
})

export const ALL = ['n0', 'n1', 'n2', 'n3']
export const executed = (): string[] => group.correct.map((node) => node.state.commands.join(' '))
export const views = (): number[] => group.correct.map((node) => node.machine.view)
export const involves =
  (...ids: string[]) =>
  (packet: Packet): boolean =>
    ids.includes(packet.from) || ids.includes(packet.to)

/** Submits a command to several replicas. The returned map fills with their outcomes. */
export function submit(command: string, at: readonly string[] = ALL): Map<string, ProposalOutcome> {
  const outcomes = new Map<string, ProposalOutcome>()
  group.request(command, at, (id, outcome) => {
    outcomes.set(id, outcome)
  })
  return outcomes
}

export const replyOf = (outcome: ProposalOutcome | undefined): string | null =>
  outcome?.kind === 'applied' ? utf8Decode(outcome.reply) : null
