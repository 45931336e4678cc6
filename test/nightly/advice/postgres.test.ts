import { INCIDENT_LIMITS } from '#console/alerting/incidents/limits'
import { DATA, PATIENCE_MS, postgres } from '../../bed'
import { OVERRIDES } from '../../bed/causes/remedies'
import { incidentsOf } from '../../bed/causes/steps'
import { STREAMING } from '../../bed/engines/postgres'
import { until } from '../../integration/support/until'
import { advice, restartAfter } from './follow'

const restartWith = (setting: string) => restartAfter((host) => host.run(`echo "${setting}" >>${OVERRIDES}`))

advice(postgres, [
  { cause: 'stopped', name: 'a standby', step: 'start', begin: ({ follower }) => follower.stop('postgres') },
  { cause: 'killed', name: 'the primary', step: 'start', begin: ({ leader }) => leader.kill('postgres') },
  { cause: 'bad-setting', name: 'a typo', step: 'correct-setting', begin: restartWith("work_mem = 'plenty'") },
  { cause: 'setting-too-low', name: 'on a standby', step: 'raise-setting', begin: restartWith('max_connections = 20') },
  { cause: 'no-memory', name: 'huge buffers', step: 'free-memory', begin: restartWith("shared_buffers = '7TB'") },
  {
    cause: 'no-permission',
    name: 'an open data directory',
    step: 'correct-permissions',
    begin: restartAfter((host) => host.run('chmod 777 pg')),
  },
  {
    cause: 'disk-error',
    name: 'a read-only volume',
    step: 'repair-disk',
    begin: restartAfter((host) => host.run(`mount -o bind,ro ${DATA}/pg ${DATA}/pg`)),
  },
  {
    cause: 'lock',
    name: 'an idle transaction',
    step: 'terminate',
    async begin({ db, leader, sessions }) {
      await db.query(leader.name, 'grant update on written to app')
      sessions.push(await db.open(leader.name, { as: 'app' }))
      await sessions[0]?.query('begin; lock table written')
    },
  },
  {
    cause: 'connection-limit',
    name: 'a leak',
    step: 'free-connections',
    mayBeCritical: true,
    async begin({ site, db, leader, sessions }) {
      const open = () => db.open(leader.name, { as: 'app' }).catch(() => null)
      // A leak also takes the slots that short connections give back.
      await until('an incident', PATIENCE_MS, async () => {
        for (let session = await open(); session; session = await open()) sessions.push(session)
        return (await incidentsOf(site)).some(({ untilMs }) => untilMs === null)
      })
    },
  },
  {
    cause: 'postgres.read-only',
    name: 'a forgotten setting',
    step: 'lift-read-only',
    async begin({ db, leader }) {
      await db.query(leader.name, 'alter system set default_transaction_read_only = on')
      await db.query(leader.name, 'select pg_reload_conf()')
    },
  },
  {
    cause: 'log-removed',
    name: 'a standby without its slot',
    step: 'rejoin',
    begin: restartAfter(async (_host, { db, leader: { name } }) => {
      const slot = await db.query(name, 'select slot_name from pg_replication_slots where not active')
      await db.query(name, `select pg_drop_replication_slot('${slot}')`)
      const needed = await db.query(name, 'select pg_walfile_name(pg_switch_wal())')
      await db.until(
        name,
        `select pg_switch_wal(); checkpoint; select min(name) > '${needed}' from pg_ls_waldir()`,
        /t$/,
      )
      await db.query(name, `select pg_create_physical_replication_slot('${slot}')`)
    }),
  },
  {
    cause: 'killed',
    name: 'a backend, again and again',
    step: 'check-statement',
    lingersMs: INCIDENT_LIMITS.steadyMs,
    async begin({ db, leader }) {
      for (let count = 0; count < 3; count += 1) {
        const { query } = await db.open(leader.name)
        // Long enough for a poll to see it well again.
        const pid = await query('select pg_backend_pid() from pg_sleep(6)')
        await leader.run(`kill -9 ${pid}`)
        await db.until(leader.name, `${STREAMING} and backend_start > now() - interval '5s'`, /2/)
      }
    },
  },
])
