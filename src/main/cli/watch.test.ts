import { expect, test, vi } from 'vitest'
import { ok } from '../../core/base'
import { derive } from '../../core/observe'
import { answered, leader, momentOf, NOW, silent } from '../../core/observe/cluster.fixture'
import { watch, type Look } from './watch'

test('a duration that grows is no change, and Ctrl-C does not wait for a member that hangs', async () => {
  const story = [answered('n3'), silent('n3'), silent('n3')].map((n3, i) =>
    momentOf([answered('n1'), leader('n2'), n3], undefined, NOW + 1_000 * i),
  )
  const stop = new AbortController()
  const out = vi.fn<(text: string) => void>()
  let looks = 0
  const look: Look = () => {
    const earlier = story.slice(0, looks)
    const moment = story[looks++]
    if (moment === undefined) return new Promise(() => stop.abort())
    return Promise.resolve(
      ok({
        cluster: { target: '', id: '', name: '', engine: '' },
        moment,
        derivation: derive(moment, moment.atMs, undefined, earlier),
        failure: null,
      }),
    )
  }
  expect(await watch(look, false, { out, stop: stop.signal })).toEqual({ exitCode: 0 })
  expect(out.mock.calls.map(([line]) => line.split('. ').at(-1))).toEqual([
    '3 of 3 voters agree; can lose 1.\n',
    'n3 is silent for 1 s; losing one more stops writes.\n',
  ])
})
