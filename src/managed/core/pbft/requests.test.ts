import { expect, it } from 'vitest'
import { PbftGroup } from '#test/group/pbft'

/** How often a backup sends the primary a command that never arrives anywhere. */
function copiesOf(bytes: number): number {
  const group = new PbftGroup({ limits: { commandBytesMax: bytes } })
  let copies = 0
  group.request('a'.repeat(bytes), ['n1'])
  group.run(100, ({ kind, to }) => {
    if (kind === 'request' && to === 'n0') copies++
    return kind === 'request'
  })
  return copies
}

it('retransmits a large request, but less often than a small one', () => {
  const large = copiesOf(250_000)
  expect(large).toBeGreaterThan(1)
  expect(large).toBeLessThan(copiesOf(100) / 4)
})
