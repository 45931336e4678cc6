import { expect, test } from 'vitest'
import { parseAssignment } from '#contract/plans'
import { asTranslations } from '#core/base'
import { derive } from '#core/observe'
import { expectedMembers, leader, momentOf, NOW, responding } from '#core/observe/cluster.fixture'
import type { ClusterSnapshot, Context } from '../verb'
import { setVerb } from '.'
import type { SetHook } from './hook'

const moment = momentOf([responding('n1'), leader('n2'), responding('n3')], expectedMembers(['n1', 'n2', 'n3']))
const CLUSTER = { info: { id: 'db', name: 'db' }, moment, derivation: derive(moment, NOW) } as ClusterSnapshot

const plan = (running: Readonly<Record<string, string>>, ...texts: string[]) => planOn(CLUSTER, running, ...texts)

async function planOn(cluster: ClusterSnapshot, running: Readonly<Record<string, string>>, ...texts: string[]) {
  const hook: SetHook<unknown, null> = {
    catalogue: [
      { names: /^size$/ },
      { names: /^limit$/, warningIfOn: asTranslations('It applies.') },
      { names: /^copies$/ },
      { names: /^password$/, refused: 'secret' },
    ],
    whyNotDirection: ({ name, running: from, wanted }) =>
      name === 'copies' && wanted < from ? { name, kind: 'durability' } : null,
    byHand: ({ name, value }) => [`SET ${name} ${value}`],
    read: (_context, _cluster, id, assignments) =>
      Promise.resolve({
        facts: null,
        settings: assignments.map(({ name, value: wanted }) => {
          const own = running[id] ?? '1'
          return { name, wanted, running: own, entry: own, isSaved: own === wanted }
        }),
      }),
    write: (_cluster, { memberId }) => [
      { id: 'write', memberId, title: asTranslations(''), command: '', send: () => Promise.resolve() },
    ],
  }
  const [verb, request] = [setVerb(hook), { settings: texts.flatMap((each) => parseAssignment(each) ?? []), waive: [] }]
  const facts = (await verb.inspect?.({} as Context<unknown>, cluster, request)) ?? { readings: {} }
  return { facts, made: verb.plan(cluster, request, facts) }
}

test('verifies each member that differs before the next, and the leader last', async () => {
  const { made } = await plan({ n3: 'a=b, c' }, 'SIZE=a=b, c')
  expect(made).toMatchObject({
    steps: ['set-n1.write', 'set-n1.verify', 'set-n2.write', 'set-n2.verify'].map((id) => ({ id })),
    settings: ['1', '1', 'a=b, c'].map((before) => ({ name: 'size', before, after: 'a=b, c' })),
    undo: { en: expect.stringContaining('quorate plan db set size=1') },
  })
})

test('offers no reversal that would give members a value they never had', async () => {
  expect(JSON.stringify((await plan({ n1: '5' }, 'size=2')).made)).not.toContain('quorate plan')
})

test('no turn without a restart keeps the change from being undone for all members', async () => {
  const { made } = await plan({}, 'size=2')
  expect('steps' in made && made.steps.filter(({ isSafePoint }) => isSafePoint)).toEqual([])
})

test('asks again before each turn', async () => {
  const running = { n1: '1', n2: '1', n3: '1' }
  const { made } = await plan(running, 'copies=2')
  const turns = 'steps' in made ? made.steps.flatMap(({ rechecks }) => rechecks?.[0] ?? []) : []
  running.n1 = '3'
  const reasons = await Promise.all(turns.map(async (each) => each.check({} as Context<unknown>)))
  expect(reasons.map(Boolean)).toEqual([true, false, false])
})

test('restores a less durable value only if a run has replaced it', async () => {
  const running = { n1: '3', n2: '3', n3: '3' }
  const replaced = [{ name: 'copies', value: '2' }]
  expect((await plan({}, 'copies=2')).made).toMatchObject({ undo: { en: expect.stringMatching(/set copies=1$/) } })
  expect((await planOn({ ...CLUSTER, replaced }, running, 'copies=2')).made).toHaveProperty('outcome.isRestoring', true)
  expect((await planOn({ ...CLUSTER, replaced }, running, 'copies=1')).made).toHaveProperty('code', 'bad-argument')
})

test.each([
  ['99', 0],
  ['100', 1],
  ['0.01', 1],
  ['0', 0],
])('warns of a change from 1 to %s by its factor', async (value, count) => {
  expect((await plan({}, `size=${value}`)).made).toHaveProperty('warnings.length', count)
})

test('finds no factor between values that are no amounts', async () => {
  expect((await plan({ n1: 'off', n2: 'off', n3: 'off' }, 'size=on')).made).toHaveProperty('warnings', [])
})

test('says what a setting does only if the value leaves it on', async () => {
  expect((await plan({}, 'limit=2')).made).toHaveProperty('warnings.length', 1)
  expect((await plan({}, 'limit=0')).made).toHaveProperty('warnings.length', 0)
})

test.each([['password=hunter2'], ['unknown=hunter2'], ['size=hunter2', 'Size=2'], ['size=hunter2\n'], ['size=1']])(
  'refuses %j without quoting the value',
  async (...texts) => {
    const outcome = await plan({}, ...texts)
    expect(outcome.made).toHaveProperty('code', 'bad-argument')
    expect(JSON.stringify(outcome)).not.toContain('hunter2')
  },
)
