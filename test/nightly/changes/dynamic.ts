/** What the tests of `set` on engines with dynamic settings share. */
import { expect } from 'vitest'
import { isSatisfied, parseAssignment, type Plan } from '#contract/plans'
import { PATIENCE_MS, type Site } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { until } from '../../integration/support/until'
import { apply, ended } from './settings'

/** These engines restart nothing, so they take no budget for a pause. */
async function request({ quorate }: Site, texts: readonly string[]) {
  const input = { settings: texts.flatMap((each) => parseAssignment(each) ?? []) }
  const reply = await quorate.call('operations.plan', {
    clusterId: await quorate.clusterId(),
    verb: 'set',
    input,
    waive: [],
  })
  if ('refusal' in reply) return { obstacles: `${reply.refusal.message.en} ${reply.refusal.advice?.en}` }
  const reasons = reply.plan.conditions.flatMap((each) =>
    isSatisfied(each) ? [] : `${each.code}: ${each.reason?.message.en}`,
  )
  return { plan: reply.plan, obstacles: reasons.join('\n') }
}

export const obstacles = async (site: Site, text: string): Promise<string> => (await request(site, [text])).obstacles

export async function planOf(site: Site, ...texts: readonly string[]): Promise<Plan> {
  const reply = await request(site, texts)
  if (!reply.plan || reply.obstacles) throw new Error(reply.obstacles)
  return reply.plan
}

export async function change(site: Site, ...texts: readonly string[]): Promise<void> {
  const { state, failure, check } = await apply(site, await planOf(site, ...texts))
  expect([state, failure?.message.en]).toEqual(['done', undefined])
  expect(check?.findings.map(({ message }) => message.en)).toEqual([])
}

/** `state` tells the running and saved values of all members. Each run is undone, and the last one continued. */
export async function killAtEachStep(site: Site, text: string, state: () => Promise<unknown>): Promise<void> {
  const [{ quorate }, before] = [site, await state()]
  const points = [
    ['sent', 0, 'operations.undo'],
    ['sent', 1, 'operations.undo'],
    ['after', 1, 'operations.undo'],
    ['sent', 3, 'operations.continue'],
  ] as const
  for (const [phase, index, recovery] of points) {
    const { id, steps } = await planOf(site, text)
    let isKilled = false
    quorate.atStep({ phase, stepId: steps[index]?.id ?? '' }, async () => {
      await quorate.host.kill('quorate')
      isKilled = true
    })
    await quorate.call('operations.apply', { id })
    await until(`the kill at ${phase} ${index}`, PATIENCE_MS, () => isKilled)
    await quorate.start()
    await quorate.call(recovery, { id })
    const run = await ended(site, id)
    expect(run.state, run.failure?.message.en).toBe(recovery === 'operations.undo' ? 'rolled-back' : 'done')
    if (recovery === 'operations.undo') expect(await state()).toEqual(before)
  }
}

export const onEach = ({ db }: Site, statement: string): Promise<string[]> =>
  Promise.all(MEMBERS.map((member) => db.query(member, statement)))

export async function restartEach({ bed, db }: Site, statement: string, expected: RegExp): Promise<void> {
  for (const member of MEMBERS.toReversed()) {
    await bed.host(member).stop(db.engine.service)
    await bed.host(member).start(db.engine.service)
    await db.until(member, statement, expected)
  }
}
