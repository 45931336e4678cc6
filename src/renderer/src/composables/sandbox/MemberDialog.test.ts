import { shallowMount } from '@vue/test-utils'
import { expect, it, vi } from 'vitest'
import { ref } from 'vue'
import { createI18n } from 'vue-i18n'
import { derive } from '../../../../core/observe'
import { leaderless } from '../../../../core/observe/kinds.fixture'
import MemberDialog from './MemberDialog.vue'
import type { Sandbox } from './useSandbox'

const i18n = createI18n({ legacy: false, locale: 'en', missingWarn: false, fallbackWarn: false })
const moment = leaderless(1, 1, { down: ['n3'] })

it.each([
  ['multi-primary', {}, 'remove', 'n3', true], ['multi-primary', {}, 'remove', 'n2', false],
  ['quorum', { write: 1 }, 'refill', 'n3', true], ['quorum', {}, 'refill', 'n3', false],
] as const)('%s %j, %s %s while n3 is down: the operator must give up writes by name: %s', (protocol, options, kind, nodeId, isRisky) => {
  const changeMembers = vi.fn()
  const sandbox = { protocol: ref(protocol), state: ref({ options, nodes: [] }), changeMembers } as unknown as Sandbox
  const props = { sandbox, cluster: 'carts', critical: false, members: derive(moment, moment.atMs).topology.nodes, modelValue: { kind, nodeId } }
  const plan = shallowMount(MemberDialog, { props, global: { plugins: [i18n] } }).getComponent({ name: 'PlanDialog' }).props() as { typeName?: string; warnings: string[]; run: () => unknown }
  expect([plan.typeName === 'carts', plan.warnings.includes('leaderless.givenUp')]).toEqual([isRisky, isRisky])
  plan.run()
  expect(changeMembers).toHaveBeenCalledWith({ kind, nodeId, ...(isRisky && { acceptLoss: true }) })
})
