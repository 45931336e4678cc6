import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import type { ShardsProgress } from '#contract/managed-change'
import { present } from '#core/base'
import type { Move } from '#core/observation'
import { derive } from '#core/observe'
import { SHOP, shop } from '#core/observe/shards/shards.fixture'
import MoveCard from './MoveCard.vue'

function show(
  second: Pick<Move, 'state' | 'failure'>,
  progress: ShardsProgress | null = null,
  down: readonly string[] = [],
) {
  const moves: Move[] = [
    { id: 1, slots: '0-9', from: 1, to: 4, state: 'done', failure: null },
    { id: 2, slots: '240-269', from: 2, to: 4, ...second },
  ]
  const moment = shop({ down, table: { ...SHOP, moves, plan: { id: 1, kind: 'balance', added: null, removed: null } } })
  const shards = present(derive(moment, moment.atMs).shards, 'the shop is sharded')
  const card = mount(MoveCard, {
    props: { name: "Ann's shop", shards, progress, disabled: false, isCancelling: false },
    global: { stubs: { CopyButton: true } },
  })
  return {
    card,
    said: [card.find('.lead').text(), ...card.findAll('button').map((each) => each.text()), card.find('code').text()],
  }
}
const COMMAND = String.raw`quorate cluster shards 'Ann'\''s shop'`

it('a running plan says how long it takes or what it waits for, and can be cancelled', () => {
  const [moving, progress] = [
    { state: 'moving', failure: null } as const,
    { slotsMoved: 10, slots: 40, groupsLeft: [], leftMs: 9_000, waitsFor: null },
  ]
  expect(show(moving, progress).said).toEqual(['9 s left', 'Cancel', `${COMMAND} --cancel`])
  expect(show(moving, progress).card.text()).toContain('10 of 40')
  expect(show(moving, progress, ['n2', 'n4']).said[0]).toBe('Waiting for group 2')
})

it('a plan that was taken back can be undone or continued, and a finished one only undone', async () => {
  const { card, said } = show({ state: 'taken-back', failure: 'no-space' })
  expect(said).toEqual(['Stopped', 'Roll back…', 'Resume…', `${COMMAND} --continue`])
  for (const button of card.findAll('button')) await button.trigger('click')
  expect(card.emitted('plan')).toEqual([[{ kind: 'undo' }], [{ kind: 'continue' }]])
  expect(show({ state: 'done', failure: null }).said).toEqual(['Done', 'Roll back…', `${COMMAND} balance`])
})
