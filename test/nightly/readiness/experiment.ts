/** Proves findings on a real cluster. All faults of an engine share one cluster and one failover, from n1 to n2. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { needsAttention, type Finding, type Readiness } from '../../../src/contract/readiness'
import { formatParameters, formatReadiness } from '../../../src/main/cli/readiness/format'
import { canRun, CLUSTER, deploy, PASSWORD, type Database, type Engine, type Layout, type Site } from '../../bed'
import { until } from '../../integration/support/until'

/** A statement for one member, or anything else. */
type Action = string | ((db: Database, member: string) => Promise<unknown>)

export interface Fault {
  readonly code: string
  /** Default: n2. */
  readonly on?: string
  readonly set: Action
  /** Only where the printed fix is no command. Such a finding does not count as proven. */
  readonly undo?: Action
  /** What brings the harm about, after the failover. Default: the failover itself. */
  readonly trigger?: Action
  /** Its result or error matches `harm` afterwards, and not on the sound cluster. */
  readonly probe: Action
  readonly harm: RegExp
}

export interface Experiment {
  readonly engine: Engine
  readonly settings?: Layout['settings']
  /** Completes the setup by the engine's production guidance. */
  prepare?(db: Database): Promise<unknown>
  readonly faults: readonly Fault[]
  /** Does what one line of a fix says. */
  apply(db: Database, member: string, line: string): Promise<unknown>
  /** Further expectations, while the faults are set. */
  meanwhile?(site: Site): Promise<unknown>
  /** Runs once n1 has been killed. */
  readonly promote?: Action
}

const WAIT_MS = 15_000

const act = async (db: Database, member: string, action: Action = async () => ''): Promise<string> =>
  String(await (typeof action === 'string' ? db.query(member, action) : action(db, member)))

export const check = async ({ quorate }: Site): Promise<Readiness> =>
  quorate.call('readiness.get', { clusterId: await quorate.clusterId(), isFresh: true })

export const memberCalled = (db: Database, name: string): string =>
  db.hosts.find((host) => db.namesOf(host.name).includes(name) || name.startsWith(`${host.address}:`))?.name ?? name

export async function restart(db: Database, member: string): Promise<void> {
  const host = db.bed.host(member)
  await host.stop(db.engine.service)
  await host.start(db.engine.service)
  const responds = () => db.inSession(member, {}, (query) => db.engine.identify(query, db)).catch(() => false)
  await until(`${member} to respond or exit`, 90_000, async () => !host.runs(db.engine.service) || responds())
}

export async function edit(db: Database, member: string, file: string, change: (text: string) => string) {
  db.bed.host(member).write(file, change(db.bed.host(member).read(file)))
}

/** Returns the last value, also if it never passes. */
async function settled<Value>(read: () => Promise<Value>, passes: (value: Value) => boolean): Promise<Value> {
  let last = await read()
  const again = async () => passes(last) || passes((last = await read()))
  await vi.waitUntil(again, { timeout: WAIT_MS, interval: 700 }).catch(() => null)
  return last
}

export function prove({ engine, settings = () => [], faults, ...steps }: Experiment): void {
  const name = `${engine.name}: a sound cluster is ready, and ${faults.filter(({ undo }) => !undo).length} findings are proven`
  test.skipIf(!canRun(engine)).concurrent(name, { timeout: 600_000 }, async ({ expect: { soft } }) => {
    await using site = await deploy(engine, { hasRoute: false, settings })
    const { db, quorate } = site
    const codesOf = ({ findings }: Readiness): string[] => findings.filter(needsAttention).map(({ code }) => code)
    async function expectFindings(stage: string, codes: readonly string[]): Promise<readonly Finding[]> {
      const wanted = codes.toSorted()
      const readiness = await settled(
        () => check(site),
        (each) => codesOf(each).sort().join() === wanted.join() && !each.unchecked.some(({ isUnread }) => isUnread),
      )
      const table = await quorate.call('readiness.parameters', { clusterId: readiness.clusterId })
      mkdirSync('test-results/readiness', { recursive: true })
      writeFileSync(
        `test-results/readiness/${engine.name}.${stage}.txt`,
        `${formatReadiness(CLUSTER, readiness)}\n\n${formatParameters(table, true)}\n`,
      )
      soft(codesOf(readiness).sort(), stage).toEqual(wanted)
      soft(JSON.stringify([readiness, table]).includes(PASSWORD), 'a password shows').toBe(false)
      return readiness.findings
    }
    const setFaults = async (): Promise<void> => {
      for (const { on = 'n2', set } of faults) await act(db, on, set)
    }

    await steps.prepare?.(db)
    await expectFindings('sound', [])
    soft((await quorate.cli('readiness')).code).toBe(0)
    if (faults.length === 0) return
    for (const { code, on = 'n1', probe, harm } of faults)
      soft(await act(db, on, probe).catch(String), code).not.toMatch(harm)

    await setFaults()
    const found = await expectFindings(
      'faulty',
      faults.map(({ code }) => code),
    )
    for (const { code, on = 'n2', undo } of faults) {
      const { members = [], fix = '' } = found.find((each) => each.code === code) ?? {}
      await act(db, on, undo)
      for (const member of undo ? [] : members)
        for (const line of fix.split('\n'))
          await steps.apply(db, memberCalled(db, member), line.replace('<PASSWORD>', PASSWORD))
    }
    await expectFindings('fixed', [])

    await setFaults()
    await steps.meanwhile?.(site).catch((error: Error) => soft(false, error.message).toBe(true))
    await db.bed.host('n1').kill()
    await act(db, 'n2', steps.promote)
    for (const { code, on = 'n2', trigger, probe, harm } of faults) {
      await act(db, on, trigger)
      soft(
        await settled(
          () => act(db, on, probe).catch(String),
          (result) => harm.test(result),
        ),
        code,
      ).toMatch(harm)
    }
  })
}

export const elected: Action = async (db) => expect(await db.primary()).toBe('n2')

/** Ten failovers on two clusters, in which settings exclude n3. */
export function predict(
  { engine, settings = () => [], prepare }: Pick<Experiment, 'engine' | 'settings' | 'prepare'>,
  timeoutMs: number,
): void {
  async function failOver(site: Site): Promise<boolean> {
    const { db } = site
    const leader = await db.primary()
    const { duration, candidates } = await vi.waitUntil(
      async () => {
        const {
          failovers: [next],
          unchecked,
        } = await check(site)
        const isWhole =
          !unchecked.some(({ isUnread }) => isUnread) && next?.candidates.every((it) => it.mayBeChosen || it.excludedBy)
        return next?.duration && isWhole && next.outcome === 'works' && memberCalled(db, next.leader) === leader && next
      },
      { timeout: 90_000, interval: 1_000 },
    )
    const { minMs = 0, maxMs = 0 } = duration ?? {}
    const predicted = candidates.flatMap(({ name, mayBeChosen }) => (mayBeChosen ? memberCalled(db, name) : []))
    expect(predicted).toHaveLength(1)
    expect(maxMs - minMs).toBeLessThanOrEqual(Math.max(5_000, timeoutMs))
    const startMs = performance.now()
    const heal = await db.bed.host(leader).kill()
    const successor = await db.primary()
    const tookMs = Math.round(performance.now() - startMs)
    console.log(`${engine.name}: ${successor} after ${tookMs} ms; predicted ${predicted.join()}, ${minMs} to ${maxMs}`)
    await heal()
    return predicted.includes(successor) && tookMs >= minMs && tookMs <= maxMs
  }
  const hits: boolean[] = []
  let begun = 0
  async function rounds(): Promise<void> {
    await using site = await deploy(engine, { hasRoute: false, settings })
    await prepare?.(site.db)
    while (begun++ < 10) hits.push(await failOver(site))
  }
  test
    .skipIf(!canRun(engine))
    .concurrent(`${engine.name}: nine of ten failovers go as predicted`, { timeout: 900_000 }, async () => {
      await Promise.all([rounds(), rounds()])
      expect(hits.filter(Boolean).length).toBeGreaterThanOrEqual(9)
    })
}
