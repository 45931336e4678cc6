import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Comparison, Incident } from '#contract/incidents'
import { ok, UNIT_MS } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import type { GroupProspect } from '#core/observe'
import { DeniedError } from '../../engines/connection/denial'
import { listSettings } from '../../engines/drivers/postgres/readiness/catalog'
import { RULES } from '../../engines/drivers/redis/readiness/checks'
import type { EngineReadiness } from '../../engines/engine'
import { formatInEnglish } from '../../engines/messages'
import { Sheet } from '../../engines/readiness'
import { ACCESS, listingOf, type CatalogObject } from '../../engines/readiness/catalog'
import { readMembers } from '../../engines/readiness/survey'
import { ClusterChanges, type ChangePorts } from './cluster-changes'
import { sentenceOf } from './describe'
import { pack, unpack } from './fingerprint'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** One member, whose state the tests change. */
class Scene {
  settings: Record<string, string> = { maxclients: '100', requirepass: 'sesame', replicaof: '' }
  tables: CatalogObject[] = []
  roleSettings: CatalogObject[] = []
  version = '7.0'
  leaderId = 'n1'
  isUp = true
  startedAtMs = Date.now() - UNIT_MS.min
  editedAtMs = Date.now() - 2 * UNIT_MS.min
  stored = ''
  readonly counts = { catalogs: 0, denials: 0, saves: 0 }
  comparison: Comparison | undefined
  readonly #rules: EngineReadiness = {
    ...RULES,
    read: async (_, sheet) => {
      sheet.setAll('', this.settings)
    },
    readCatalog: async (_, sheet) => {
      this.counts.catalogs += 1
      sheet.catalog.set('tables', listingOf('schema', this.tables))
      sheet.catalog.set('role settings', listSettings(this.roleSettings))
      await sheet.attempt({ ...ACCESS, grant: 'GRANT' }, () => {
        this.counts.denials += 1
        throw new DeniedError('Denied.')
      })
    },
  }
  readonly #ports: ChangePorts = {
    nowMs: () => Date.now(),
    load: () => this.stored,
    save: (_, packed) => {
      this.stored = packed
      this.counts.saves += 1
    },
    onParameterChanged: () => undefined,
    operatorUserOf: () => null,
    inspect: (_cluster, _node, _signal, read) => read(null, { certificate: () => undefined } as never),
    hosts: {
      serviceOf: () => ({ host: 'h' }),
      read: async () => {
        const seconds = Math.floor(this.editedAtMs / 1_000)
        return ok({ exitCode: 0, output: `/db.conf\tdb:db 600 ${seconds} 9 ${seconds}` })
      },
    },
    surveyOf: async () => {
      const members = [{ id: 'n1' }, { id: 'n2' }]
      const observations = [
        {
          nodeId: 'n1',
          reachability: this.isUp ? 'ok' : 'refused',
          version: this.version,
          startedAtMs: this.startedAtMs,
          groups: [],
        },
      ]
      return {
        rules: this.#rules,
        moment: {
          clusterId: 'c',
          expected: members.slice(0, this.leaderId === 'n1' ? 1 : 2),
          observations,
        } as unknown as ClusterMoment,
        groups: [{ leaderId: this.leaderId, members } as unknown as GroupProspect],
      }
    },
  }
  changes = new ClusterChanges('c', this.#ports)

  restartConsole(): void {
    this.changes = new ClusterChanges('c', this.#ports)
  }

  /** Makes a routine check, and lets time pass. */
  async check(thenMs = 10 * UNIT_MS.min): Promise<this> {
    const survey = { ...(await this.#ports.surveyOf('c')), earlier: undefined, signal: new AbortController().signal }
    const surveyed = { ...survey, sinceMs: Date.now(), members: await readMembers(this.#ports, survey) }
    this.changes.enterSettings(surveyed)
    await this.changes.readDetails(surveyed)
    vi.advanceTimersByTime(thenMs)
    return this
  }

  async fail(): Promise<string[] | undefined> {
    const incident = { id: 'i', sinceMs: Date.now(), untilMs: null, nodeIds: ['n1'], judgement: { occurrences: 1 } }
    this.changes.onIncident(incident as unknown as Incident, (comparison) => (this.comparison = comparison))
    await this.changes.compare()
    return this.listed()
  }

  listed(): string[] | undefined {
    return this.comparison?.listed.map(({ sentence }) => formatInEnglish(sentence))
  }
}

const LOWERED = 'maxclients on n1 has changed from 100 to 5.'
const EDITED = '/db.conf was modified on n1.'

test.each([
  [0, [LOWERED]],
  [3, [LOWERED]],
  [7, []],
])('after a change and %i healthy checks, a restarted console lists %j', async (checks, expected) => {
  const scene = await new Scene().check()
  scene.settings['maxclients'] = '5'
  for (let count = 0; count < checks; count += 1) await scene.check()
  scene.restartConsole()
  expect(await scene.fail()).toEqual(expected)
})

test('a repair neither joins the list nor removes the change from it', async () => {
  const scene = await new Scene().check()
  scene.settings['maxclients'] = '5'
  await scene.fail()
  vi.advanceTimersByTime(10 * UNIT_MS.min)
  scene.settings['maxclients'] = '100'
  scene.editedAtMs = Date.now()
  expect((await scene.check()).listed()).toEqual([LOWERED])
})

test.each([
  { isUp: false, hasRestarted: false, expected: [EDITED] },
  { isUp: false, hasRestarted: true, expected: [] },
  { isUp: true, hasRestarted: false, expected: [] },
])('an old edit counts only for a start that has yet to succeed: %j', async ({ isUp, hasRestarted, expected }) => {
  const scene = await new Scene().check()
  scene.editedAtMs = Date.now()
  await scene.check(100 * UNIT_MS.d)
  if (hasRestarted) scene.startedAtMs = Date.now()
  await scene.check()
  scene.restartConsole()
  scene.isUp = isUp
  expect(await scene.fail()).toEqual(expected)
})

test('a member that was never seen running has its recent edits listed, despite a damaged fingerprint', async () => {
  const scene = Object.assign(new Scene(), { isUp: false, stored: 'damaged' })
  scene.restartConsole()
  expect(await scene.fail()).toEqual([EDITED])
})

test('a changed password is listed, and neither the password nor its digest is stored', async () => {
  const scene = await new Scene().check()
  scene.settings['requirepass'] = 'sesame2'
  expect(await scene.fail()).toEqual(['requirepass on n1 has changed.'])
  const sheet = new Sheet()
  sheet.setAll('', scene.settings)
  expect(scene.changes.lastKnown('n1')?.values).toEqual(sheet.settings)
  for (const secret of ['sesame', sheet.setting('requirepass')?.digest])
    expect(JSON.stringify(unpack(scene.stored))).not.toContain(secret)
})

test('an upgrade is listed, but not the settings that a failover changes', async () => {
  const scene = await new Scene().check()
  Object.assign(scene, { leaderId: 'n2', version: '8.0' }).settings['replicaof'] = 'n2 6379'
  expect((await scene.fail())?.filter((each) => each.includes('n1'))).toEqual([
    'The version of n1 changed from 7.0 to 8.0.',
  ])
})

test('of 100,000 tables, one that moves into the compared range is not taken for new', async () => {
  const scene = new Scene()
  scene.tables = Array.from({ length: 100_000 }, (_, at) => [`table t${at}`, ['column id', 'index i']])
  await scene.check()
  scene.tables.splice(5, 2, ['table t6', ['column id']])
  expect(await scene.fail()).toEqual(['Removed table t5.', 'Changed table t6: removed index i.'])
  expect(scene.stored.length).toBeLessThan(10_000)
})

test('a large migration does not displace a changed setting', async () => {
  const scene = await new Scene().check()
  scene.settings['maxclients'] = '5'
  await scene.check()
  scene.tables = Array.from({ length: 30 }, (_, at) => [`table t${at}`, []])
  expect(await scene.fail()).toContain(LOWERED)
  expect(scene.comparison?.omitted).toBe(21)
})

test('a healthy hour has few reads and one denial, which an incident names without repeating it', async () => {
  const scene = new Scene()
  for (let minutes = 0; minutes < 58; minutes += 2) await scene.check(2 * UNIT_MS.min)
  await scene.fail()
  expect(scene.counts).toEqual({ catalogs: 7, denials: 1, saves: 3 })
  expect(scene.comparison?.uncompared).toMatchObject([{ grant: 'GRANT' }])
})

test('a lost privilege is named as a grant', () => {
  const change = { name: 'table a', nodeId: null, afterMs: 0, atMs: 0, from: 'INSERT to app, index b', to: '' }
  expect(sentenceOf({ ...change, kind: 'schema' }, '').parameters['from']).toBe('GRANT INSERT TO app, index b')
})

const DBA = 'SET for role dba'

test('a change of an application’s setting is listed, and neither value is shown or stored', async () => {
  const scene = new Scene()
  scene.settings['tags.stripe'] = 'sesame'
  scene.roleSettings = [[DBA, ['app.stripe=sesame', 'work_mem=4MB']]]
  await scene.check()
  scene.settings['tags.stripe'] = 'barley'
  scene.roleSettings = [[DBA, ['app.stripe=barley', 'work_mem=4MB']]]
  await scene.fail()
  expect(scene.comparison?.listed.map(({ metric }) => metric).sort()).toEqual([
    `access.${DBA}`,
    'parameter.tags.stripe',
  ])
  expect(JSON.stringify([scene.comparison, unpack(scene.stored)])).not.toMatch(/sesame|barley/)
})

test('the values that release 0.6 stored are dropped, which is no change', async () => {
  const scene = new Scene()
  scene.settings['tags.stripe'] = 'sesame'
  scene.roleSettings = [[DBA, ['app.stripe=sesame', 'work_mem=4MB']]]
  await scene.check()
  const old = JSON.stringify(unpack(scene.stored)).replaceAll('"?"', '"sesame"').replace('=?', '=sesame')
  scene.stored = pack(JSON.parse(old))
  scene.restartConsole()
  expect(await scene.fail()).toEqual([])
  expect(JSON.stringify(unpack(scene.stored))).not.toContain('sesame')
})
