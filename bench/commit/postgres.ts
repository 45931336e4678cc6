/**
 * PostgreSQL with two standbys, of which one or both confirm every commit, written to by pgbench. Clients and standbys
 * use local sockets, as our members do.
 */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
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
      fs.existsSync(path.join(each, 'initdb')),
    )
  if (bin === undefined) return undefined
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined
  fs.mkdirSync(folder, { mode: 0o700 })
  if (user) fs.chownSync(folder, NOBODY, NOBODY)
  const env = { PGHOST: folder, PGPORT: String(FIRST_PORT), PGUSER: 'bench', PGDATABASE: 'postgres', LANG: 'C' }
  const call = (program: string, ...args: string[]): string =>
    execFileSync(path.join(bin, program), args, {
      ...user,
      env,
      cwd: folder,
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: STEP_TIMEOUT_MS,
    })
  const started: string[] = []
  return {
    call,
    create: (name: string, setting: string): void => {
      call('initdb', '-D', name, '-U', 'bench', '--no-sync')
      fs.appendFileSync(
        path.join(folder, name, 'postgresql.conf'),
        `listen_addresses = ''\nunix_socket_directories = '${folder}'\n${setting}\n`,
      )
    },
    /** Returns how a client reaches the server. */
    start: (name: string) => {
      const port = FIRST_PORT + started.length
      call('pg_ctl', 'start', '-D', name, '-l', `${name}.log`, '-o', `-p ${port} -c cluster_name=${name}`)
      started.push(name)
      return { host: folder, port, user: env.PGUSER, database: env.PGDATABASE }
    },
    stop: (): void => {
      for (const name of started) call('pg_ctl', 'stop', '-D', name, '-m', 'immediate')
    },
  }
}

/** Undefined where it is not installed. */
export function startPostgres(folder: string, valueBytes: number, synchronous: 1 | 2): Postgres | undefined {
  const servers = postgresIn(folder)
  if (servers === undefined) return undefined
  const { call, create, start, stop } = servers
  try {
    create('n1', `synchronous_standby_names = 'ANY ${synchronous} (n2, n3)'`)
    for (const name of ['n1', 'n2', 'n3']) {
      if (name !== 'n1') call('pg_basebackup', '-D', name, '-R', '-c', 'fast')
      start(name)
    }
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
