/** The commands that `set` prints when it refuses a change. The nightly part `changes` has MySQL. */
import { appendFileSync } from 'node:fs'
import { onTestFinished, test } from 'vitest'
import { installMariadb } from '#test/recipes/mysql-family'
import { ALL_VARIANTS } from '../../variants'
import { freePorts } from '../support/ports'
import { until } from '../support/until'
import { expectCommandsWork, type Server } from './support/by-hand'
import { CASES, ERRORS, loneServer } from './support/by-hand-mysql'
import { hasMariadb } from './support/mariadb'
import { PostgresCluster, program } from './support/postgres'
import { installed, PATIENCE_MS, Servers } from './support/servers'
import { chosenPrograms } from './support/versions'

test.skipIf(!installed('postgresql', program('postgres')))('PostgreSQL takes the printed commands', async () => {
  const cluster = await PostgresCluster.start({ isPlain: true, standbys: 0 })
  onTestFinished(() => cluster.close())
  const { servers } = cluster
  await cluster.set('p1', { session_preload_libraries: 'auto_explain' })
  const server: Server = {
    target: cluster.target(),
    run: (command) => cluster.sql('p1', command),
    save: (line) => appendFileSync(servers.pathOf('p1/postgresql.conf'), `${line}\n`),
    async restart(flags) {
      await servers.run([program('pg_ctl'), 'stop', '-D', 'p1'])
      servers.start('p1', ['sh', '-c', `exec ${program('postgres')} -D p1 -p ${cluster.port('p1')} ${flags.join(' ')}`])
      await cluster.untilTrue('p1', 'true')
    },
    show: (name) => cluster.sql('p1', `show ${name}`),
  }
  await expectCommandsWork(
    server,
    [
      ['primary_conninfo=host=127.0.0.1 password=hunter2', 'host=127.0.0.1 password=hunter2', 'secret'],
      ['listen_addresses=127.0.0.1, 127.0.0.3', '127.0.0.1, 127.0.0.3', 'restart'],
      [String.raw`log_directory=it's a\b`, String.raw`it's a\b`],
      ['authentication_timeout=2MIN', '2min'],
      ['password_encryption=md5', 'md5'],
      ['ssl_ciphers=HIGH:!aNULL', 'HIGH:!aNULL'],
      ['shared_preload_libraries=pg_stat_statements,auto_explain', 'pg_stat_statements, auto_explain', 'restart'],
      ['session_preload_libraries=', ''],
      ['archive_cleanup_command=true --password=hunter2', 'true --password=hunter2', 'secret'],
      ['full_page_writes=off', 'off'],
      ['timezone=Asia/Tokyo', 'Asia/Tokyo'],
      ['datestyle=ISO, DMY', 'ISO, DMY'],
      ['wal_level=replica', 'replica', 'restart'],
      ['search_path="$user", Sales, "A b"', '"$user", sales, "A b"'],
      ["temp_tablespaces='pg_default', 'pg_default'", 'pg_default, pg_default'],
      ['lock_timeout=50MS', '50ms'],
      ['max_stack_depth=1mb', '1MB'],
      ['max_files_per_process=500', '500', 'restart'],
      ['cluster_name=my 1gb', 'my 1gb', 'restart'],
      ['pg_stat_statements.track_planning=on', 'on'],
      ['synchronous_standby_names=ANY 1 ("p-2", p3)', 'ANY 1 ("p-2", p3)'],
    ],
    [
      ['wrok_mem=8MB', 'has no setting wrok_mem. Did you mean work_mem?'],
      ['enable_seqscn=off', 'has no setting enable_seqscn. Did you mean enable_seqscan?'],
      ['nothing_like_it=hunter2', 'has no setting nothing_like_it.'],
      ['block_size=4096', 'The server reports block_size, but no setting changes it.'],
    ],
  )
})

test.runIf(ALL_VARIANTS && installed('redis-server', 'redis-server', 'redis-cli'))(
  'Redis takes the printed commands',
  async () => {
    const servers = new Servers('redis')
    onTestFinished(() => servers.close())
    const [port, binDir] = [String((await freePorts(1))[0]), chosenPrograms('redis-server')]
    const file = servers.file('redis.conf', `port ${port}\nbind 127.0.0.1\n`)
    const cli = (input: string): Promise<string> =>
      servers.run(['sh', '-c', `printf '%s\\n' "$0" | redis-cli -p ${port} --raw`, input])
    async function start(): Promise<void> {
      servers.start('redis', [binDir === null ? 'redis-server' : `${binDir}/redis-server`, file])
      await until(
        'Redis to answer',
        PATIENCE_MS,
        async () => (await cli('PING').catch(() => '')) === 'PONG',
        () => servers.logOf('redis'),
      )
    }
    await start()
    const server: Server = {
      target: { engine: 'redis', endpoints: [`127.0.0.1:${port}`], tls: null, auth: null },
      async run(command) {
        const reply = await cli(command)
        if (reply !== 'OK') throw new Error(reply)
      },
      save: (line) => appendFileSync(file, `${line}\n`),
      restart: () => servers.kill('redis').then(start),
      show: async (name) => (await cli(`CONFIG GET ${name}`)).split('\n')[1] ?? '',
    }
    await expectCommandsWork(
      server,
      [
        ['masterauth=hunter2', 'hunter2', 'secret'],
        ['bind=127.0.0.1 127.0.0.2', '127.0.0.1 127.0.0.2'],
        ['dbfilename=my "dump".rdb', 'my "dump".rdb', 'restart'],
        ['masteruser=copier', 'copier'],
        ['tls-protocols=TLSv1.2 TLSv1.3', 'TLSv1.2 TLSv1.3'],
        ['databases=4', '4', 'restart'],
        ['save=900 1 300 10', '900 1 300 10'],
        ['appendfsync=no', 'no'],
        ['replica-read-only=no', 'no'],
        ['timeout=20', '20'],
        ['replica-priority=7', '7'],
        ['maxmemory-clients=1gb', '1073741824'],
        ['oom-score-adj-values=1 2 3', '1 2 3'],
        ['rdbchecksum=no', 'no', 'restart'],
        ['ignore-warnings=""', ''],
        ['key-load-delay=1', '1'],
        // It would be planned with host access.
        ['maxmemory=1gb', '1073741824'],
      ],
      [
        ['maxmemroy=1gb', 'has no setting maxmemroy. Did you mean maxmemory?'],
        ['paralel-syncs=2', 'has no setting paralel-syncs. Did you mean parallel-syncs?'],
        ['requirpass=hunter2', 'has no setting requirpass. Did you mean requirepass?'],
      ],
    )
  },
)

test.runIf(ALL_VARIANTS && hasMariadb())('MariaDB takes the printed commands', async () => {
  const server = await loneServer({
    engine: 'mariadb',
    server: 'mariadbd',
    client: 'mariadb',
    options: [],
    install: (servers, dataDir) =>
      installMariadb(servers.place('install'), [
        `--datadir=${dataDir}`,
        '--auth-root-authentication-method=normal',
        '--skip-name-resolve',
      ]),
  })
  await expectCommandsWork(
    server,
    [
      ...CASES,
      ['tls_version=TLSv1.2,TLSv1.3', 'TLSv1.2,TLSv1.3', 'restart'],
      ['tx_isolation=READ-COMMITTED', 'READ-COMMITTED'],
      ['foreign_key_checks=0', 'OFF', 'unsaved'],
      // These would be planned with host access.
      ['max_connections=200', '200'],
      ['tmp_table_size=32M', '33554432'],
    ],
    ERRORS,
  )
})
