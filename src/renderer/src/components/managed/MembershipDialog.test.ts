import { shallowMount } from '@vue/test-utils'
import { expect, it, vi } from 'vitest'
import { ref } from 'vue'
import { createI18n } from 'vue-i18n'
import { derive } from '../../../../core/observe'
import { leaderless } from '../../../../core/observe/kinds.fixture'
import MembershipDialog from './MembershipDialog.vue'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'

const i18n = createI18n({ legacy: false, locale: 'en', missingWarn: false, fallbackWarn: false })

function membersOf(down: readonly string[], filling = '') {
  const moment = leaderless(1, 1, { down })
  return derive(moment, moment.atMs).topology.nodes.map((node) =>
    node.id === filling ? { ...node, isRefilling: true as const } : node,
  )
}

function open(
  protocol: string,
  options: object,
  modelValue: { kind: 'remove' | 'refill'; nodeId: string },
  members = membersOf(['n3']),
) {
  const changeMembers = vi.fn()
  const sandbox = {
    protocol: ref(protocol),
    state: ref({ options, nodes: [] }),
    changeMembers,
  } as unknown as ManagedClusterHandle
  const dialog = shallowMount(MembershipDialog, {
    props: { sandbox, cluster: 'carts', critical: false, members, modelValue },
    global: { plugins: [i18n] },
  })
  return {
    dialog,
    changeMembers,
    plan: () =>
      dialog.getComponent({ name: 'PlanDialog' }).props() as {
        typeName?: string
        warnings: string[]
        run: () => unknown
      },
  }
}

it.each([
  ['multi-primary', {}, 'remove', 'n3', true],
  ['multi-primary', {}, 'remove', 'n2', false],
  ['quorum', { write: 1 }, 'refill', 'n3', true],
  ['quorum', {}, 'refill', 'n3', false],
] as const)(
  '%s %j, %s %s while n3 is down: the operator must give up writes by name: %s',
  (protocol, options, kind, nodeId, isRisky) => {
    const { plan, changeMembers } = open(protocol, options, { kind, nodeId })
    expect([plan().typeName === 'carts', plan().warnings.includes('leaderless.givenUp')]).toEqual([isRisky, isRisky])
    plan().run()
    expect(changeMembers).toHaveBeenCalledWith({ kind, nodeId, ...(isRisky && { acceptLoss: true }) })
  },
)

const REFILL = { kind: 'refill', nodeId: 'n3' } as const

it.each([
  ['down', membersOf(['n2', 'n3'])],
  ['being filled', membersOf(['n3'], 'n2')],
])('quorum with W = 2: a refill gives up writes while a second member is %s', (_, members) => {
  const { plan, changeMembers } = open('quorum', {}, REFILL, members)
  expect(plan()).toMatchObject({ typeName: 'carts', warnings: ['leaderless.givenUpTogether'] })
  plan().run()
  expect(changeMembers).toHaveBeenCalledWith({ ...REFILL, acceptLoss: true })
})

it('a second try accepts no loss that the dialog has not shown', async () => {
  const { dialog, plan, changeMembers } = open('quorum', {}, REFILL)
  plan().run()
  await dialog.setProps({ members: membersOf(['n2', 'n3']) })
  plan().run()
  expect(changeMembers.mock.calls).toEqual([[REFILL], [REFILL]])
  await expect.poll(() => plan().typeName).toBe('carts')
})
