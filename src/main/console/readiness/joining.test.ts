import { expect, test } from 'vitest'
import { unknown } from '#core/observation'
import { buildDerivationState, DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { expectedMembers, momentOf, NOW, peer, responding } from '#core/observe/cluster.fixture'
import { RULES } from '../engines/drivers/redis/readiness/checks'
import { Sheet } from '../engines/readiness'
import type { Foreseen, Joiner } from '../operations/afterwards/outcome'
import { warningsOf, whyHarmed, whyWritesStop } from '../operations/afterwards/verdict'
import type { Context } from '../operations/verb'
import { compareJoined } from './assessment'

type Settings = Record<string, string>

const USUAL = { appendonly: 'yes', save: '', databases: '16', 'min-replicas-to-write': '0', 'user.default': 'off' }
const CACHE = { appendonly: 'no' }

function sheetOf({ release = 'Redis 7.2', ...settings }: Settings): Sheet {
  const sheet = new Sheet()
  sheet.setAll('', { ...USUAL, ...settings })
  sheet.prefixes.push('user.')
  sheet.note('release', release)
  return sheet
}

async function add(primary: Settings, replica: Settings, own: Settings, standing: Omit<Foreseen, 'sheet'> = {}) {
  const observations = ['n1', 'n2'].map((id, at) => {
    const said = responding(id, { rule: 'primary', role: at === 0 ? 'primary' : 'replica', leader: 'n1' })
    const peers = at === 0 ? [peer('n2', 0)] : []
    return { ...said, groups: [{ ...said.groups[0]!, members: unknown('not-reported'), peers }] }
  })
  const [moment, thresholds] = [momentOf(observations, expectedMembers(['n1', 'n2'])), DEFAULT_THRESHOLDS]
  const [derivation, prior] = [derive(moment, NOW), buildDerivationState([], thresholds)]
  const subject = { moment, thresholds, derivation, prior, isPaused: false }
  const members = [primary, replica].map((each, at) => ({ id: `n${at + 1}`, name: `n${at + 1}`, sheet: sheetOf(each) }))
  const joiner: Joiner = {
    member: { id: 'new', name: 'new', endpoint: 'new:6379' },
    leaderId: 'n1',
    idIn: () => undefined,
    foresee: () => Promise.resolve({ sheet: sheetOf(own), ...standing }),
  }
  const comparison = await compareJoined(RULES, { subject, members }, joiner, {} as Context<unknown>)
  const refusal = whyWritesStop(comparison, {}) ?? whyHarmed(comparison, {}, ['data', 'access', 'writes'])
  const warnings = warningsOf(comparison, {}).map(({ en }) => en)
  return { refusal: refusal?.message.en ?? null, warnings, canLose: comparison.after.canLose }
}

test.each<[Settings, Settings, RegExp]>([
  [{}, CACHE, /Persistence is off on new/],
  [{}, { 'user.default': 'on nopass' }, /without a password on new/],
  [{ 'user.app': 'on' }, {}, /user\.app/],
  [{}, { 'user.guest': 'on nopass' }, /user\.guest/],
  [{}, { databases: '4' }, /databases/],
  [{}, { 'replica-read-only': 'no' }, /replica-read-only/],
  [{ release: 'Redis 8.10' }, { release: 'Redis 8.8' }, /older/],
  [{ release: 'Redis 8.8' }, { release: 'Valkey 9.1' }, /another data format/],
  [{ release: 'Valkey 7.2' }, { release: 'Redis 7.4' }, /another data format/],
])('members with %j refuse a replica with %j', async (members, own, reason) => {
  expect((await add(members, members, own)).refusal).toMatch(reason)
})

test('a fork of the primary’s release is accepted, and adds to the tolerance', async () => {
  expect(await add({}, {}, { release: 'Valkey 9.1' })).toMatchObject({ refusal: null, canLose: 2 })
})

test('a finding of the primary is not new, and one of all replicas is shown', async () => {
  const [shared, usual] = [await add(CACHE, CACHE, CACHE), await add({}, CACHE, CACHE)]
  expect([shared.refusal, usual.refusal]).toEqual([null, null])
  expect([shared, usual].map(({ warnings }) => /Persistence/.test(warnings.join()))).toEqual([false, true])
})

test('a replica that is never promoted needs no persistence', async () => {
  const ineligible = { reason: 'priority', setting: 'replica-priority 0' } as const
  expect((await add({}, {}, CACHE, { ineligible })).refusal).toBeNull()
})
