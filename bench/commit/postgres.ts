/**
 * PostgreSQL with two standbys, of which one or both confirm every commit, written to by pgbench. Clients and standbys
 * use local sockets, as our members do.
 */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { fileText, type Command, type Place } from '#test/recipes/place'
import { PostgresServer } from '#test/recipes/postgres'
import type { Measured } from './task'

const NOBODY = 65_534
/** Only names the socket files: nobody listens on TCP. */
const FIRST_PORT = 5_432
const STEP_TIMEOUT_MS = 120_000

export const CREATE_PAIRS = 'create table pairs (key int primary key, value text) with (fillfactor = 50)'

export interface Postgres {
  run(clients: number, seconds: number): Measured
  stop(): void
}

/** Undefined where it is not installed. It refuses to run as root, so `folder` must be open to another user then. */
export function postgresIn(folder: string) {
  const bin =
    currentPrograms('postgresql') ??
    [...fs.globSync('/usr/lib/postgresql/*/bin'), ...(process.env['PATH'] ?? '').split(path.delimiter)].find((each) =>
      fs.existsSync(path.join(each, 'pg_ctl')),
    )
  if (bin === undefined) return undefined
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined
  fs.mkdirSync(folder, { mode: 0o700 })
  if (user) fs.chownSync(folder, NOBODY, NOBODY)
  const env = { PGHOST: folder, PGPORT: String(FIRST_PORT), PGUSER: 'bench', PGDATABASE: 'postgres', LANG: 'C' }
  const run = ([program, ...args]: Command): string =>
    execFileSync(program, args, {
      ...user,
      env,
      cwd: folder,
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: STEP_TIMEOUT_MS,
    })
  const call = (program: string, ...args: string[]): string => run([path.join(bin, program), ...args])
  const started: string[] = []
  const place = (name: string): Place => ({
    name,
    run: async (command) => run(command),
    write: (file, lines) => fs.writeFileSync(path.resolve(folder, file), fileText(lines)),
    // pg_ctl gives the server a session of its own, and waits until it listens.
    serve: ([, ...args]) => call('pg_ctl', 'start', '-D', name, '-l', `${name}.log`, '-o', args.join(' ')),
  })
  return {
    call,
    /** Starts a primary with a setting, or without one a standby of the first. Returns how a client reaches it. */
    start: async (name: string, setting?: string) => {
      const server = new PostgresServer(place(name), bin)
      const port = FIRST_PORT + started.length
      if (setting === undefined) await server.copy()
      else {
        const parameters = { listen_addresses: '', unix_socket_directories: folder }
        await server.initialise(['-U', env.PGUSER, '--no-sync'])
        await server.configure({ isAppended: true, parameters, settings: [setting] })
      }
      await server.serve(['-p', String(port), '-c', `cluster_name=${name}`])
      started.push(name)
      return { host: folder, port, user: env.PGUSER, database: env.PGDATABASE }
    },
    stop: (): void => {
      for (const name of started) call('pg_ctl', 'stop', '-D', name, '-m', 'immediate')
    },
  }
}

/** Undefined where it is not installed. */
export async function startPostgres(
  folder: string,
  valueBytes: number,
  synchronous: 1 | 2,
): Promise<Postgres | undefined> {
  const servers = postgresIn(folder)
  if (servers === undefined) return undefined
  const { call, start, stop } = servers
  try {
    await start('n1', `synchronous_standby_names = 'ANY ${synchronous} (n2, n3)'`)
    for (const name of ['n2', 'n3']) await start(name)
    call('psql', '-c', CREATE_PAIRS)
  } catch (error) {
    stop()
    throw error
  }
  // Each client has keys of its own, so that none waits for the lock of a row.
  fs.writeFileSync(
    path.join(folder, 'put.sql'),
    `\\set key :client_id * 16 + random(0, 15)\ninsert into pairs values (:key, '${'x'.repeat(valueBytes)}') on conflict (key) do update set value = excluded.value;\n`,
  )
  const run = (clients: number, seconds: number): Measured => {
    const said = call(
      'pgbench',
      '-n',
      '-M',
      'prepared',
      '-f',
      'put.sql',
      '-c',
      String(clients),
      '-T',
      String(seconds),
      '-l',
    )
    const [log = ''] = fs.globSync(path.join(folder, 'pgbench_log.*'))
    const tookMs = Float64Array.from(
      fs.readFileSync(log, 'utf8').trim().split('\n'),
      (line) => Number(line.split(' ')[2]) / 1_000,
    ).sort()
    fs.rmSync(log)
    const percentile = (share: number): number => tookMs[Math.floor(share * tookMs.length)] ?? Number.NaN
    return {
      opsPerSecond: Number(/tps = ([\d.]+)/.exec(said)?.[1]),
      p50Ms: percentile(0.5),
      p99Ms: percentile(0.99),
      errors: 0,
    }
  }
  return { run, stop }
}
