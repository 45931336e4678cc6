/** Deadlines that pass when the test says so, however slow the machine is. */
import { expect, onTestFinished, vi } from 'vitest'

const DEADLINE_MS = 60_000
const realNow = performance.now.bind(performance)

export const farDeadline = (): number => performance.now() + DEADLINE_MS

/** Once `isDue` holds, puts the clock past every far deadline for the rest of the test. */
export async function pastDeadline<Outcome>(outcome: Promise<Outcome>, isDue: () => boolean): Promise<Outcome> {
  await expect.poll(isDue).toBe(true)
  const aheadMs = farDeadline() - realNow()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + aheadMs)
  onTestFinished(() => {
    clock.mockRestore()
  })
  return outcome
}
