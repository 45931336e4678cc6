import { expect, test, vi } from 'vitest'
import { ok } from '#core/base'
import { derive } from '#core/observe'
import { responding, leader, momentOf, NOW, unreachable } from '#core/observe/cluster.fixture'
import { watch, type ObserveOnce } from './watch'

test('a duration that grows is no change, and Ctrl-C does not wait for a member that hangs', async () => {
  const story = [responding('n3'), unreachable('n3'), unreachable('n3')].map((n3, i) =>
    momentOf([responding('n1'), leader('n2'), n3], undefined, NOW + 1_000 * i),
  )
  const stop = new AbortController()
  const out = vi.fn<(text: string) => void>()
  let looks = 0
  const look: ObserveOnce = () => {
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
    'n3 is unreachable (for 1 s); losing one more stops writes.\n',
  ])
})
