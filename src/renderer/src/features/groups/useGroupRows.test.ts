import { expect, test, vi } from 'vitest'
import { nextTick, ref, shallowRef } from 'vue'
import { useGroupRows } from './useGroupRows'

const answer = shallowRef<unknown>(null)
vi.mock('../../composables', () => ({ useConsole: () => null }))
vi.mock('../../composables/groups/useMomentQuery', () => ({ useMomentQuery: () => ({ answer, failure: null }) }))

test('rows keep their place while they are held, and show fresh words there', async () => {
  const isHeld = ref(true)
  const { rowAt, isOutOfOrder } = useGroupRows(
    'c1',
    () => ({ text: '', only: null, order: 'worst' }),
    () => ({ first: 0, count: 2 }),
    isHeld,
  )
  const seen = async () => (
    await nextTick(),
    [...[0, 1].map((at) => `${rowAt(at)?.groupId} ${rowAt(at)?.need}`), isOutOfOrder.value]
  )
  const row = (groupId: string, need = 'well') => ({ groupId, need })
  answer.value = { input: { offset: 0 }, value: { matching: 3, rows: [row('a'), row('b')], held: [] } }
  expect(await seen()).toEqual(['a well', 'b well', false])
  answer.value = {
    input: { offset: 0 },
    value: { matching: 3, rows: [row('c', 'needs-you'), row('a', 'watch')], held: [row('b', 'watch')] },
  }
  expect(await seen()).toEqual(['a watch', 'b watch', true])
  isHeld.value = false
  expect(await seen()).toEqual(['c needs-you', 'a watch', false])
})
