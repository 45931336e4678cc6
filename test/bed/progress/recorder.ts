/** Records a cluster from the console's host, with the documented monitoring privileges and no canary. */
import { randomUUID } from 'node:crypto'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { build } from 'rolldown'
import type { Target } from '#contract/engines'
import { fromJson, present } from '#core/base'
import { parseTarget } from '#main/cli/target'
import { Writer } from '../../integration/engines/support/operations-writer'
import { built } from '../../integration/support/built'
import { until } from '../../integration/support/until'
import { PATIENCE_MS, type Database } from '../database'
import { PASSWORD } from '../engine'
import { WRITER_PACE, type Site } from '../site'
import type { Recording } from './recording'
import { replay, timelineOf } from './replay'

export const PACE = { ...WRITER_PACE, writeMs: 150, retryMs: 500 }
const FILE = 'polls.ndjson'
const BUNDLE = path.join(built.directory, randomUUID())
let bundled: Promise<unknown> | undefined

function targetOf(db: Database): Target {
  const { monitor, database } = db.engine.users
  const token = db.engine.monitorToken?.(db)
  const parsed = parseTarget(db.engine.address(db), {
    ...(monitor !== undefined && { user: monitor, password: PASSWORD }),
    ...(database !== undefined && { dbUser: database, dbPassword: PASSWORD }),
    ...(token !== undefined && { password: token }),
  })
  if (!parsed.ok || parsed.value.kind !== 'address') throw new Error(`No address: ${JSON.stringify(parsed)}`)
  return parsed.value.target
}

export class Recorder {
  readonly #site: Site
  readonly #name: string
  readonly #target: Target
  readonly #phases: Recording['phases'][number][] = []
  readonly #writers: Writer[] = []
  readonly #bulkAtMs: number[] = []
  #triesFromMs = 0

  constructor(site: Site, scenario: string) {
    this.#site = site
    this.#name = `${site.db.engine.name}.${scenario}`
    this.#target = targetOf(site.db)
  }

  get acknowledgedAtMs(): number[] {
    return this.#writers
      .flatMap(({ writes }) => writes.map(({ atMs }) => Math.round(performance.timeOrigin + atMs)))
      .concat(this.#bulkAtMs)
      .sort((one, other) => one - other)
  }

  /** Resolves once the cluster has been seen healthy for a few polls. */
  async start(): Promise<void> {
    await (bundled ??= build({
      input: { recorder: path.join(import.meta.dirname, 'recorder-main.ts') },
      platform: 'node',
      external: (id) => !/^[.#]/.test(id) && !path.isAbsolute(id),
      output: { dir: BUNDLE },
    }))
    const host = this.#site.bed.host('console')
    host.write(FILE, '')
    await host.serve('recorder', [process.execPath, `${BUNDLE}/recorder.js`, JSON.stringify(this.#target), FILE])
    const isHealthy = async (): Promise<boolean> => {
      await delay(1_000)
      const last = replay(this.read()).slice(-3)
      return last.filter(({ state, writes }) => state === 'quorate' && writes === 'accepted').length === 3
    }
    await until('a healthy cluster', PATIENCE_MS, isHealthy, () => timelineOf(this.read()))
  }

  beginPhase(name: string): void {
    this.#phases.push({ name, atMs: Date.now() })
  }

  startWriter(pace = PACE): void {
    this.#triesFromMs = Date.now()
    this.#writers.push(new Writer(this.#site.db.store(), pace))
  }

  async untilWriting(): Promise<void> {
    await this.#writers.at(-1)?.untilWriting()
  }

  async stopWriters(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.stop()))
  }

  /** Rejects at the first write that fails. */
  writeBulk(member: string, count: number): Promise<void> {
    const { db } = this.#site
    return db.inSession(member, {}, async (query) => {
      for (let done = 0; done < count; done += 1) {
        await db.engine.writeBulk(query, randomUUID())
        this.#bulkAtMs.push(Date.now())
      }
    })
  }

  read(): Recording {
    const host = this.#site.bed.host('console')
    if (!host.runs('recorder')) throw new Error(`The recorder has ended: ${host.log('recorder')}`)
    return {
      name: this.#name,
      driver: present(this.#target.engine, 'an address names its engine'),
      phases: this.#phases,
      acknowledgedAtMs: this.acknowledgedAtMs,
      triesFromMs: this.#triesFromMs,
      polls: host.read(FILE).split('\n').slice(0, -1).map(fromJson) as Recording['polls'],
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stopWriters()
  }
}
