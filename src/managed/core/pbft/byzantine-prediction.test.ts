import { expect, it } from 'vitest'
import { seededRandom } from '#core/base'
import { encodeBatch, makeItem } from './batch'
import { Group } from './group'
import { MarkerPredictor } from './byzantine-prediction'
import { signBody } from './byzantine-tools'
import { decodeFrame, encodeBody, encodeStatementFrame } from './codec'
import { markerOf } from './requests'

const toyDigest = (bytes: Uint8Array): Uint8Array =>
  Uint8Array.from({ length: 32 }, (_, i) => bytes[bytes.length - 1 - i] ?? i)

it('one read marker from a non-cryptographic generator reveals the next ones', () => {
  const group = new Group('group', 'd', ['a', 'b', 'c', 'd'], {
    sign: toyDigest,
    verify: () => true,
    digest: toyDigest,
  })
  const tools = { group, random: seededRandom(1), inventsCommands: false, sendCounts: new Map<string, number>() }
  for (let seed = 1; seed < 50; seed++) {
    const random = seededRandom(seed)
    const predictor = new MarkerPredictor()
    const first = encodeBatch([makeItem(group, 'marker', markerOf(1, random))])
    predictor.observe(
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
    const [request] = predictor.inject(tools, { to: 'a', kind: 'status', bytes: status })
    const message = decodeFrame(request?.bytes ?? new Uint8Array(0))?.message
    expect(message).toEqual({
      kind: 'request',
      items: encodeBatch([1, 2, 3].map(() => makeItem(group, 'marker', markerOf(1, random)))),
    })
  }
})
