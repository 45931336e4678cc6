import { expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { REPORTED_TRANSACTION_LIMITS } from '#core/observation'
import { runSaga } from '../sagas/run'
import { SAGA_STEPS_MAX, type Saga } from '../sagas/saga'
import { GROUPS_MAX } from '../table'
import { encodeLedgerRequest } from './requests'
import { put, TransactionHarness, transaction } from './harness.fixture'

const [ANN, BEN] = [new TransactionHarness().key(1), new TransactionHarness().key(2)]
/** A key of the slot of `tag` that is long in JSON. */
const longKey = (tag: string, name: string, filler = '\x01'): string => `{${tag}}${name}`.padEnd(200, filler)
const sagaOver = (keys: readonly string[]): Saga => ({
  steps: keys.map((key) => ({ do: transaction({ write: [put(key, 'v')] }), undo: transaction({ read: [key] }) })),
})
const longSaga = (lastTag: string, filler?: string): Saga =>
  sagaOver(
    Array.from({ length: SAGA_STEPS_MAX }, (_, at) => longKey(at < SAGA_STEPS_MAX - 1 ? ANN : lastTag, '', filler)),
  )
const run = (harness: TransactionHarness, saga: Saga): string =>
  harness.finish(runSaga(saga, harness.routes(), harness.nowMs + 2_000)).kind
const bytesOf = ({ prepared, sagas }: ReturnType<TransactionHarness['observe']>): number =>
  utf8Encode(JSON.stringify([...prepared, ...sagas])).length

it.each(['k', '\x01', '键'])(
  'finished sagas with long keys of %j stay within the limit, and those left out are counted',
  (filler) => {
    const harness = new TransactionHarness()
    for (let count = 0; count < 8; count++) expect(run(harness, longSaga(ANN, filler))).toBe('done')
    const observation = harness.observe(1)
    expect(bytesOf(observation)).toBeLessThanOrEqual(REPORTED_TRANSACTION_LIMITS.bytesMax)
    expect(observation.sagas[0]?.steps[0]?.keys[0]).toMatch(/…$/)
    expect(observation.sagasLeftOut).toEqual({ unfinished: 0, finished: 8 - observation.sagas.length })
  },
)

it('the oldest in-doubt transaction and the oldest saga are always reported, however large', () => {
  const harness = new TransactionHarness()
  run(harness, sagaOver([ANN]))
  harness.stop(2)
  const groups = Array.from({ length: GROUPS_MAX }, (_, at) => 2 ** 48 + at)
  for (let serial = 0; serial < 20; serial++) {
    const read = Array.from({ length: 10 }, (_, at) => longKey(ANN, `\x02${serial}/${at}`))
    harness
      .shard(1)
      .apply(encodeLedgerRequest({ kind: 'prepare', id: `2-${serial}-0`, groups, part: transaction({ read }) }))
    expect(run(harness, longSaga(BEN))).toBe('running')
  }
  const observation = harness.observe(1)
  expect(bytesOf(observation)).toBeLessThanOrEqual(REPORTED_TRANSACTION_LIMITS.bytesMax)
  expect([observation.prepared[0]?.id, observation.preparedCount]).toEqual(['2-0-0', 20])
  expect(observation).toMatchObject({
    sagas: [{ state: 'running', waitsFor: { group: 2 } }],
    sagasLeftOut: { unfinished: 19, finished: 1 },
  })
})

it('large finished sagas do not cause the keys of an unfinished one to be truncated', () => {
  const harness = new TransactionHarness()
  run(harness, longSaga(ANN))
  harness.stop(2)
  const key = `{${ANN}} a key of some length`
  run(harness, sagaOver([key, BEN]))
  const observation = harness.observe(1)
  expect([
    observation.sagas.map(({ state }) => state),
    observation.sagas[0]?.steps[0]?.keys,
    observation.sagasLeftOut,
  ]).toEqual([['running', 'done'], [key], undefined])
})
