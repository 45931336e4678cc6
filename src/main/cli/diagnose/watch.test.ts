import { expect, test } from 'vitest'
import type { ClientWrites } from '#core/observation'
import type { Calls } from '../context'
import { readAndWatch } from './watch'

const OPTIONS = { watchMs: 0, progress: () => undefined }

function consoleWith(memberIds: readonly string[], signs: boolean[] = [], verdicts: ClientWrites[] = []): Calls {
  function respond(name: string) {
    if (name === 'clusters.view')
      return {
        moment: { expected: memberIds.map((id) => ({ id })), observations: [{ clientWrites: verdicts.shift() }] },
        derivation: { sentence: { key: 'writes.go-on' } },
      }
    return name === 'incidents.suspicion' ? { atMs: signs.shift() ? Date.now() : null } : []
  }
  return { call: async (name: string) => respond(name) } as unknown as Calls
}

test.concurrent('the watch goes on while the polls show a sign that is no issue yet', { timeout: 30_000 }, async () => {
  const signs = [...Array.from({ length: 16 }, () => true), false]
  let readings = 0
  await readAndWatch(consoleWith(['pg1'], signs), 'db', async () => readings++, OPTIONS)
  expect({ signs, readings }).toEqual({ signs: [], readings: 1 })
})

test.concurrent.for<ClientWrites>([{ hasOldWrite: true }, { isInDoubt: true }])(
  'the watch goes on while polls show %j now and then',
  { timeout: 30_000 },
  async (sign, { expect }) => {
    const verdicts = Array.from({ length: 20 }, (_, at) => (at % 4 === 1 ? sign : {}))
    await readAndWatch(consoleWith(['pg1'], [], verdicts), 'db', async () => null, OPTIONS)
    expect(verdicts).toEqual([])
  },
)

test.concurrent('an old write is watched for as long as a verdict on it takes', { timeout: 60_000 }, async () => {
  const verdicts = Array.from({ length: 70 }, () => ({ hasOldWrite: true }) as const)
  await readAndWatch(consoleWith(['pg1'], [], verdicts), 'db', async () => null, OPTIONS)
  expect(verdicts).toEqual([])
})

test.concurrent('members that are found during the watch are read too', { timeout: 30_000 }, async () => {
  const memberIds = ['pg1']
  async function read() {
    const readIds = [...memberIds]
    memberIds[1] = 'pg2'
    return readIds
  }
  expect(await readAndWatch(consoleWith(memberIds), 'db', read, OPTIONS)).toEqual(['pg1', 'pg2'])
})
