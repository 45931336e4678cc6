/** Reads incidents, and runs the next steps that are operations. */
import type { Incident } from '#contract/incidents'
import type { NextStep } from '#contract/judgement'
import { present } from '#core/base'
import { until } from '../../integration/support/until'
import { PATIENCE_MS } from '../database'
import { MEMBERS } from '../engine'
import type { Host } from '../host'
import type { Site } from '../site'
import { describeIncidents } from './verdict'

export const STEP_MS = 25_000

export const incidentsOf = ({ quorate }: Site): Promise<readonly Incident[]> =>
  quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })

/** Waits for a step that has this code, or that passes this test. */
export const untilStep = (site: Site, wanted: string | ((step: NextStep) => boolean)): Promise<NextStep> =>
  until(
    `the step ${String(wanted)}`,
    STEP_MS,
    async () =>
      (await incidentsOf(site))
        .flatMap(({ judgement }) => judgement.nextStep ?? [])
        .find((each) => (typeof wanted === 'string' ? each.code === wanted : wanted(each))),
    async () => describeIncidents(await incidentsOf(site)),
  )

export async function hostOf({ bed, db, quorate }: Site, { clusterId, member }: NextStep): Promise<Host> {
  if (clusterId !== (await quorate.clusterId())) return bed.host('store')
  if (member === null) return bed.host(await db.primary())
  return bed.host(
    present(
      MEMBERS.find((each) => db.namesOf(each).includes(member.name)),
      `${member.name} is a member`,
    ),
  )
}

/** Returns why it did not run to its end, or null. */
export async function operate(
  { quorate }: Pick<Site, 'quorate'>,
  { clusterId, action }: Pick<NextStep, 'clusterId' | 'action'>,
  waive: string[] = [],
): Promise<string | null> {
  if (action.kind !== 'operation') return null
  const planned = await quorate.call('operations.plan', { clusterId, verb: action.verb, input: action.input, waive })
  if (!('plan' in planned)) return planned.refusal.message.en
  const { id, conditions, clusterName } = planned.plan
  const applied = await quorate.call('operations.apply', { id, confirm: clusterName })
  if ('refusal' in applied)
    return [applied.refusal.message.en, ...conditions.flatMap(({ reason }) => reason?.message.en ?? [])].join(' ')
  const { failure } = await until('the end of the run', PATIENCE_MS, async () => {
    const { run } = await quorate.call('operations.get', { id })
    return !!run?.endedAtMs && run
  })
  return failure && JSON.stringify(failure)
}
