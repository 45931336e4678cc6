/** Faults whose cause an incident must name. Each strikes the leader under a writer. */
import { randomUUID } from 'node:crypto'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { Heal, Host } from '../host'
import type { Site } from '../site'
import { REPAIR_STEPS } from './verdict'

export interface Fault {
  /** The right cause first. The others are true on the way to it, and so are not wrong. */
  readonly causes: readonly [string, ...string[]]
  /** The next step while the fault lasts is one of these. */
  readonly steps: readonly string[]
  /** The host that the cause must name. Default: the leader. */
  readonly host?: string
  readonly engines?: readonly string[]
  /** Returns nothing if the site cannot be used again. */
  begin(site: Site, leader: Host): Promise<Heal | undefined>
}

/** A file, and the text that spoils it. An engine without a file gets a flag. */
const BAD_SETTINGS: Readonly<Record<string, readonly [file: string, text: string]>> = {
  postgres: ['pg/postgresql.conf', "\nwork_mem = 'plenty'"],
  patroni: ['pg/postgresql.base.conf', "\nwork_mem = 'plenty'"],
  sentinel: ['redis-server.conf', '\nmaxmemory plenty'],
  mariadb: ['my.cnf', '\nplenty=1'],
  mysql: ['my.cnf', '\nplenty=1'],
  kafka: ['../home/server.properties', '\nnum.io.threads=plenty'],
}
/** 150 MiB, to use up the files that engines preallocate. */
const FILLING_WRITES = 600
/** The session that waits for a lock must outlast the test, since the queue ends with it. */
const QUEUED_MS = 600_000

async function stop(host: Host, service: string): Promise<Heal> {
  await host.stop(service)
  return () => host.start(service)
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  'lock-queue': {
    causes: ['lock'],
    steps: ['terminate', 'release-lock'],
    engines: ['postgres', 'patroni', 'mariadb', 'mysql'],
    async begin({ db }, { name }) {
      const sessions = await Promise.all([db.open(name), db.open(name, { timeoutMs: QUEUED_MS })])
      const table = db.engine.port === 5432 ? 'written' : 'shop.written'
      await sessions[0].query(`begin; select count(*) from ${table} where id = 'a-private-literal'`)
      sessions[1]
        .query(table === 'written' ? 'begin; lock table written' : `lock tables ${table} write`)
        .catch(() => undefined)
      return async () => sessions.forEach((each) => each.close())
    },
  },
  'write-lock': {
    // The sessions show fsyncLockWorker as the blocker, and may be read before the log.
    causes: ['write-lock', 'lock'],
    steps: ['unlock-writes'],
    engines: ['mongodb'],
    async begin({ db }, { name }) {
      const [take = '', release = ''] = db.engine.lock ?? []
      await db.query(name, take)
      return async () => void (await db.query(name, release))
    },
  },
  stop: { causes: ['stopped'], steps: REPAIR_STEPS, begin: ({ db }, leader) => stop(leader, db.engine.service) },
  // The lines of the stop are still recent.
  kill: {
    causes: ['killed'],
    steps: REPAIR_STEPS,
    async begin({ db }, leader) {
      if (db.engine.port === 5432)
        await db.query(leader.name, "do $$ begin raise log 'received fast shutdown request'; end $$")
      const heal = await leader.kill(db.engine.service)
      await leader.kill('postgres')
      return heal
    },
  },
  'bad-setting': {
    causes: ['bad-setting', 'stopped'],
    steps: ['correct-setting'],
    async begin({ db: { engine } }, leader) {
      const [file, text] = BAD_SETTINGS[engine.name] ?? [`/run/services/${engine.service}.sh`, ' --plenty=1']
      await leader.stop(engine.service)
      const before = leader.read(file)
      leader.write(file, `${before.trimEnd()}${text}\n`)
      await leader.start(engine.service)
      return async () => {
        await leader.stop(engine.service)
        leader.write(file, before)
        await leader.start(engine.service)
      }
    },
  },
  freeze: {
    causes: ['frozen', 'stalled'],
    steps: ['resume-process'],
    async begin({ db }, leader) {
      await leader.freeze(db.engine.service)
      await leader.freeze('postgres')
      return () => leader.thaw()
    },
  },
  'store-loss': {
    causes: ['stopped', 'store-down', 'store-lost'],
    steps: REPAIR_STEPS,
    host: 'store',
    engines: ['patroni'],
    begin: ({ bed }) => stop(bed.host('store'), 'etcd'),
  },
  partition: {
    causes: ['partition', 'store-lost'],
    steps: ['repair-network', 'two-primaries'],
    begin: ({ bed, db }, leader) =>
      bed.drop(leader.name, [
        ...db.hosts.flatMap((host) => (host === leader ? [] : host.name)),
        ...(db.engine.hosts ?? []),
      ]),
  },
  'full-disk': {
    causes: ['disk-full'],
    steps: ['free-disk'],
    async begin({ db }, leader) {
      await leader.fillDisk()
      const { query } = await db.open(leader.name).catch(() => ({ query: null }))
      // The fault begins with the first write that fails or hangs.
      for (let count = 0; query && count < FILLING_WRITES; count += 1) {
        const written = db.engine.writeBulk(query, randomUUID()).then(
          () => true,
          () => false,
        )
        if (!(await withTimeoutOr(written, 2_000, false))) break
      }
      return undefined
    },
  },
}
