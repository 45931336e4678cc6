/** Redis under Sentinel. */
import { MEMBERS } from '#test/bed/engine'
import { REPAIRABLE } from '#test/bed/engines/repairable'
import { SENTINEL_PORT } from '#test/bed/engines/sentinel'
import { DATA } from '#test/bed/host'
import { PLANTED } from '../leaks'
import type { Kit } from './kit'

const { sentinel } = REPAIRABLE
const FOLDER = 'redis'
const BALLAST_KEYS = 8
const ODD_TYPES = [
  'zadd scores 0.1 tenth -inf least 1e-300 tiny 16777217 large',
  'xadd events 1-1 kind first',
  'xgroup create events readers 0',
  'pfadd visitors a b c',
  'setbit flags 100001 1',
  'geoadd places 13.404954 52.520008 berlin',
  'set expiring é exat 4102444800',
]

export const sentinelKit: Kit = {
  traits: { replications: ['sync'], flaws: ['unattached-companions'], isManaged: true, copiesItself: true },
  folder: FOLDER,
  innerLink: { name: 'logs', isDirectory: true },
  engineOf: () => ({ ...sentinel, serviceOptions: { ...sentinel.serviceOptions, dataDir: `${DATA}/${FOLDER}` } }),
  settingsOf:
    ({ installation: { isPackaged, replication, flaws } }) =>
    () => [
      `dir ${DATA}/${FOLDER}`,
      'enable-debug-command yes',
      `user reports on >${PLANTED.setting} +get`,
      // The packages have snapshots, and no append-only file.
      ...(isPackaged ? ['appendonly no', 'save 3600 1'] : []),
      ...(replication === 'sync' ? [`min-replicas-to-write ${flaws.includes('awaited') ? 2 : 1}`] : []),
    ],
  prepare: () => `mkdir ${FOLDER}`,
  arrange: (db, { installation }) =>
    db.inSession('n1', {}, async (query) => {
      for (let key = 0; key < BALLAST_KEYS; key++) await db.engine.writeBulk(query, `ballast-${key}`)
      for (const command of installation.hasOddTypes ? ODD_TYPES : []) await query(command)
    }),
  attachCompanions(db, cluster) {
    const commands = (host: string) => {
      const service = `${db.bed.sshUser === 'root' ? '' : 'sudo -n '}/run/service`
      return { service: { host, stop: `${service} stop redis-sentinel`, start: `${service} start redis-sentinel` } }
    }
    const sentinels = Object.fromEntries(MEMBERS.map((host) => [db.endpoint(host, SENTINEL_PORT), commands(host)]))
    return [{ ...cluster, members: { ...cluster.members, ...sentinels } }]
  },
  async expose(db, read) {
    await db.query('n1', `set note ${PLANTED.value}`)
    await Promise.all([db.query('n1', `blpop ${PLANTED.statement} 3`), read()])
  },
  digest: (db, member) => db.query(member, 'debug digest'),
}
