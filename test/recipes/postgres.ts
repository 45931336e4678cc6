import path from 'node:path'
import type { Place } from './place'

/** Of `initdb` and `pg_basebackup` in tests. Benchmarks keep the defaults. */
export const QUICK_INIT = ['-A', 'trust', '--no-sync', '--wal-segsize=1', '--locale=C']
export const QUICK_COPY = ['--no-sync', '--no-manifest']
export const TEST_PARAMETERS = { shared_buffers: '8MB', autovacuum: 'off', wal_log_hints: 'on' }

interface Copy {
  /** A connection string. Left out: the place's environment names the primary. */
  readonly source?: string
  readonly hasSlot?: boolean
  readonly flags?: readonly string[]
}

interface Configuration {
  /** Default: the data directory. */
  readonly folder?: string
  /** Keeps what `initdb` wrote, such as the locale and the time zone. */
  readonly isAppended?: boolean
  readonly parameters: Readonly<Record<string, string | number>>
  /** Further lines, which override the parameters. */
  readonly settings?: readonly string[]
  readonly hba?: readonly string[]
}

/** Is initialised or copied, then configured, then served. A copy has its source's configuration. */
export class PostgresServer {
  readonly #place: Place
  readonly #binDir: string
  readonly #pgdata: string

  constructor(place: Place, binDir: string, pgdata = place.name) {
    this.#place = place
    this.#binDir = binDir
    this.#pgdata = pgdata
  }

  async initialise(flags: readonly string[]): Promise<void> {
    await this.#run('initdb', ['-D', this.#pgdata, ...flags])
  }

  /** Makes it a standby. */
  async copy({ source, hasSlot = false, flags = [] }: Copy = {}): Promise<void> {
    const from = source === undefined ? [] : ['-d', source]
    const slot = hasSlot ? ['-C', '-S', this.#place.name] : []
    await this.#run('pg_basebackup', [...from, '-D', this.#pgdata, '-R', ...slot, '-c', 'fast', ...flags])
  }

  async configure({ folder = this.#pgdata, isAppended, parameters, settings = [], hba }: Configuration): Promise<void> {
    const file = `${folder}/postgresql.conf`
    this.#place.write(file, [
      ...(isAppended ? [await this.#place.run(['cat', file])] : []),
      ...Object.entries(parameters).map(([name, value]) => `${name} = '${value}'`),
      ...settings,
    ])
    if (hba) this.#place.write(`${folder}/pg_hba.conf`, hba)
  }

  async serve(flags: readonly string[], program = path.join(this.#binDir, 'postgres')): Promise<void> {
    await this.#place.serve([program, '-D', this.#pgdata, ...flags])
  }

  #run(program: string, argv: readonly string[]): Promise<string> {
    return this.#place.run([path.join(this.#binDir, program), ...argv])
  }
}
