import { describe, expect, test } from 'vitest'
import { parseAssignment } from '#contract/plans'
import { derive } from '#core/observe'
import { expectedMembers, leader, momentOf, NOW, responding } from '#core/observe/cluster.fixture'
import { setVerb } from '#console/operations/set'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import { asTranslations } from '#core/base'
import type { RedisContext } from '../control'
import { setHook } from '.'

const SENTINELS = ['s1', 's2', 's3']
const watching = (id: string) => {
  const observation = responding(id)
  const groups = observation.groups.map((group) => ({ ...group, kind: 'watchers', role: 'watcher', members: [] }))
  return { ...observation, groups, extras: { master: 'shop' } } as typeof observation
}

function clusterWith(sentinels: readonly string[]): ClusterSnapshot {
  const moment = momentOf([leader('n1'), ...sentinels.map(watching)], expectedMembers(['n1', ...sentinels]))
  return { info: { id: 'db', name: 'db' }, moment, derivation: derive(moment, NOW), services: {} } as ClusterSnapshot
}

/** `cannotSave`: like a sentinel with a read-only file, each takes the values and replies with an error. */
async function plan(text: string, { sentinels = SENTINELS, down = 0, forkMs = 0, cannotSave = false } = {}) {
  const defaults = { name: 'shop', quorum: '2', 'down-after-milliseconds': '30000', 'parallel-syncs': '1' }
  const values = new Map(sentinels.map((id) => [id, new Map(Object.entries(defaults))]))
  const control = (id: string) => ({
    info: async () => new Map([['latest_fork_usec', String(1_000 * forkMs)]]),
    read: async (_: string, subcommand: string) =>
      subcommand === 'masters'
        ? [[...(values.get(id) ?? [])].flat()]
        : sentinels.slice(1).map((_id, at) => ['flags', at < down ? 's_down,sentinel' : 'sentinel']),
    async send(...[, , , name = '', value = '']: string[]) {
      values.get(id)?.set(name, value)
      if (cannotSave) throw new OperationError({ message: asTranslations('') }, { hadNoEffect: true })
    },
  })
  const context = { control, signal: new AbortController().signal } as unknown as RedisContext
  const [verb, cluster] = [setVerb(setHook), clusterWith(sentinels)]
  const request = { settings: text.split(' ').flatMap((each) => parseAssignment(each) ?? []), waive: [] }
  const made = verb.plan(cluster, request, (await verb.inspect?.(context, cluster, request)) ?? { readings: {} })
  return { context, values, ...('code' in made ? { refusal: made } : { made }) }
}

describe('the settings of Sentinel', () => {
  test.each(['down-after-milliseconds=5000', 'sentinel.down_after_milliseconds=05000'])(
    '%s goes to every sentinel, and to no server',
    async (text) => {
      const { made } = await plan(text)
      expect(made?.steps.flatMap(({ memberId, command }) => (command ? `${memberId}> ${command}` : []))).toEqual(
        SENTINELS.map((id) => `${id}> SENTINEL SET shop down-after-milliseconds 5000`),
      )
      expect(made?.outcome?.settings?.[0]?.name).toBe('sentinel.down-after-milliseconds')
    },
  )

  test.each([
    ['quorum=4', {}],
    ['quorum=3', { down: 1 }],
    ['quorum=0', {}],
    ['quorum=2', { sentinels: [] }],
    ['parallel-syncs=2147483648', {}],
    ['down-after-milliseconds=5s', {}],
    ['sentinel.timeout=300', {}],
  ])('%s is refused with %j', async (text, installation) =>
    expect((await plan(text, installation)).refusal?.code).toBe('bad-argument'),
  )

  test('a delay that is too short is left to the user, with the command for the sentinels', async () =>
    expect((await plan('down-after-milliseconds=200')).refusal?.advice?.en).toMatch(
      /s1, s2 and s3\nSENTINEL SET shop down-after-milliseconds 200$/,
    ))

  test.each([
    [900, true],
    [1_100, false],
  ])('with a fork of %i ms, a delay of 2 s is safe: %s', async (forkMs, isSafe) => {
    const { made, context } = await plan('down-after-milliseconds=2000', { forkMs })
    const reason = await made?.conditions.find(({ code }) => code === 'outlasts-forks')?.check(context)
    expect(reason === null).toBe(isSafe)
  })

  test('a value that a sentinel takes but cannot save fails the step, and is taken back', async () => {
    const { context, values } = await plan('parallel-syncs=2', { cannotSave: true })
    const settings = [{ name: 'parallel-syncs', running: '1', wanted: '2', entry: '1', isSaved: false }]
    const [step] = setHook.write(clusterWith(SENTINELS), { memberId: 's1', name: 's1', settings, facts: null })
    await expect(step?.send?.(context)).rejects.toMatchObject({ hadNoEffect: false })
    await step?.undo?.(context)
    expect(values.get('s1')?.get('parallel-syncs')).toBe('1')
  })
})
