/** The clusters of an ordinary estate. They share the members' hosts, and have their engines' default timers. */
import { Database } from '../database'
import type { Engine } from '../engine'
import { patroniWith } from './patroni'
import { FOLDERS } from './postgres'
import { REPAIRABLE } from './repairable'

const withSettings = (engine: Engine, lines: readonly string[]): Engine => ({
  ...engine,
  start: (db, settings) => engine.start(db, (member) => [...lines, ...settings(member)]),
})

export const estateEtcd = withSettings(REPAIRABLE.etcd, ['--heartbeat-interval=100', '--election-timeout=1000'])

export const estateSentinel: Engine = {
  ...withSettings(REPAIRABLE.sentinel, [
    'sentinel down-after-milliseconds shop 30000',
    'sentinel failover-timeout shop 180000',
  ]),
  name: 'estate-sentinel',
}

const patroni = patroniWith({}, (db) => db.endpoints(estateEtcd.port).split(','))

export const estatePatroni: Engine = {
  ...patroni,
  name: 'estate',
  hosts: [],
  store: estateEtcd,
  serviceOptions: FOLDERS,
  async start(db, settings) {
    await estateEtcd.start(new Database(db.bed, estateEtcd), () => [])
    await patroni.start(db, settings)
  },
}
