/** What the tests of `set` on PostgreSQL and Patroni share. */
import { expect } from 'vitest'
import { parseAssignment, type Plan, type Run } from '#contract/plans'
import { PATIENCE_MS, type Site } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { until } from '../../integration/support/until'

export const LAYOUT = { sshUser: 'sudoer', hasRoute: false, hasPager: true } as const

async function request({ quorate }: Site, texts: readonly string[]) {
  const input = { settings: texts.flatMap((each) => parseAssignment(each) ?? []), maxPauseMs: 60_000 }
  return quorate.call('operations.plan', { clusterId: await quorate.clusterId(), verb: 'set', input, waive: [] })
}

/** The refusal, or the codes and reasons of the conditions that block the plan. */
export async function obstacles(site: Site, ...texts: readonly string[]): Promise<string> {
  const reply = await request(site, texts)
  if ('refusal' in reply) return `${reply.refusal.message.en} ${reply.refusal.advice?.en}`
  return reply.plan.conditions.flatMap(({ code, reason }) => (reason ? `${code}: ${reason.message.en}` : [])).join('\n')
}

export async function planOf(site: Site, ...texts: readonly string[]): Promise<Plan> {
  const reply = await request(site, texts)
  if ('refusal' in reply) throw new Error(reply.refusal.message.en)
  expect(reply.plan.conditions.flatMap(({ reason }) => reason?.message.en ?? [])).toEqual([])
  return reply.plan
}

/** Members need a moment to stream again after a run. */
export async function readyPlan(site: Site, ...texts: readonly string[]): Promise<Plan> {
  let last: unknown
  const ready = () => planOf(site, ...texts).catch((error: unknown) => void (last = error))
  return until('a plan that can be applied', PATIENCE_MS / 4, ready, () => JSON.stringify([String(last), last]))
}

export async function ended({ quorate }: Site, id: string): Promise<Run> {
  const run = async () => (await quorate.call('operations.get', { id })).run
  await until('its end', 3 * PATIENCE_MS, async () => typeof (await run())?.endedAtMs === 'number')
  return (await run()) as Run
}

export async function apply(site: Site, { id }: Plan): Promise<Run> {
  const reply = await site.quorate.call('operations.apply', { id })
  expect('refusal' in reply ? reply.refusal.message.en : null).toBeNull()
  return ended(site, id)
}

/** It ends as done, and its result lists nothing under "not in the plan". */
export async function change(site: Site, ...texts: readonly string[]): Promise<Run> {
  const run = await apply(site, await planOf(site, ...texts))
  expect([run.state, run.failure?.message.en], site.bed.logs()).toEqual(['done', undefined])
  expect(run.check?.findings.map(({ message }) => message.en)).toEqual([])
  return run
}

export const shown = ({ db }: Site, name: string): Promise<string[]> =>
  Promise.all(MEMBERS.map((member) => db.query(member, `show ${name}`)))

export const everywhere = (value: string): string[] => MEMBERS.map(() => value)
