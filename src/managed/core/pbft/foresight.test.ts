import { expect, it } from 'vitest'
import { seededRandom } from '#core/base'
import { encodeBatch, makeItem } from './batch'
import { Group } from './group'
import { Foresight } from './liar-foresight'
import { signBody } from './liar-tools'
import { decodeFrame, encodeBody, encodeStatementFrame } from './codec'
import { markerOf } from './requests'

const plain = (bytes: Uint8Array): Uint8Array =>
  Uint8Array.from({ length: 32 }, (_, i) => bytes[bytes.length - 1 - i] ?? i)

it('a mark from a small generator gives the next ones away', () => {
  const group = new Group('group', 'd', ['a', 'b', 'c', 'd'], { sign: plain, verify: () => true, digest: plain })
  const tools = { group, random: seededRandom(1), inventsCommands: false, told: new Map<string, number>() }
  for (let seed = 1; seed < 50; seed++) {
    const random = seededRandom(seed)
    const foresight = new Foresight()
    const first = encodeBatch([makeItem(group, 'marker', markerOf(1, random))])
    foresight.hear(
      tools,
      encodeStatementFrame(encodeBody(1, { kind: 'request', items: first }), new Uint8Array(1), null),
    )
    const status = signBody(tools, {
      kind: 'status',
      view: 0,
      isChanging: false,
      stable: 0,
      executed: 0,
      slots: [],
      viewChanges: [],
    })
    const [asked] = foresight.ordered(tools, { to: 'a', kind: 'status', bytes: status })
    const message = decodeFrame(asked?.bytes ?? new Uint8Array(0))?.message
    expect(message).toEqual({
      kind: 'request',
      items: encodeBatch([1, 2, 3].map(() => makeItem(group, 'marker', markerOf(1, random)))),
    })
  }
})
