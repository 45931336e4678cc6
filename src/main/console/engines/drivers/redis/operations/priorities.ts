/** SENTINEL FAILOVER takes no target, so the candidate gets the lowest replica-priority for the duration. */
import { t } from '#core/base'
import { askOrFail } from '#console/operations/members'
import type { Condition, Step, VerbRequest } from '#console/operations/verb'
import { numericField } from '../fields'
import type { Roles, Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { holdsForAll } from './members'
import { prefers, readView, type Sentinels } from './sentinels'

/** Sentinels read the priorities every 10 s. */
const NOTICE_TIMEOUT_MS = 25_000

interface PriorityChange {
  readonly server: Server
  readonly from: number
  readonly to: number
}

/** Priority 0 excludes a replica, so 1 is the best. */
export function priorityChanges({ candidate, bystanders }: Roles): PriorityChange[] {
  const own = candidate.priority
  if (!own || bystanders.every(({ priority }) => priority === 0 || (priority !== null && priority > own))) return []
  return [
    ...(own === 1 ? [] : [{ server: candidate, from: own, to: 1 }]),
    ...bystanders.filter(({ priority }) => priority === 1).map((server) => ({ server, from: 1, to: 2 })),
  ]
}

async function setAll(context: RedisContext, changes: readonly PriorityChange[], end: 'from' | 'to'): Promise<void> {
  await Promise.all(
    changes.map((change) =>
      context.control(change.server.id).send('config', 'set', 'replica-priority', String(change[end])),
    ),
  )
}

const commandsOf = (changes: readonly PriorityChange[], end: 'from' | 'to'): string =>
  changes.map((change) => `CONFIG SET replica-priority ${change[end]}  # on ${change.server.name}`).join('\n')

/** The plan restores the priorities that it has read. */
export const prioritiesUnchanged = (changes: readonly PriorityChange[]): Condition<RedisControl> => ({
  code: 'priorities-unchanged',
  text: t`The replica priorities match the plan`,
  async check(context) {
    for (const { server, from } of changes)
      if (numericField(await askOrFail(context, server, (control) => control.info()), 'slave_priority') !== from)
        return { message: t`The replica-priority of ${server.name} has changed.`, advice: t`Make a new plan.` }
    return null
  },
})

/** Waits for all sentinels, because any of them may lead the failover if the console exits. */
export const preferCandidate = (
  changes: readonly PriorityChange[],
  candidate: Server,
  { all, master }: Sentinels,
  request: VerbRequest,
): Step<RedisControl> => ({
  id: 'prefer',
  memberId: candidate.id,
  title: t`Make ${candidate.name} the sentinels' first choice (up to 10 s)`,
  command: commandsOf(changes, 'to'),
  timeoutMs: NOTICE_TIMEOUT_MS,
  advice: t`Check the candidate, and run SENTINEL REPLICAS ${master} on each sentinel: the candidate’s priority must be lower than that of every other replica.`,
  send: (context) => setAll(context, changes, 'to'),
  async isDone(context) {
    // A sentinel may still show the priority that an earlier operation has since restored.
    for (const { server, to } of changes)
      if (numericField(await context.control(server.id).info(), 'slave_priority') !== to) return false
    return holdsForAll(context, request, all, async (control, each) =>
      prefers(await readView(control, each, master), candidate),
    )
  },
  undo: (context) => setAll(context, changes, 'from'),
})

export function restorePriorities(changes: readonly PriorityChange[]): Step<RedisControl>[] {
  const step: Step<RedisControl> = {
    id: 'restore-priorities',
    memberId: null,
    title: t`Restore the replica priorities`,
    command: commandsOf(changes, 'from'),
    isOptional: true,
    // The sentinel disconnects the clients of each server that it reconfigures, and setting a value twice is harmless.
    send: (context) => setAll(context, changes, 'from').catch(() => setAll(context, changes, 'from')),
  }
  return changes.length === 0 ? [] : [step]
}
