import { expect, test } from 'vitest'
import { present } from '#core/base'
import { derive } from '#core/observe'
import { leader, momentOf, NOW, responding } from '#core/observe/cluster.fixture'
import { removeVerb } from '#console/operations/remove'
import type { ClusterSnapshot } from '#console/operations/verb'
import type { PatroniContext } from './control'
import { removeHook } from './remove'

const primary = leader('n1')
const withSlots = { ...primary, groups: primary.groups.map((group) => ({ ...group, slots: [] })) }
const moment = momentOf([withSlots, responding('n2'), responding('n3')])
const service = { host: 'n3', stop: 'stop', start: 'start' }
const view = { moment, derivation: derive(moment, NOW) }
const CLUSTER = { ...view, info: { id: 'db', name: 'db' }, services: { n3: service } } as unknown as ClusterSnapshot

test('member_slots_ttl is restored last, also if the member has come back while the run was interrupted', async () => {
  const hook = { managesSlot: true, isPermanent: false, retention: '1h', areOthersAbsent: false }
  const verb = removeVerb(removeHook, { members: () => [], forget: () => null })
  const made = verb.plan(CLUSTER, { member: 'n3', waive: [] }, { canStop: true, hook })
  if ('code' in made) throw new Error(made.message.en)
  const step = (id: string) =>
    present(
      made.steps.find((each) => each.id === id),
      'the step exists',
    )
  const context = { observe: () => Promise.resolve(view) } as PatroniContext
  expect(await made.guard?.(context, step('restore-retention'))).toBeNull()
  for (const id of ['expire-slot', 'forget']) expect(await made.guard?.(context, step(id))).not.toBeNull()
  // The run would go on to restore the setting, and a continuation would then repeat only this step.
  expect(step('expire-slot').isOptional).toBeUndefined()
})
