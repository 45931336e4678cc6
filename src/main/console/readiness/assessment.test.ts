/** Draws installations and changes. A model of each engine, not the prediction, tells what a change leaves. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { unknown, type GroupObservation } from '#core/observation'
import { buildDerivationState, DEFAULT_THRESHOLDS, derive, prospectsOf } from '#core/observe'
import { expectedMembers, momentOf, NOW, peer, responding } from '#core/observe/cluster.fixture'
import { RULES as POSTGRES } from '../engines/drivers/postgres/readiness/checks'
import { RULES as REDIS } from '../engines/drivers/redis/readiness/checks'
import { Sheet, type ReadinessRules } from '../engines/readiness'
import { membersOf } from '../engines/readiness/members'
import type { Outcome } from '../operations/afterwards/outcome'
import { warningsOf, whyHarmed, whyWritesStop } from '../operations/afterwards/verdict'
import { compare, compareJoined } from './assessment'
import { judge } from './judge'

type Settings = Record<string, string>
/** The first one is the primary. */
type Servers = readonly { readonly id: string; readonly settings: Settings }[]
type Change = { readonly set: Settings } | { readonly retire: number }

interface Engine {
  readonly rules: ReadinessRules
  readonly values: Record<string, readonly string[]>
  /** The findings that put data at risk. */
  readonly risks: readonly string[]
  report(servers: Servers, at: number): Partial<GroupObservation>
}

const postgres: Engine = {
  rules: POSTGRES,
  values: {
    synchronous_commit: ['on', 'remote_apply', 'local', 'off'],
    fsync: ['on', 'on', 'off'],
    recovery_min_apply_delay: ['0', '0', '1h'],
    synchronous_standby_names: ['', 'FIRST 1 (n2, n3)', 'ANY 1 (n2, n3)', 'ANY 2 (n2, n3, n4)', 'FIRST 1 (n4, n2)'],
  },
  risks: ['fsync-off', 'synchronous-commit-off', 'synchronous-ends'],
  report(servers, at) {
    const [primary, ...standbys] = servers
    const isDelayed = (id: string) =>
      servers.find((each) => each.id === id)?.settings['recovery_min_apply_delay'] !== '0'
    const memberId = servers[at]!.id
    if (at > 0) return isDelayed(memberId) ? { ineligible: [{ memberId, reason: 'delayed', setting: 'delay' }] } : {}
    const { synchronous_standby_names: names = '', synchronous_commit: level = '' } = primary!.settings
    const count = Number(names.split(' ')[1])
    const listed = (names.match(/n\d/g) ?? []).filter((id) => standbys.some((each) => each.id === id))
    const asked = names.startsWith('ANY') ? listed : listed.slice(0, count)
    const syncOf = (id: string) =>
      !listed.includes(id) ? 'async' : names.startsWith('ANY') ? 'quorum' : asked.includes(id) ? 'sync' : 'potential'
    const among = asked.filter((id) => level !== 'remote_apply' || !isDelayed(id))
    return {
      peers: standbys.map(({ id }) => ({ ...peer(id, 0), flow: 'streaming', sync: syncOf(id) })),
      ...(names !== '' &&
        ['on', 'remote_apply'].includes(level) && {
          waitsFor: { count, among: among.length < asked.length ? among : listed },
        }),
    }
  },
}

const redis: Engine = {
  rules: REDIS,
  values: {
    'min-replicas-to-write': ['0', '1', '2', '3'],
    appendonly: ['yes', 'no'],
    appendfsync: ['everysec', 'always', 'no'],
    save: ['', '60 1'],
    'replica-read-only': ['yes', 'yes', 'no'],
  },
  risks: ['no-persistence', 'no-fsync', 'writable-replica'],
  report([primary, ...replicas], at) {
    const [count, among] = [Number(primary!.settings['min-replicas-to-write']), replicas.map(({ id }) => id)]
    if (at > 0) return {}
    return {
      peers: among.map((id) => ({ ...peer(id, 0), flow: 'online' })),
      ...(count > 0 && { waitsFor: { count, among, refusesBy: 'min-replicas-to-write' } }),
    }
  },
}

function observed(engine: Engine, servers: Servers) {
  const observations = servers.map(({ id }, at) => {
    const said = responding(id, { rule: 'primary', role: at === 0 ? 'primary' : 'standby', leader: 'n1' })
    return {
      ...said,
      groups: [{ ...said.groups[0]!, members: unknown('not-reported'), ...engine.report(servers, at) }],
    }
  })
  const moment = momentOf(observations, expectedMembers(servers.map(({ id }) => id)))
  const [thresholds, derivation] = [DEFAULT_THRESHOLDS, derive(moment, NOW)]
  const subject = { moment, thresholds, derivation, prior: buildDerivationState([], thresholds), isPaused: false }
  const members = servers.map(({ id, settings }) => {
    const sheet = new Sheet()
    sheet.setAll('', { ...settings, cluster_name: id })
    return { id, name: id, sheet }
  })
  const risks = judge(engine.rules, membersOf(members, prospectsOf(subject).groups))
    .findings.filter(({ code }) => engine.risks.includes(code))
    .flatMap(({ code, members: names }) => names.map((name) => `${code} ${name}`))
  return { subject, members, risks, isStopped: derivation.writes === 'refused' }
}

function plan(engine: Engine, servers: Servers, change: Change, isRestoring = false) {
  const retiredId = 'retire' in change ? servers[1 + (change.retire % (servers.length - 1))]!.id : undefined
  const values = 'set' in change ? change.set : {}
  const settings = servers.flatMap(({ id: memberId, settings: own }) =>
    Object.entries(values).map(([name, after]) => ({ memberId, name, before: own[name]!, after })),
  )
  const outcome: Outcome = { settings, isRestoring, ...(retiredId && { retiredId }) }
  const comparison = compare(engine.rules, observed(engine, servers), outcome)
  return {
    refusal: whyWritesStop(comparison, outcome) ?? whyHarmed(comparison, outcome, ['data', 'access', 'writes']),
    warnings: warningsOf(comparison, outcome),
    left: servers
      .filter(({ id }) => id !== retiredId)
      .map(({ id, settings: own }) => ({ id, settings: { ...own, ...values } })),
  }
}

const settingsOf = ({ values }: Engine, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, fc.constantFrom(...values[name]!)]))
const numbered = (all: readonly Settings[]): Servers => all.map((settings, at) => ({ id: `n${at + 1}`, settings }))

test.each([
  ['PostgreSQL', postgres, ['synchronous_commit', 'fsync']],
  ['Redis', redis, ['min-replicas-to-write', 'appendonly', 'appendfsync', 'replica-read-only']],
])('%s: no accepted plan stops writes, or puts data at a new risk', async (_, engine, settable) => {
  const installations = fc.array(fc.record(settingsOf(engine, Object.keys(engine.values))), {
    minLength: 2,
    maxLength: 4,
  })
  const changes = fc.oneof(
    { arbitrary: fc.record({ set: fc.record(settingsOf(engine, settable), { requiredKeys: [] }) }), weight: 3 },
    { arbitrary: fc.record({ retire: fc.nat(5) }), weight: 1 },
  )
  const seen = { accepted: 0, stops: 0, risks: 0 }
  await fc.assert(
    fc.property(installations.map(numbered), changes, (servers, change) => {
      const { refusal, left } = plan(engine, servers, change as Change)
      const [before, after] = [observed(engine, servers), observed(engine, left)]
      const stops = after.isStopped && (!before.isStopped || 'retire' in change)
      const risks = after.risks.filter((each) => !before.risks.includes(each))
      if (refusal === null) expect({ stops, risks }).toEqual({ stops: false, risks: [] })
      seen.accepted += Number(refusal === null)
      seen.stops += Number(stops)
      seen.risks += Number(risks.length > 0)
    }),
    { seed: 1, numRuns: 400 },
  )
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(20)
})

test.each([
  ['PostgreSQL', postgres],
  ['Redis', redis],
])('%s: no accepted replica brings a risk that the cluster does not have', async (_, engine) => {
  const settings = settingsOf(engine, Object.keys(engine.values))
  const codesIn = (risks: readonly string[]) => new Set(risks.map((each) => each.split(' ')[0]))
  const seen = { accepted: 0, risks: 0 }
  await fc.assert(
    fc.asyncProperty(fc.array(fc.record(settings), { minLength: 2, maxLength: 4 }).map(numbered), async (all) => {
      const [before, after] = [observed(engine, all.slice(0, -1)), observed(engine, all)]
      const { id, name, sheet } = after.members.at(-1)!
      const joiner = {
        member: { id, name, endpoint: `${id}:1` },
        leaderId: 'n1',
        idIn: () => undefined,
        foresee: () => Promise.resolve({ sheet }),
      }
      const comparison = await compareJoined(engine.rules, before, joiner, {} as never)
      const refusal = whyHarmed(comparison, { joiner }, ['data', 'access', 'writes'])
      const risks = [...codesIn(after.risks).difference(codesIn(before.risks))]
      if (refusal === null) expect(risks).toEqual([])
      seen.accepted += Number(refusal === null)
      seen.risks += Number(risks.length > 0)
    }),
    { seed: 1, numRuns: 200 },
  )
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(10)
})

const SYNCHRONOUS = { fsync: 'on', recovery_min_apply_delay: '0', synchronous_standby_names: 'FIRST 1 (n2, n3)' }
const withDelay = (level: string): Servers =>
  numbered(
    ['0', '1h', '0'].map((delay) => ({ ...SYNCHRONOUS, synchronous_commit: level, recovery_min_apply_delay: delay })),
  )

test('the refusal of remote_apply names the delay of the standby', () => {
  const { refusal } = plan(postgres, withDelay('on'), { set: { synchronous_commit: 'remote_apply' } })
  expect(refusal?.message.en).toMatch(/recovery_min_apply_delay.*1h.*n2/)
})

test('a plan that repairs stopped writes is accepted', () => {
  expect(plan(postgres, withDelay('remote_apply'), { set: { synchronous_commit: 'on' } }).refusal).toBeNull()
})

test('a less durable value is shown, not refused, if it is restored', () => {
  const change = { set: { fsync: 'off' } }
  expect(plan(postgres, withDelay('on'), change).refusal).not.toBeNull()
  expect(plan(postgres, withDelay('on'), change, true)).toMatchObject({
    refusal: null,
    warnings: [{ en: expect.stringContaining('fsync') }],
  })
})
