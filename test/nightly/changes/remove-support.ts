/** For any engine: plans of `remove`, and what must hold once a member is retired. */
import { isDeepStrictEqual } from 'node:util'
import { expect } from 'vitest'
import { isSatisfied, type Plan, type VerbInput } from '#contract/plans'
import { PATIENCE_MS, type Layout, type Site } from '../../bed'
import { pagesOf } from '../../bed/pages'
import { until } from '../../integration/support/until'

export const LAYOUT: Layout = { hasPager: true }

/** The beds share the load of one machine. */
const isOfCluster = (rule: string): boolean => rule !== 'host-cpu'

export async function planRemoval({ quorate }: Site, member: string, input: VerbInput = {}, waive: string[] = []) {
  const clusterId = await quorate.clusterId()
  return quorate.call('operations.plan', { clusterId, verb: 'remove', input: { member, ...input }, waive })
}

/** The codes of the unmet conditions, or else that of the refusal. */
export async function obstaclesOf(...args: Parameters<typeof planRemoval>): Promise<string[]> {
  const reply = await planRemoval(...args)
  if (!('plan' in reply)) return [reply.refusal.code]
  return reply.plan.conditions.flatMap((each) => (isSatisfied(each) ? [] : each.code))
}

export async function readyRemoval(...args: Parameters<typeof planRemoval>): Promise<Plan> {
  let last: unknown
  const ready = async () => {
    const reply = await planRemoval(...args)
    last = 'plan' in reply ? reply.plan.conditions.flatMap(({ reason }) => reason?.message.en ?? []) : reply
    return 'plan' in reply && reply.plan.canApply && reply.plan
  }
  return until('a plan that can be applied', PATIENCE_MS / 2, ready, () => JSON.stringify(last))
}

/** Resolves to the run once it has ended. */
export async function applyPlan({ quorate }: Site, { id }: Plan) {
  const reply = await quorate.call('operations.apply', { id })
  expect('refusal' in reply && reply.refusal.message.en).toBe(false)
  return until('the end of the run', 2 * PATIENCE_MS, async () => {
    const { run } = await quorate.call('operations.get', { id })
    return run?.endedAtMs !== null && run
  })
}

export async function retire(...args: Parameters<typeof planRemoval>) {
  const run = await applyPlan(args[0], await readyRemoval(...args))
  expect([run.state, run.failure, run.check?.findings]).toEqual(['done', null, []])
  return run
}

/** Kills the console at a step, starts it again, and finishes the run in this direction. */
export async function killAt({ quorate }: Site, plan: Plan, stepId: string, direction: 'continue' | 'undo') {
  let isKilled = false
  quorate.atStep({ phase: 'sent', stepId }, () => quorate.host.kill('quorate').then(() => (isKilled = true)))
  await quorate.call('operations.apply', { id: plan.id }).catch(() => undefined)
  await until(`the step ${stepId}`, PATIENCE_MS, () => isKilled)
  await quorate.start()
  await quorate.cli('operations', direction, plan.id, '--yes')
  return until('the end of the run', PATIENCE_MS, async () => {
    const { run } = await quorate.call('operations.get', { id: plan.id })
    return run?.endedAtMs !== null && run
  })
}

export async function openIncidents({ quorate }: Site) {
  const { incidents } = (await quorate.cli('incidents')).json as { incidents: { untilMs: number | null }[] }
  return incidents.filter(({ untilMs }) => untilMs === null)
}

export const untilRefused = (site: Site, member: string, code: string) =>
  until(code, PATIENCE_MS, async () => (await obstaclesOf(site, member)).includes(code))

/** The cluster has this many members, and neither an alert, an open incident nor host settings of another. */
export async function expectSettled(site: Site, memberCount: number): Promise<void> {
  const { quorate } = site
  const clusterId = await quorate.clusterId()
  const read = async () => {
    const { clusters } = await quorate.call('clusters.status', {})
    return {
      members: (await quorate.call('placement.get', { clusterId })).length,
      state: clusters[0]?.summary.state,
      alerts: (await quorate.alerts()).map(({ code }) => code).filter(isOfCluster),
      incidents: (await openIncidents(site)).length,
    }
  }
  const settled = { members: memberCount, state: 'quorate', alerts: [], incidents: 0 }
  let last: unknown
  const isSettled = async (): Promise<boolean> => isDeepStrictEqual((last = await read()), settled)
  await until('a settled cluster', PATIENCE_MS / 2, isSettled, () => JSON.stringify(last))
  const { services } = await quorate.call('operations.settings', { clusterId })
  expect(Object.keys(services).length).toBeLessThanOrEqual(memberCount)
}

/** A kill of the console is worth its page. */
export const pagedRules = ({ bed }: Site): string[] =>
  pagesOf(bed, 0)
    .flatMap(({ rule }) => (rule === 'operation-interrupted' ? [] : rule))
    .filter(isOfCluster)
