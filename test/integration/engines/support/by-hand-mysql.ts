/** A lone MariaDB or MySQL with an option file, and the refusals that both have. */
import { appendFileSync } from 'node:fs'
import path from 'node:path'
import { onTestFinished } from 'vitest'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import type { Case, Server } from './by-hand'
import { PATIENCE_MS, Servers } from './servers'

const MONITOR = { user: 'quorate', password: 'watch-only' }

export const CASES: readonly Case[] = [
  ['report_host=db.test', 'db.test', 'restart'],
  ['slow_query_log_file=my "slow" #1.log', 'my "slow" #1.log'],
  ['skip_name_resolve=true', 'ON', 'restart'],
  ['init_connect=SET autocommit = DEFAULT', 'SET autocommit = DEFAULT'],
  ['sync_binlog=100', '100'],
  ['time_zone=+09:00', '+09:00'],
  ["sql_mode='NO_ZERO_DATE,ANSI_QUOTES'", 'ANSI_QUOTES,NO_ZERO_DATE'],
  ['character_set_server=latin2', 'latin2'],
  ['wait_timeout=20', '20'],
  ['back_log=77', '77', 'restart'],
  ['log_bin=on', 'ON', 'restart'],
  ['bulk_insert_buffer_size=2m', '2097152'],
  ['innodb_ft_max_token_size=30', '30', 'restart'],
  ['innodb_strict_mode=false', 'OFF'],
  ['completion_type=1', 'CHAIN'],
  ['ft_min_word_len=3', '3', 'restart'],
]
export const ERRORS: readonly Case[] = [
  ['max_conections=5', 'has no setting max_conections. Did you mean max_connections?'],
  ['ssl_cret=hunter2', 'has no setting ssl_cret. Did you mean ssl_cert?'],
  ['hostname=x', 'The server reports hostname, but no setting changes it.'],
]

interface Product {
  readonly engine: 'mariadb' | 'mysql'
  readonly server: string
  readonly client: string
  readonly options: readonly string[]
  install(servers: Servers, dataDir: string): Promise<unknown>
}

export async function loneServer(product: Product): Promise<Server> {
  const servers = new Servers(product.engine, 'mysql')
  onTestFinished(() => servers.close())
  const [[port], dataDir, socket] = [await freePorts(1), servers.folder('data'), servers.pathOf('socket')]
  const options = [`datadir=${dataDir}`, `socket=${socket}`, `port=${port}`, 'bind_address=127.0.0.1', 'server_id=1']
  const file = servers.file(
    'my.cnf',
    ['[mysqld]', ...options, `tmpdir=${servers.folder('tmp')}`, ...product.options, ''].join('\n'),
  )
  const run = (statement: string): Promise<string> =>
    servers.run([product.client, '--no-defaults', `--socket=${socket}`, '--user=root', '-NBre', statement])
  async function start(flags: readonly string[]): Promise<void> {
    const command = [product.server, `--defaults-file=${file}`, '--ft-min-word-len=2', ...flags].join(' ')
    servers.start(path.basename(product.server), ['sh', '-c', `exec ${command}`])
    await until(
      'the server to answer or end',
      PATIENCE_MS,
      async () => !isRunning() || run('SELECT 1').catch(() => false),
    )
    if (!isRunning()) throw new Error(servers.logOf(path.basename(product.server)).slice(-2_000))
  }
  const isRunning = (): boolean => servers.pidOf(path.basename(product.server)) !== null
  await product.install(servers, dataDir)
  await start([])
  await run(
    `CREATE USER quorate@'127.0.0.1' IDENTIFIED BY '${MONITOR.password}'; GRANT ALL ON *.* TO quorate@'127.0.0.1'`,
  )
  return {
    target: { engine: product.engine, endpoints: [`127.0.0.1:${port}`], tls: null, auth: MONITOR },
    run,
    save: (line) => appendFileSync(file, `${line}\n`),
    async restart(flags) {
      await run('SHUTDOWN')
      await until('the server to end', PATIENCE_MS, () => !isRunning())
      await start(flags)
    },
    show: async (name) => (await run(`SHOW GLOBAL VARIABLES LIKE '${name}'`)).split('\t')[1] ?? '',
  }
}
