import { mount } from '@vue/test-utils'
import { expect, onTestFinished, test } from 'vitest'
import Diagram from './Diagram.vue'
import type { Card } from './useCards'

function diagramOf(count: number) {
  const cards = Array.from({ length: count }, (_, at): Card => ({
    id: `n${at}`,
    name: `n${at}`,
    sourceId: at === 0 ? null : 'n0',
    frame: `zone-${at % 3}`,
    condition: at === 40 ? 'down' : 'healthy',
    leads: at === 0,
    role: '',
    epoch: '',
    state: '',
    isWatcher: false,
    isOld: false,
    isStateLong: false,
    isCut: false,
    rows: [],
    mode: 'async',
    lag: '16 KiB',
  }))
  const diagram = mount(Diagram, {
    props: { cards, width: 760, height: 400, selected: null, found: null },
    attachTo: document.body,
  })
  onTestFinished(() => diagram.unmount())
  return diagram
}

test('an arrow carries mode and lag, and the keys follow it', async () => {
  const diagram = diagramOf(2)
  expect(diagram.get('.label').text()).toBe('async lag 16 KiB')
  await diagram.get('[tabindex="0"]').trigger('focus')
  await diagram.trigger('keydown', { key: 'ArrowRight' })
  expect(document.activeElement).toBe(diagram.get('[data-node="n1"]').element)
})

test('a further replica leaves the cards as they are, even if the column outgrows the height', async () => {
  const diagram = diagramOf(4)
  await diagram.setProps({ height: 200 })
  expect([diagram.findAll('.compact').length, diagram.findAll('.label').length]).toEqual([0, 3])
})

test('of 60 members, only healthy replicas that nobody looks for are folded', async () => {
  const diagram = diagramOf(60)
  const shown = (): unknown[] => diagram.findAll('[data-node]').map((each) => each.attributes('data-node'))
  await diagram.setProps({ found: new Set(['n5']) })
  expect(shown()).toEqual(['n0', 'n40', 'n5'])
  for (const fold of diagram.findAll('.fold')) await fold.trigger('click')
  expect(shown()).toHaveLength(60)
})
