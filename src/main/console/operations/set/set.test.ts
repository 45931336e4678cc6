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

async function plan(running: Readonly<Record<string, string>>, ...texts: string[]) {
  const hook: SetHook<unknown, null> = {
    catalogue: [
      { names: /^size$/ },
      { names: /^copies$/, changesTolerance: true },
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
    write: (_cluster, { memberId }) => [{ id: 'write', memberId, title: asTranslations(''), command: '' }],
  }
  const [verb, request] = [setVerb(hook), { settings: texts.flatMap((each) => parseAssignment(each) ?? []), waive: [] }]
  const facts = (await verb.inspect?.({} as Context<unknown>, CLUSTER, request)) ?? { readings: {} }
  return { facts, made: verb.plan(CLUSTER, request, facts) }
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

test('each turn names the members that a later failure leaves changed', async () => {
  const { made } = await plan({}, 'size=2')
  const left = 'steps' in made ? made.steps.flatMap(({ leaves }) => leaves ?? []) : []
  expect(left.map(({ message }) => message.en.match(/n\d/g)?.join())).toEqual(['n1', 'n1,n3', 'n1,n3,n2'])
  expect(left[0]?.advice?.en).toContain('quorate plan db set size=1')
})

test('offers no reversal that it would refuse, and no tolerance that it cannot know', async () => {
  expect((await plan({}, 'copies=2', 'size=2')).made).toMatchObject({
    undo: { en: expect.stringMatching(/SET copies 1.*quorate plan db set size=1$/) },
    tolerates: { during: null, after: null },
  })
})

test.each([['password=hunter2'], ['unknown=hunter2'], ['size=hunter2', 'Size=2'], ['size=hunter2\n'], ['size=1']])(
  'refuses %j without quoting the value',
  async (...texts) => {
    const outcome = await plan({}, ...texts)
    expect(outcome.made).toHaveProperty('code', 'bad-argument')
    expect(JSON.stringify(outcome)).not.toContain('hunter2')
  },
)
