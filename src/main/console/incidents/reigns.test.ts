import { expect, test } from 'vitest'
import { CONSOLE_SENTENCES } from '../../../contract/console-sentences'
import { unknown, type Fence, type Measured, type NodeObservation } from '../../../core/observation'
import { derive, say } from '../../../core/observe'
import { answered, momentOf, NOW, silent } from '../../../core/observe/cluster.fixture'
import { Book } from './book'

const UNTOLD = unknown('not-reported')
const epoch = (value: bigint): Fence => ({ kind: 'redis-epoch', value })
const writer = (value: bigint): Fence => ({ kind: 'writer', value })

function member(id: string, follows: string, fence: Measured<Fence>): NodeObservation {
  const said = answered(id, { rule: 'primary', role: follows === id ? 'primary' : 'standby', leader: follows })
  return { ...said, groups: said.groups.map((group) => ({ ...group, members: UNTOLD, fence })) }
}

/** How each incident ended that these moments have opened. */
function outcomesOf(...steps: NodeObservation[][]): (string | null)[] {
  const book = new Book('c')
  for (const moment of steps.map((step) => momentOf(step))) book.step({ moment, derivation: derive(moment, NOW), events: [], alerts: [], lab: null })
  return book.holders.map(({ kept }) => kept.outcome && say(kept.outcome, CONSOLE_SENTENCES))
}

const allIn = (fence: Measured<Fence>) => ['n1', 'n2', 'n3'].map((id) => member(id, 'n1', fence))

test('a primary has not stepped down because its epoch becomes known, or because it writes for the first time', () => {
  expect(outcomesOf(allIn(UNTOLD), allIn(epoch(0n)), allIn(UNTOLD))).toEqual([])
  expect(outcomesOf(allIn(writer(7n)), allIn(writer(1n)))).toEqual([])
  expect(outcomesOf(allIn(epoch(0n)), allIn(epoch(1n)))).toEqual(['n1 led again in epoch 1.'])
})

test('a new primary that does not know its epoch yet is not given that of a standby', () => {
  expect(outcomesOf(allIn(epoch(0n)), [silent('n1', 'refused'), member('n2', 'n2', UNTOLD), member('n3', 'n1', epoch(0n))])).toEqual(['n2 took over.'])
})
