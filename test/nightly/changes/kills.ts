/** Kills the console during a run, starts it again, and takes the run further, under a writer. */
import { expect } from 'vitest'
import type { Plan, Run } from '#contract/plans'
import { PATIENCE_MS, type Site } from '../../bed'
import type { KillPoint } from '../../integration/engines/support/operations'
import type { Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const FURTHER = 'the further kill'

interface Kills {
  readonly direction: 'continue' | 'undo'
  /** A step is interrupted at the first of its points that the run reaches. */
  readonly points: readonly KillPoint[]
  /** One further kill comes as soon as this holds, which may be in the middle of a command. */
  readonly alsoWhen?: () => boolean
  /** Runs while no console does. */
  readonly meanwhile?: () => unknown
}

/** Once its command is sent, or else once it is found done. */
export const during = (...stepIds: readonly string[]): KillPoint[] =>
  stepIds.flatMap((stepId) => (['sent', 'after'] as const).map((phase) => ({ phase, stepId })))

/** Without those that other domains add. */
export const stepIdsOf = ({ steps }: Pick<Plan, 'steps'>): string[] =>
  steps.flatMap(({ id, onFailure }) => (onFailure === undefined ? id : []))

/** Applies the plan, and resolves to its ended run. Writes must flow after each kill, unless the run shows a pause. */
export async function runWithKills(
  { quorate }: Site,
  writer: Writer,
  { id }: Pick<Plan, 'id'>,
  { direction, points, alsoWhen, meanwhile }: Kills,
): Promise<Run> {
  const left = new Set(points.map(({ stepId }) => stepId))
  const kills: string[] = []
  const read = async () => (await quorate.call('operations.get', { id })).run
  const hasEnded = async () => typeof (await read().catch(() => null))?.endedAtMs === 'number'
  async function kill(stepId: string): Promise<void> {
    if (!left.delete(stepId)) return
    await quorate.host.kill('quorate')
    kills.push(stepId)
  }
  async function isKilledOrOver(): Promise<boolean> {
    if (alsoWhen?.()) await kill(FURTHER)
    return kills.length > 0 || hasEnded()
  }
  if (alsoWhen) left.add(FURTHER)
  const cancellations = points.map((point) => quorate.atStep(point, () => kill(point.stepId)))
  for (let call: 'apply' | Kills['direction'] = 'apply'; ; call = direction) {
    const reply = await quorate.call(`operations.${call}`, { id }).catch(() => ({}))
    expect(reply).not.toHaveProperty('refusal')
    await until('a kill or the end', 3 * PATIENCE_MS, isKilledOrOver)
    const stepId = kills.pop()
    if (stepId === undefined) break
    await meanwhile?.()
    const leftCount = left.size
    // In a hand-over, the console goes on by itself, and may reach the next point before it has responded.
    const found = await quorate
      .start()
      .then(read)
      .catch((error: unknown) => (left.size < leftCount ? null : Promise.reject(error)))
    if (found === null || found.recovery === direction || found.endedAtMs !== null) continue
    expect(found.state, stepId).toBe('interrupted')
    if (found.pausedSinceMs === null) await writer.untilWriting()
  }
  for (const cancel of cancellations) cancel()
  const run = (await read()) as Run
  expect({ state: run.state, failure: run.failure?.message.en, unreached: [...left] }).toEqual({
    state: direction === 'undo' ? 'rolled-back' : 'done',
    unreached: [],
  })
  await writer.untilWriting()
  return run
}
